import assert from "node:assert/strict";
import { test } from "node:test";
import katex from "katex";
import { loadMathjs } from "../formula/mathjs.ts";
import type { Comparable } from "../measure/comparison/compare-spec.ts";
import { type Prediction, predict } from "../measure/comparison/comparison.ts";
import { modelIndex } from "../models/index.ts";
import { defineProtocol } from "../protocols/define-protocol.ts";
import { costly, slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import type { AnyPoint } from "../views/plots/sweep-options.ts";
import { formula } from "./formula.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";

const RUN = { seed: 1, workers: 1, progress: false, operations: 200, maxRuns: 5 } as const;
const QUEUE = `
  S = (nodes - 1) * payload / bandwidth  # time per write
  rho = rate * S; rho < 1
  commitLatency = rtt + floor(nodes / 2) * payload / bandwidth
    + rho / (1 - rho) * S / 2`;
/** Each copy takes 1 ms, so S = 4 ms, ρ = 0.5, and the latency is 2 + 2 + 2 ms. */
const AT = { nodes: 5, payload: 12_500, bandwidth: 1e8, rate: 125, rtt: 0.002 };

const near = (value: unknown, expected: number): void =>
  assert.ok(Math.abs(Number(value) / expected - 1) <= 1e-6, `${value} for ${expected}`);

function predicted(model: Comparable<AnyPoint>, settings: ScenarioSettings = {}): Prediction {
  const subject = study(scenario("raft", settings)).compareWith(model as string);
  return predict(subject.compared[0], {
    point: {},
    system: subject.systemAt({}),
    workload: subject.workloadAt({}),
  });
}

slow("R39: one text is evaluated, compared, converted to mathjs, and plotted with the same numbers", () => {
  const queue = formula("With the queue", QUEUE);
  near(queue(AT).commitLatency, 0.006);
  near(predicted(queue, AT).outputs?.commitLatency, 0.006);
  near(queue.toMathjs().evaluate({ ...AT }), 0.006);
  // dT/dλ = S² / (2 (1 − ρ)²)
  near(
    loadMathjs()
      .derivative(queue.toMathjs(), "rate", { simplify: false })
      .evaluate({ ...AT }),
    32e-6,
  );
  const [line] = queue.plot({ ...AT, rate: [25, 125] }, { yUnit: "ms" }).data as { y: number[] }[];
  near(line.y.at(-1), 6);
  assert.equal(queue.evaluate({ ...AT, rate: 250 }).stable, false);
});

slow("a formula is typeset with the field's symbols, flat fractions, and its conditions", () => {
  const queue = formula("With the queue", QUEUE);
  const bare = (latex: string): string => latex.replace(/\\left|\\right|\\,|\s/g, "");
  assert.equal(bare(queue.latex("S")), "S=\\frac{(n-1)s}{b}");
  assert.match(
    bare(queue.latex()),
    /\\rho&=\\lambdaS,\\quad\\rho<1.*T&=R\+.*\+\\frac\{\\rho\}\{1-\\rho\}\\frac\{S\}\{2\}/,
  );
  assert.equal(queue.symbols().find(({ name }) => name === "S")?.meaning, "time per write");
  const own = formula("Own", "R = 2 * rtt; clientLatency.p99 = R + t_cpu; t_cpu = 5 us", {
    symbols: { t_cpu: "c" },
  });
  assert.equal(bare(own.latex("R")), "R=2\\cdot\\mathit{rtt}", "a setting gives way to the user's symbol");
  assert.deepEqual(
    own.symbols().map(({ name }) => name),
    ["rtt", "R", "t_cpu", "clientLatencyP99"],
  );
  for (const one of [queue, own])
    katex.renderToString(one.latex(), { displayMode: true, throwOnError: true });
});

slow("F19: a constant may follow its use, and a name may have an underscore", () => {
  near(predicted("commitLatency = rtt + k; k = 33.6 us").outputs?.commitLatency, 533.6e-6);
  assert.deepEqual(formula("commitLatency = rtt + t_cpu; t_cpu = ? us").unknowns, ["t_cpu"]);
  assert.throws(() => formula("a = b; b = a; commitLatency = a"), /a and b depend on each other/);
});

slow("N11: equations call the functions of shipped models, with or without the name of their model", () => {
  near(
    predicted("commitLatency = rtt * harmonicBetween(1, nodes)").outputs?.commitLatency,
    5e-4 * (1 / 2 + 1 / 3),
  );
  near(formula("commitLatency = rtt * log2(nodes) ** 2")({ rtt: 1, nodes: 8 }).commitLatency, 9);
  near(formula("commitLatency = rtt * atLeast(2, 1, 0.5)")({ rtt: 1 }).commitLatency, 0.75);
  near(formula("commitLatency = rtt * splitVote_atLeast(2, 1, 0.5)")({ rtt: 1 }).commitLatency, 0.75);
  assert.throws(() => formula("commitLatency = rtt * harmonc(2)"), /did you mean "?harmonic/);
});

test("a formula without a metric gives its last quantity, which a study cannot compare", () => {
  const units = { up: "time", down: "time" } as const;
  const downtime = formula("Downtime", "cycle = up + down; fraction = down / cycle", { units });
  assert.deepEqual(Object.keys(downtime.outputs), ["fraction"]);
  near(downtime({ up: "3 h", down: "1 h" }).fraction, 0.25);
  assert.throws(() => predicted(downtime), /must predict a metric/);
});

test("a seed in a function of the point counts like any other", async () => {
  const seeded = study(scenario("station", ({ rate }: { rate: number }) => ({ rate, seed: 7 }))).sweep({
    rate: [10],
  });
  const { seed: _, ...unseeded } = RUN;
  assert.deepEqual((await seeded.run(unseeded)).rows, (await seeded.run({ ...RUN, seed: 7 })).rows);
});

test("a formula explains the settings of protocols", () => {
  assert.match(String(formula("lingering = linger / 2").symbols()[0].meaning), /a producer waits/);
});

test("a formula reads a swept parameter that is not a setting", () => {
  const model = formula("Queue", "clientLatency = 1 ms / (1 - busy)", { units: { busy: "one" } });
  const subject = study(scenario("station", ({ busy }: { busy: number }) => ({ rate: 1000 * busy })))
    .sweep({ busy: [0.5] })
    .compareWith(model);
  const point = { busy: 0.5 };
  const at = { point, system: subject.systemAt(point), workload: subject.workloadAt(point) };
  near(predict(subject.compared[0], at).outputs?.clientLatency, 0.002);
});

slow("packet headers of small messages do not fill the TCP window of a model", () => {
  // Frankfurt sends Tokyo 1,100 + 76 + 76 bytes for every third request, and 3 MiB fit in a round trip of 228.5 ms.
  const capacity = (3 * 3 * 2 ** 20) / 1252 / 0.2285;
  const isUnstable = (load: number): boolean => {
    const subject = study(scenario("epaxos", { testbed: "regions", nodes: 3, rate: load * capacity }));
    const at = { point: {}, system: subject.systemAt({}), workload: subject.workloadAt({}) };
    return Boolean(predict(subject.compareWith("leaderlessCommitLatency").compared[0], at).unstable);
  };
  assert.deepEqual([isUnstable(0.98), isUnstable(1.02)], [false, true]);
});

slow("N11: a textbook model reads its inputs from the settings, or from its call", () => {
  const random = { nodes: 5, rtt: "exponential(mean=12ms)" };
  for (const name of ["quorumLatencyExponential", "quorumLatency"])
    near(predicted(name, random).outputs?.latency, 0.012 * (1 / 4 + 1 / 3));
  near(predicted("quorumLatency(quorum=2)", random).outputs?.latency, 0.003);
  near(
    predicted("quorumLatencyUnequal(roundTrips=[4 ms, 1 ms, 9 ms, 2 ms])", { nodes: 5 }).outputs?.latency,
    0.002,
  );
  near(predicted("commitLatency = mm1(serviceTime=rtt).waitingTime").outputs?.waitingTime, 5e-4);
  assert.match(
    String(predicted("quorumLatency", { jitter: 0.3 }).inapplicable),
    /as in "quorumLatency\(roundTrip=…\)"/,
  );
  assert.throws(
    () => predicted("commitLatency = mm1.utilisation"),
    /as in "commitLatency = mm1.waitingTime"/,
  );
});

slow("N11: every shipped model that cannot run by its name alone says what to type", () => {
  for (const id of modelIndex.keys()) {
    let advice: string | null;
    try {
      advice = predicted(id).inapplicable;
    } catch (error) {
      advice = (error as Error).message;
    }
    assert.doesNotMatch(advice ?? "", /\b(?:map|inputs) option/, id);
    if (advice && !modelIndex.get(id)?.fromSystem)
      assert.match(advice, new RegExp(`as in "[^"]*${id}[(.]|must be`), id);
  }
});

slow("N12: a bare function predicts the main metric, and reads default settings", async () => {
  const subject = study(scenario("raft")).compareWith((p) => p.rtt, { name: "One round trip" });
  const result = await subject.run(RUN);
  near(result.record().prediction, 5e-4);
  const served = await study(scenario("raft", { measure: "throughput" }))
    .compareWith((p) => p.rate)
    .run(RUN);
  assert.deepEqual(
    served.rows[0].comparisons.map(({ measure, prediction }) => [measure, prediction]),
    [["throughput", 1000]],
  );
});

slow("N13: a formula omits the active features whose settings it does not read", () => {
  const omitted = (model: Comparable<AnyPoint>, settings: ScenarioSettings = {}): readonly string[] =>
    predicted(model, { hardware: "ideal", fsync: "1 ms", payload: 0, ...settings }).notRepresented;
  assert.deepEqual(omitted("commitLatency = rtt"), ["queueing", "disk", "heartbeats"]);
  assert.deepEqual(
    omitted((p) => p.rtt + p.fsync * (1 + p.rate * p.fsync)),
    ["heartbeats"],
  );
  assert.deepEqual(omitted("commitLatency = rtt + fsync", { jitter: 0.5, jitterMode: "independent" }), [
    "queueing",
    "jitter",
    "heartbeats",
    "in-order links",
  ]);
  const random = { rtt: "exponential(mean=10ms)", fsync: "none" };
  assert.deepEqual(omitted("quorumLatencyExponential", random), ["queueing", "heartbeats"]);
});

slow(
  "R39: tables and legends show the names of formulas, and name omissions only where one differs",
  async () => {
    const low = formula("Half a trip", "commitLatency = rtt / 2");
    const right = formula("One trip", "commitLatency = 1.08 * rtt");
    const result = await study(scenario("raft"))
      .sweep({ nodes: [3, 5] })
      .compareWith(low)
      .compareWith(right)
      .run(RUN);
    const text = String(result.table({ verbose: true }));
    assert.match(text, /Half a trip \[.*One trip \[/);
    assert.match(text, /Half a trip: tolerance 10%; the model ignores queueing.*\nOne trip: tolerance 10%$/m);
    assert.doesNotMatch(String(result.table()), /commitLatency =/);
    assert.match(JSON.stringify(result.plot()), /Half a trip/);
    assert.deepEqual([result.agrees({ model: low }), result.agrees({ model: "One trip" })], [false, true]);
    assert.throws(() => result.study.compareWith(formula("One trip", "commitLatency = rtt")), /its own name/);
  },
);

slow("R24: a chart over the rates of a load sweep marks the capacity", async () => {
  const result = await study(scenario("station", { serviceTime: "1 ms" }))
    .sweep({ load: [0.1, 0.7] })
    .run(RUN);
  assert.match(JSON.stringify(result.plot({ x: "rate" }).layout), /capacity[^"]{0,3}(?:9\d\d|1,?0\d\d)/);
});

costly("a function that divides bytes by bits gets a warning, and its chart has no p99", async () => {
  const links = { hardware: "ideal", transport: "ideal", bandwidth: "100 Mbit/s", payload: 12_500, rate: 1 };
  const subject = study(scenario("raft", links)).sweep({ nodes: [3, 5] });
  const resultOf = (bits: number) =>
    subject.compareWith((p) => p.rtt + (Math.floor(p.nodes / 2) * bits * p.payload) / p.bandwidth).run(RUN);
  const wrong = await resultOf(1);
  assert.match(String(wrong.table()), /may lack a factor of 8/);
  assert.doesNotMatch(String((await resultOf(8)).table()), /factor of 8/);
  assert.doesNotMatch(JSON.stringify(wrong.plot().data), /p99/);
  assert.throws(
    () => formula("Q", QUEUE).plot({ rate: [1, 2] }),
    /each of nodes, payload, bandwidth, rate, rtt/,
  );
});

test("a typo in a function, an unknown input, and units in an expression each get their fix", () => {
  assert.match(String(predicted((p) => p.rtt + p.fsnyc).inapplicable), /"fsnyc".*did you mean fsync/);
  assert.throws(() => formula("commitLatency = 1 / (mu - rate)"), /pass \{ units: \{ mu: /);
  const own = formula("Own", "commitLatency = np.sqrt(nodes) / (mu - rate)", {
    units: { mu: "rate" },
  }).toMathjs();
  near(own.evaluate({ nodes: 4, mu: 3, rate: 1 }), 1);
  assert.throws(
    () => own.evaluate({ nodes: 4, mu: loadMathjs().unit("3 Hz"), rate: 1 }),
    /mu must be a plain number/,
  );
});

const evaluated = (text: string, at: object = {}): unknown =>
  Object.values(formula(text)(at as never)).at(-1);

slow("an exponent after a unit belongs to the unit, as it is typeset", () => {
  const queue = `variance = 4 ms^2
    commitLatency = serviceTime + rate * (serviceTime^2 + variance) / (2 * (1 - rate * serviceTime))`;
  near(evaluated(queue, { serviceTime: "1 ms", rate: 500 }), 0.0035);
  near(formula(queue).toMathjs().evaluate({ serviceTime: 0.001, rate: 500 }), 0.0035);
  for (const [right, value] of [
    ["sqrt(4 ms²)", 0.002],
    ["sqrt(4ms ** 2)", 0.002],
    ["sqrt(4 ms^(2))", 0.002],
    ["sqrt((4 ms)^2)", 0.004],
    ["1 / 4 ms^-1", 0.00025],
    ["1 / sqrt(4/s^2)", 0.5],
    ["sqrt(9 kB^2) / 8 Mbit/s", 0.003],
    ["8 Mbit/s / 16 Mbit/s^2", 0.5],
    ["2 KiB * 3 us/KiB", 6e-6],
    ["1 s * 50%^2", 0.25],
  ] as const)
    near(evaluated(`commitLatency = ${right}`), value);
  const bare = (text: string): string => formula(text).latex().replace(/\s/g, "");
  assert.equal(bare("v = 4 ms^2"), "v=4\\,\\mathrm{ms}^{2}");
  assert.equal(bare("v = (4 ms)^2"), "v={\\left(4\\,\\mathrm{ms}\\right)}^{2}");
});

test("Greek letters and typographic signs are read, and give LaTeX in ASCII", () => {
  const text = "ρ = rate × cpuSend  # load\nρ ≤ 1; Δt = 5 μs; commitLatency = cpuSend / (1 − ρ²) + Δt + 1 µs";
  near(evaluated(text, { rate: 500, cpuSend: 0.001 }), 0.001 / 0.75 + 6e-6);
  const latex = formula(text).latex();
  assert.match(latex, /^[ -~]*$/);
  assert.ok(latex.includes("5\\,\\mu\\mathrm{s}"), latex);
  assert.match(formula(text).latex("ρ"), /^\\rho =/);
  assert.equal(
    formula(text)
      .symbols()
      .find(({ name }) => name === "rho")?.meaning,
    "load",
  );
  katex.renderToString(latex, { displayMode: true });
});

test("a mathjs expression evaluates the shipped functions that it calls", () => {
  const tree = formula("commitLatency = rtt * harmonic(nodes) * ln(exp(2))").toMathjs();
  near(tree.evaluate({ rtt: 1, nodes: 3 }), 11 / 3);
  near(
    tree.compile().evaluate(
      new Map([
        ["rtt", 1],
        ["nodes", 2],
      ]),
    ),
    3,
  );
  near(formula("p = erlangC(2, 1)").toMathjs().evaluate(), 1 / 3);
});

test("a right-hand side can use a statistic that the formula defines", () => {
  const text =
    "clientLatency.p99 = commitLatency.p99 + rtt; commitLatency.p99 = 2 * rtt; commitLatency.p99 < 1 s";
  near(evaluated(text, { rtt: 0.001 }), 0.003);
  assert.throws(
    () => formula("clientLatency = commitLatency.p99"),
    /uses commitLatency\.p99, which no statement defines/,
  );
});

test("circular definitions are named", () => {
  assert.throws(() => formula("a = b + rtt; b = a; commitLatency = a"), /: a and b depend on each other$/);
  assert.throws(() => formula("commitLatency = a; a = a + rtt"), /: a depends on itself$/);
});

slow("an oversized formula or chart is refused at once", () => {
  const values = Array.from({ length: 1000 }, (_, i) => i + 1);
  assert.throws(
    () => formula("commitLatency = rtt * nodes + fsync").plot({ rtt: values, nodes: values, fsync: values }),
    /grid must be <= 1000000 points, got 1000000000/,
  );
  const lines = Array.from({ length: 3000 }, (_, i) => `a${i + 1} = a${i} + rtt`);
  assert.throws(() => formula(`a0 = rtt; ${lines.join("; ")}`), /must have <= 1000 statements, got 3001/);
});

test("a rate that could be a division by the user's own s is refused", () => {
  assert.throws(
    () => formula("s = 2 ms; throughput = 1/s"),
    /1\/s, which could be a rate or a division by s/,
  );
  near(evaluated("s = 2 ms; throughput = 1 / s + 5 Hz"), 505);
});

test("a product is not typeset as a difference, a longer number, or a mixed number", () => {
  const bare = (right: string): string =>
    formula(`commitLatency = ${right}`)
      .latex()
      .replace(/\\left|\\right|\\,|\s|^T =/g, "");
  assert.equal(bare("rtt * exp(rate * -rtt)"), "R\\exp(\\lambda(-R))");
  assert.equal(bare("rtt * (-(1 - nodes))"), "R(-(1-n))");
  assert.equal(bare("rtt * 3 * 2^nodes"), "R\\cdot3\\cdot{2}^{n}");
  assert.equal(bare("3 * (1/4) * rtt"), "3\\cdot\\frac{1}{4}R");
  assert.equal(bare("nodes * payload * 1538 / 1448 / bandwidth"), "\\frac{1538ns}{1448b}");
  assert.equal(bare("rtt * 200000^0.5"), "R{(2\\cdot10^{+5})}^{0.5}");
});

test("an unknown setting is rejected with the settings that the formula has", () => {
  const model = formula("commitLatency = rtt + 2 ms");
  assert.throws(() => model({ rtt: 1, nodes: 3 }), /unknown parameter "nodes" \(known: rtt\)/);
});

test("a formula may be written before the protocol that declares its setting", () => {
  const early = formula("Early", "commitLatency = hopsOfLateProtocol * rtt");
  assert.throws(() => early({ rtt: 1 }), /unknown setting "hopsOfLateProtocol"/);
  defineProtocol({
    name: "test-late",
    answers: "none",
    parameters: { hopsOfLateProtocol: { dimension: "one", min: 1, default: 2, meaning: "hops" } },
    boot: () => ({}),
    request: (_node, write, context) => context.reply(write, write.id),
    messages: {},
  });
  assert.equal(early({ rtt: 1, hopsOfLateProtocol: 3 }).commitLatency, 3);
  assert.equal(study(scenario("test-late")).compareWith(early).compared[0].model.title, "Early");
  assert.throws(() => formula("commitLatency = 2 * rtts2"), /unknown setting/);
});
