/** Tests Explore without a browser: URLs, sliders, the model's curve, and generated notebooks. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { transformSync } from "esbuild";
import { few } from "../../cases.fixture.ts";
import type { Figure } from "../../charts/figure.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import * as library from "../../index.ts";
import { mmc } from "../../models/queueing/mmc.ts";
import { joined } from "../../notebook/notebook-file.ts";
import { productIndex } from "../../products/index.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { atOnce } from "../../runs/yielding.ts";
import { readSystem } from "../../scenario/systems.ts";
import { SHIPPED, systemNamed } from "./catalog.ts";
import { crashSummary } from "./crash-summary.ts";
import { exploredNotebook, studyCode } from "./explored-notebook.ts";
import { countsInOnes, numberOf, positionOf, SLIDER_STEPS, textAt } from "./knobs.ts";
import { PRESETS } from "./presets.ts";
import { timeLine } from "./single-run.ts";
import { findSmallestSize } from "./sizing.ts";
import { storm, successRates } from "./storm.ts";
import { curveOf, Explored, ratesUpTo, sketchOf } from "./study.ts";
import { readState, stateText, variantsOf } from "./table.ts";

test("the full state round-trips through the URL", () => {
  const text =
    "system=raft&place=world&nodes=7&rtt=2ms&bandwidth=10Gbit/s&transport=tcp&payload=4kB&fsync=1ms&cpuReceive=5us&cpuSend=0s&seed=3&v=1";
  const state = readState(text);
  assert.equal(stateText(state), text);
  assert.equal(numberOf(state.system, state.system.knobs[2], state.values["rtt"]), 0.002);
  const broken = readState("system=balancer&crash=2s&down=3&retries=1");
  assert.deepEqual([broken.down, broken.storm], [3, { load: "30", retries: "1", budget: "none" }]);
  assert.deepEqual(readState(stateText(broken)), broken);
  for (const id of SHIPPED) {
    const begun = stateText(readState(`system=${id}`));
    assert.equal(stateText(readState(begun)), begun);
  }
});

test("an invalid URL is rejected with a message that lists the valid choices", () => {
  const refused: readonly (readonly [string, RegExp])[] = [
    ["system=rafd", /unknown system "rafd" \(known: raft, .*did you mean raft\?/],
    ["nodez=5", /unknown value "nodez" \(known: nodes, place, .*did you mean nodes\?/],
    ["rtt=5", /Round trip within a site needs a unit/],
    ["rtt=5%20kB", /Round trip within a site must be a time, got "5 kB" which is a size/],
    ["nodes=4.5", /Nodes must be an integer/],
    ["place=mars", /unknown place "mars" \(known: here, europe, world, five, lan, zones, regions\)/],
    ["down=0", /down must be/],
    ["system=balancer&retries=9", /Retries must be/],
    ["system=raft&retries=2", /unknown value "retries"/],
    ["vs=nodez:3", /unknown slider in vs "nodez"/],
    ["vs=nodes:2", /Nodes must be/],
    ["vs=system:gossip", /vs can compare only systems that have a request rate/],
    ["seed=-1", /seed must be/],
  ];
  for (const [query, message] of refused) assert.throws(() => readState(query), message, query);
});

test("a slider's displayed value maps back to its position", () => {
  const all = SHIPPED.map(systemNamed).flatMap((system) => system.knobs.map((knob) => ({ system, knob })));
  for (const { system, knob } of all) {
    if (knob.choices !== undefined) continue;
    const ends = countsInOnes(knob) ? [knob.min, knob.max] : [0, SLIDER_STEPS];
    for (const place of [ends[0], Math.round((ends[0] + ends[1]) / 2), ends[1]]) {
      const text = textAt(knob, place);
      const again = positionOf(knob, numberOf(system, knob, text));
      // Rounding to two digits can shift the slider by up to two positions.
      assert.ok(
        Math.abs(again - place) <= 2,
        `${system.id} ${knob.name}: ${text} is at ${again}, not ${place}`,
      );
    }
  }
});

test("every protocol and product is offered, with sliders from its table of settings", () => {
  for (const name of [...protocolIndex.keys(), ...productIndex.keys()]) {
    const { knobs } = systemNamed(name);
    assert.equal(new Set(knobs.map((knob) => knob.name)).size, knobs.length, name);
    assert.ok(knobs.length >= 4, name);
  }
  const asDefault = library.study(library.scenario("tendermint")).systemAt({});
  assert.deepEqual(new Explored(readState("system=tendermint")).system, asDefault);
  assert.equal(new Explored(readState("system=kafka&linger.ms=20ms")).system.settings["linger"], 0.02);
  assert.equal(new Explored(readState("system=vllm&tensor-parallel-size=2")).system.settings["gpus"], 2);
  const state = readState("system=raft&preVote=false&electionTimeoutMin=120ms");
  const { preVote, electionTimeoutMin } = new Explored(state).system.settings;
  assert.deepEqual([preVote, electionTimeoutMin], [false, 0.12]);
  assert.deepEqual(readState(stateText(state)), state);
  assert.deepEqual(new Explored(readState("system=gossip&nodes=80")).steps(), [10, 20, 40, 80]);
});

test("a comparison has one line for the current values and one for each different alternative", () => {
  const state = readState("system=chain&nodes=7&vs=system:raft,chain");
  const lines = variantsOf(state).map(({ label, state: { system, values } }) => [
    label,
    system.id,
    values["nodes"],
  ]);
  assert.deepEqual(lines, [
    ["Chain replication", "chain", "7"],
    ["Raft", "raft", "7"],
  ]);
  for (const query of ["system=saga&vs=system:raft", "system=raft&vs=system:pbft"]) {
    const [a, b] = variantsOf(readState(query)).map((line) => new Explored(line.state).system);
    assert.deepEqual([b.network, b.cpu, b.disk], [a.network, a.cpu, a.disk], query);
  }
  assert.deepEqual(readState(stateText(state)), state);
});

test("an operation that times out is reported as a failure, not as a latency", () => {
  const line = timeLine(readState("system=abd&crash=3s"), 800);
  assert.ok(line.operations.timedOut > 0);
  assert.ok(line.worst !== null && line.worst < line.run.lasts, `${line.worst} s`);
  assert.match(
    crashSummary(line),
    /slowest successful operation took [\d.]+ ms\. Of \d+ operations, \d+ timed out after 10 s/,
  );
});

test("the M/M/c curve ends at the servers' capacity and matches published values", () => {
  const explored = new Explored(readState("system=mmc&servers=2&serviceTime=1s"));
  assert.ok(Math.abs(explored.limit() - 2) < 1e-9);
  // For two servers at ρ = 0.5, Erlang C is 1/3, so the response time is 4/3 of the service time.
  assert.ok(Math.abs((explored.predict(1).latency ?? 0) - 4 / 3) < 1e-12);
  const { points, limit } = atOnce(curveOf(explored));
  assert.ok(points.every(({ latency }) => latency !== null));
  assert.ok(ratesUpTo(limit).every((rate) => rate < 2));
  assert.equal(explored.predict(2.1).latency, null);
});

test("the sketched curve is within 3% of the exact curve", () => {
  for (const query of few([
    "system=raft&payload=100kB&rtt=30ms",
    "system=raft",
    "system=mmc",
    "system=chain",
  ])) {
    const explored = new Explored(readState(query));
    const sketch = sketchOf(explored);
    assert.ok(sketch.points.length > 10);
    for (const { rate, latency } of sketch.points) {
      const exact = explored.predict(rate).latency ?? 0;
      assert.ok(
        Math.abs((latency ?? 0) / exact - 1) < 0.03,
        `${query}, ${rate}: got ${latency}, expected ${exact}`,
      );
    }
  }
});

/** Their models do not cover proposers at every node, which collide or wait for disks that vary. */
const UNMODELED = ["fast-paxos", "mencius"];
const OVER_RATES = Object.keys(PRESETS).filter(
  (id) => systemNamed(id).axis === "rate" && !UNMODELED.includes(id),
);

