import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { thorough } from "../../cases.fixture.ts";
import { epochs, ring, tree, voting } from "../../derive/topologies.fixture.ts";
import type { AnyModel } from "../../formula/model-types.ts";
import * as protolab from "../../index.ts";
import { scenario } from "../../scenario/scenario.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { formulaTable } from "./formula-table.ts";

const QUIET = { progress: false };
const around = await study(scenario(ring, { nodes: 5, payload: "2000 B", transport: "ideal" })).derive(QUIET);

const near = (actual: number | null, expected: number, tolerance: number): void =>
  assert.ok(Math.abs((actual as number) / expected - 1) <= tolerance, `${actual} is not ${expected}`);

test("a ring's formulas are those worked out by hand", () => {
  assert.equal(around.latency.write.text, "n·R/2 + ((n + 1)·s + n·h)/b + (n + 1)(t_send + t_recv)");
  assert.equal(around.latency.read?.text, "t_send + t_recv");
  assert.equal(around.load.write.messages.text, "n");
  assert.equal(around.capacity.text, "min(1/(2(t_send + t_recv)), b/(2s + h))");
  assert.equal(around.capacity.bottleneck, "the leader's incoming link");
  near(around.at.capacity, 1e9 / (8 * (2000 + 2040)), 1e-9);
  near(around.at.commitLatency, (2000 * 8) / 1e9 + 5 * (250e-6 + (2040 * 8) / 1e9) + 60e-6, 0.002);
  assert.deepEqual(around.warnings, []);
});

test("the validation uses larger clusters, other costs, and load", () => {
  const { points, fits, capacity } = around.validation;
  assert.ok(fits && capacity.fits);
  assert.equal(Math.max(...points.map(({ inputs }) => inputs["nodes"])), 31);
  assert.ok(points.some(({ utilization }) => utilization > 0.79));
  assert.equal(new Set(points.map(({ inputs }) => inputs["delay"])).size, points.length);
});

test("the saved model equals the derived one, and agrees with an ordinary study", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "derived-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = await around.save(join(folder, "model.mjs"));
  // The temporary folder has no package to import from, so hand the file this copy of the library.
  Object.assign(globalThis, { protolab });
  writeFileSync(
    file,
    readFileSync(file, "utf8").replace(/^import (.*) from "protolab";$/m, "const $1 = protolab;"),
  );
  const saved = ((await import(pathToFileURL(file).href)) as Record<string, AnyModel>)["derivedTestRing"];
  assert.deepEqual(saved.equations, around.model.equations);
  assert.match(saved.title, /derived from simulation/);
  const { rows } = await study(
    scenario(ring, { nodes: 23, rtt: "0.2 ms", payload: "6000 B", rate: "12000/s" }),
  )
    .compareWith(saved, { tolerance: 0.05 })
    .run({ seed: 5, operations: 1000, maxRuns: 5, workers: 1, ...QUIET });
  assert.deepEqual(
    rows[0].comparisons.map(({ verdict }) => verdict),
    ["agrees", "agrees"],
  );
});

test("a derived model rejects systems that it was not derived for", () => {
  const inputsOf = (name: string | typeof ring, settings = {}) => {
    const other = study(scenario(name, settings));
    return () => around.model.fromSystem?.(other.systemAt({}), other.workloadAt({}));
  };
  assert.throws(inputsOf("raft"), /does not apply to raft/);
  assert.throws(inputsOf(ring, { cores: 4 }), /assumes cores=1, got 4; derive it again/);
  assert.throws(inputsOf(ring, { arrivals: "closed:4" }), /needs a request rate/);
});

test("the diagram labels every hop with its term", () => {
  const { marks } = around.diagram().data() as { marks: { label: string }[] };
  const hop = "R/2 + (s + h)/b + t_send + t_recv";
  assert.deepEqual(
    marks.map(({ label }) => label),
    ["R/2 + (2s + h)/b + t_send + t_recv", hop, hop, hop, hop, "t_send + t_recv"].map(
      (term, i) => `${i + 1}: ${term}`,
    ),
  );
});