test("a system whose model does not cover its preset is simulated without one", () => {
  for (const id of UNMODELED) {
    const explored = new Explored(readState(`system=${id}`));
    assert.deepEqual([explored.hasModel, explored.steps().length > 2], [false, true], id);
  }
});

for (const id of few([...new Set(["raft", "mmc", "balancer", ...OVER_RATES])], 3))
  test(`${id}: the model agrees with the simulation at light load`, async () => {
    const explored = new Explored(readState(`system=${id}`));
    const limit = explored.limit();
    const rates = ratesUpTo(limit);
    assert.ok(rates[0] < limit && rates[rates.length - 1] < limit);
    const run = { ...explored.run, workers: 1, progress: false };
    const { rows } = await explored.study([rates[0]]).run(run);
    const compared = rows[0].comparisons.find(({ measure }) => measure === "commitLatency");
    assert.equal(compared?.verdict, "agrees", `error ${compared?.error}`);
  });

for (const query of few(
  [
    "system=raft&nodes=3",
    "system=balancer&policy=least-connections&serviceScv=0&shows=p99",
    "system=raft&place=world",
    "system=epaxos&place=zones",
    "system=mmc&servers=2",
    "system=etcd&heartbeat-interval=50ms&place=europe",
    "system=saga&nodes=4",
  ],
  2,
))
  test(`${query}: the generated notebook reproduces the page's study exactly`, async () => {
    const state = readState(query);
    const explored = new Explored(state);
    const rates = [explored.steps()[1]];
    const run = { ...explored.run, histories: false, workers: 1, progress: false };
    const [page] = (await explored.study(rates).run(run)).rows;
    const [notebook] = (await runCells(studyCells(state, rates))).rows as (typeof page)[];
    assert.deepEqual(notebook.measures, page.measures);
    assert.deepEqual(notebook.comparisons, page.comparisons);
  });

for (const query of few(
  [
    "system=raft&crash=4s&payload=20kB",
    "system=abd&crash=3s",
    "system=balancer&crash=3s&down=2",
    "system=chain&place=europe&crash=2s",
  ],
  2,
))
  test(`${query}: the generated notebook reproduces the page's crash run`, async () => {
    const state = readState(query);
    const { run, worst } = timeLine(state, 800);
    const { cells } = exploredNotebook(state, [1000], run);
    const [imports, parameters, study, , crash] = cells.flatMap(({ cell_type, source }) =>
      cell_type === "code" ? [joined(source)] : [],
    );
    for (const name of ["fault", "simulateRun"]) assert.match(imports, new RegExp(`\\b${name}\\b`));
    const system = study.slice(0, study.indexOf("const result"));
    const shown = crash
      .replace(/\nseriesFigure[\s\S]*$/, "\nreturn { rows: slowest };")
      .replace(" as const", "");
    const { rows } = await runCells(`${parameters}\n${system}${shown}`);
    assert.equal(Math.max(...(rows as { y: number }[]).map(({ y }) => y)), worst);
  });

test("the generated notebook draws its chart even if the crash is after the end of the run", async () => {
  const state = readState("system=raft&nodes=3&crash=60s");
  const { cells } = exploredNotebook(state, [1000], { seconds: 1, rate: 100, lasts: 1, retry: null });
  const [, parameters, study, , crash] = cells.flatMap(({ cell_type, source }) =>
    cell_type === "code" ? [joined(source)] : [],
  );
  const system = study.slice(0, study.indexOf("const result"));
  const drawn = crash.replace(" as const", "").replace("\nseriesFigure(", "\nconst figure = seriesFigure(");
  const { rows } = await runCells(
    `${parameters}\n${system}${drawn};\nreturn { rows: figure.layout.yaxis.title.text };`,
  );
  assert.match(String(rows), /client latency/);
});

test("the retry storm chart shows the percentage of successful requests by start time", () => {
  const ok = (invoked: number) => ({ invoked, outcome: "ok" }) as const;
  const history = [ok(0.1), ok(2.1), ok(2.2), ok(2.3), { invoked: 2.4, outcome: "failed" }, ok(81)] as const;
  assert.deepEqual(successRates(history, 80), [
    { x: 0.5, y: 100 },
    { x: 2.5, y: 75 },
  ]);
});

test("the generated notebook reproduces the page's retry storm", async () => {
  const state = readState("system=balancer&servers=3&serviceTime=20ms&load=40&retries=3&budget=0.1");
  const [imports, parameters, study, , stop] = exploredNotebook(state, [100]).cells.flatMap(
    ({ cell_type, source }) => (cell_type === "code" ? [joined(source)] : []),
  );
  assert.match(imports, /fault, models, protocolNamed, scenario, simulateRun, study, workload/);
  const system = study.slice(0, study.indexOf("const result"));
  const { rows } = await runCells(
    `${parameters}\n${system}${stop.replace(/\n(own.*)$/, "\nreturn { rows: $1 };")}`,
  );
  const { recovered } = storm(state, 800);
  assert.ok(recovered > 1 && recovered < 10, `${recovered} s after a pause of 1 s`);
  assert.equal(rows, recovered);
});