thorough("a tree has logarithmic depth, and the table compares it with the ring", async () => {
  const down = await study(scenario(tree, { nodes: 7, jitter: 0.8, rtt: "2 ms" })).derive(QUIET);
  const table = formulaTable({ Ring: around, Tree: down });
  assert.deepEqual(
    table.cells.map((row) => row.slice(0, 3)),
    [
      ["Ring", "n", "n"],
      ["Tree", "2·k_down", "2(n − 1)"],
    ],
  );
  assert.match(
    String(table).replace(/\s+/g, " "),
    /In Tree, k_down = ⌊log_2\(n \+ 1\/2\)⌋ \(.*In Tree, k_down2 = /,
  );
  assert.match(
    table.latex(),
    /In Tree, \$k_\{\\mathrm\{down\}\} = \\lfloor \\log_\{2\}\(n \+ 1\/2\) \\rfloor\$/,
  );
  // Waiting for the slowest of several jittery links takes much longer than the mean delay suggests.
  assert.ok(Math.abs(down.at.error ?? 1) < 0.03, String(down.at.error));
  assert.equal(down.geography?.miss, null);
  const larger = study(scenario(tree, { nodes: 9, jitter: 0.5, rtt: "5 ms" })).compareWith(down.model);
  const [{ comparisons, predictions }] = (
    await larger.run({ ...QUIET, seed: 1, workers: 1, measure: "commitLatency.p99" })
  ).rows;
  assert.deepEqual(
    comparisons.map(({ verdict }) => verdict),
    new Array(3).fill("agrees"),
    JSON.stringify(predictions),
  );
});

costly("a timer that is not a setting adds half its period, marked as approximate", async () => {
  const { at, latency } = await study(scenario(epochs)).derive(QUIET);
  assert.match(latency.text, /t_fixed/);
  assert.equal(latency.exact, false);
  near(at.commitLatency, 0.002, 0.05);
});

test("bad input is rejected before anything is simulated", async () => {
  await assert.rejects(study(scenario("gossip")).derive(), /derive gossip: the system must have clients/);
  await assert.rejects(study(scenario("raft", { runs: 3 })).derive(), /runs has no effect here/);
  await assert.rejects(study(scenario("raft")).derive({ sead: 1 } as never), /unknown option "sead"/);
  await assert.rejects(study(scenario("raft")).derive({ signal: AbortSignal.abort() }), {
    name: "AbortError",
  });
  await assert.rejects(around.save("model.txt"), /must end with \.ts/);
});

test("fixed handler time, a stated quorum, and a restriction to odd sizes are derived", async () => {
  const derived = await study(scenario(voting, { nodes: 7, votes: 3 })).derive(QUIET);
  assert.equal(
    derived.latency.write.critical.text,
    "R + (votes + 1)(s + h)·k/b + 3(t_send + t_recv) + t_work",
  );
  assert.equal(derived.capacity.bottleneck, "the follower's CPU");
  near(derived.at.capacity, 1 / 210e-6, 1e-9);
  assert.ok(derived.rows.every(({ inputs }) => inputs["nodes"] % 2 === 1));
  const other = study(scenario(voting, { nodes: 7, votes: 3, echo: true }));
  assert.throws(
    () => derived.model.fromSystem?.(other.systemAt({}), other.workloadAt({})),
    /assumes the default of echo/,
  );
});

thorough("a lock limits the capacity to about one request per hold time", async () => {
  const settings = { nodes: 5, hold: "10 ms", rate: "20/s", clients: "every node" };
  const { at } = await study(scenario("mutex", settings)).derive(QUIET);
  assert.ok(Number(at.capacity) > 90 && Number(at.capacity) < 100, `${at.capacity}`);
});