/** Returns the code of the parameters and study cells, as a function body that returns `result`. */
function studyCells(state: ReturnType<typeof readState>, rates: readonly number[]): string {
  const { cells } = exploredNotebook(state, rates);
  const code = cells.filter(({ cell_type }) => cell_type === "code").map(({ source }) => joined(source));
  assert.equal(code[2], studyCode(state, rates));
  return `${code[1]}\n${code[2].replace(/\nresult\.table.*$/, "").replace("run({ seed", "run({ workers: 1, progress: false, seed")}\nreturn result;`;
}

/** Runs notebook code with Protolab's exports in scope. */
function runCells(code: string): Promise<{ readonly rows: unknown }> {
  const names = Object.keys(library);
  const run = new Function(...names, `return (async () => {${code}})()`);
  return run(...Object.values(library)) as Promise<{ readonly rows: unknown }>;
}

/** Runs all cells of a notebook but its imports, and returns the value of the last one. */
async function lastValueOf({ cells }: ReturnType<typeof exploredNotebook>): Promise<Figure> {
  const [, ...code] = cells.flatMap(({ cell_type, source }) => (cell_type === "code" ? joined(source) : []));
  const body = code.join(";\n").replace(/\n(.*)$/, "\nconst rows_ = $1");
  const quiet = body.replace(/(run\(\{|, )(?= ?seed\b)/g, "$1 workers: 1, progress: false, ");
  return (await runCells(`${transformSync(quiet, { loader: "ts" }).code}\nreturn { rows: rows_ };`))
    .rows as Figure;
}

test("the generated notebook has each line of a comparison, with that line's settings", async () => {
  const state = readState("system=mmc&servers=1&serviceTime=10ms&vs=servers:4");
  const { data } = await lastValueOf(exploredNotebook(state, [10, 50], null, [[40, 200]]));
  const lines = (data as { name: string; x: number[]; y: number[] }[]).filter(({ name }) =>
    /simulated$/.test(name),
  );
  assert.deepEqual(
    lines.map(({ name, x }) => [name.split(" · ")[0], x]),
    [
      ["Servers: 1", [10, 50]],
      ["Servers: 4", [40, 200]],
    ],
  );
  // By Erlang C, half of the capacity gives 20 ms with one server, and 10.9 ms with four.
  for (const [i, ms] of [20, 10.9].entries()) assert.ok(Math.abs(lines[i].y[1] / ms - 1) < 0.06);
  const { cells } = exploredNotebook(readState("system=chain&vs=system:raft"), [10], null, [[10]]);
  assert.match(JSON.stringify(cells), /scenario\(\\"raft/);
});

test("the generated notebook repeats the sizing, and draws its target", async () => {
  const state = readState("system=mmc&serviceTime=10ms&need=mean,12ms,150/s");
  const figure = JSON.stringify(await lastValueOf(exploredNotebook(state, [10, 20])));
  assert.match(figure, /target: 12 ms/);
  assert.match(figure, /servers/);
});

test("the sizing target round-trips through the URL, and an invalid one is rejected", () => {
  const asked = "system=balancer&need=p99,60ms,900/s,1";
  const { need } = readState(asked);
  assert.deepEqual(need, { rate: 900, limit: "60 ms", isTail: true, survives: true });
  assert.deepEqual(readState(stateText(readState(asked))), readState(asked));
  assert.throws(() => readState("need=p98,60ms,900/s"), /unknown statistic "p98"/);
  assert.throws(() => readState("need=p99,60,900/s"), /latency limit needs a unit/);
});

test("sizing an M/M/c queue gives the same server count as Erlang C", async () => {
  const state = readState("system=mmc&serviceTime=10ms&need=mean,12ms,450/s");
  const { answer } = await findSmallestSize(state, new AbortController().signal);
  let servers = 5;
  while (mmc({ arrivalRate: 450, serviceTime: 0.01, servers }).responseTime > 0.012) servers++;
  assert.deepEqual(answer, { servers });
});

test("the visible sliders describe the same system as the shell, on a testbed too", () => {
  for (const testbed of ["lan", "zones", "regions"]) {
    const { system, workload, measure } = new Explored(readState(`system=chain&place=${testbed}`));
    const shell = readSystem("x", "chain", [`testbed=${testbed}`, "nodes=5", "payload=1kB"]);
    assert.equal(
      canonicalJson([system, workload, measure]),
      canonicalJson([shell.system, shell.workload, "clientLatency"]),
    );
  }
  const state = readState("system=raft&cpuSend=5us");
  assert.deepEqual(state.system.fixed, {});
  // The leader handles ten messages of 5 µs per write.
  assert.ok(Math.abs(new Explored(state).limit() / 20_000 - 1) < 0.01);
});
