/** Checks that public functions reject unknown fields by name, at any depth in their arguments. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as protolab from "./index.ts";
import { GENERAL_NAMES } from "./measure/metrics/metrics.ts";
import { slow } from "./slow.fixture.ts";

const { defineProtocol, fault, models, ms, network, popularity, raft, study, workload } = protolab;

/** Objects returned by builders. They are skipped here because each builder has its own entry in `CALLS`. */
const made = new WeakSet<object>();
const whole = <Value extends object>(value: Value): Value => {
  made.add(value);
  return value;
};
const lan = whole(network.lan({ nodes: 3, rtt: ms(1) }));
const system = whole(raft({ network: lan }));
const load = whole(workload.poisson(100));
const hot = { kind: "hot", keys: 10, hotKeys: 1, share: 0.5 } as const;
const crash = fault.crash({ node: "each", mttf: 100, mttr: 1 });
const exponential = { distribution: "exponential", mean: 1 } as const;
const axis = { name: "x" };
const points = [{ x: 1, y: 1 }];
const fixed = { seed: 1, replications: 2 };

/** Valid calls, with all their arguments. */
const CALLS: Readonly<Record<string, readonly [call: (...given: never[]) => unknown, ...given: unknown[]]>> =
  {
    "workload.poisson": [
      workload.poisson,
      500,
      { payload: exponential, clients: [{ at: "leader", share: 1 }], popularity: hot },
    ],
    "workload.onOff": [workload.onOff, 500, { on: 1, off: 1 }, {}],
    "workload.schedule": [
      workload.schedule,
      [
        { at: 0, rate: 1 },
        { at: 1, rate: 2 },
      ],
      { every: 3 },
    ],
    "workload.closed": [workload.closed, 5, { think: exponential }],
    "popularity.hot": [popularity.hot, 10, { share: 0.5 }],
    "popularity.shifting": [popularity.shifting, { ...hot }, { every: 1, step: 1 }],
    "popularity.scan": [popularity.scan, { ...hot }, { longest: 2 }],
    "network.lan": [
      network.lan,
      { nodes: 3, rtt: exponential, bandwidth: 1e9, framing: { payload: 1000, overhead: 10 } },
    ],
    "network.star": [network.star, { rtts: [1, 2] }],
    cpu: [protolab.cpu, { receive: exponential }],
    "disk.fsync": [protolab.disk.fsync, { p50: 1, p99: 2 }, { bandwidth: 1e9 }],
    "fault.crash": [fault.crash, { node: 1, mttf: exponential, mttr: 1 }],
    "machines by node": [
      raft,
      { network: lan, machines: { "node 1": { cpu: whole(protolab.cpu()) } }, faults: [whole(crash)] },
    ],
    "machines as data": [
      raft,
      {
        network: { ...lan },
        cpu: { ...protolab.cpu() },
        disk: { ...protolab.disk.fsync(1) },
        faults: [crash],
      },
    ],
    "a study of data": [
      (given: { system: typeof system; workload: typeof load }) => {
        const of = study(given);
        return [of.systemAt({}), of.workloadAt({})];
      },
      { system: { ...system }, workload: { ...load, clients: [{ at: "leader", share: 1 }] } },
    ],
    compareWith: [
      (options: never) => study({ system }).compareWith(models.leaderCommitLatency, options),
      { tolerance: { relative: 0.1 }, map: { commitLatency: { output: "commitLatency", tolerance: 0.1 } } },
    ],
    simulateRun: [
      (options: never) => protolab.simulateRun(protolab.protocolNamed("raft"), system, load, options),
      { seed: 1, operations: 10, record: { from: 0, to: 1 } },
    ],
    simulateQueues: [
      protolab.simulateQueues,
      { arrivalRate: 0.5, serviceTime: 1 },
      { ...fixed, customers: 100 },
    ],
    simulateStorage: [protolab.simulateStorage, { nodes: 5, lifetime: 10, rebuildTime: 1, time: 10 }, fixed],
    availability: [
      protolab.availability,
      { system: whole(raft({ network: lan, faults: [crash] })), span: "10 s", ...fixed },
    ],
    elections: [protolab.elections, { system, elections: 2, seed: 1 }],
    "model.table": [models.mm1.table, { arrivalRate: [1], serviceTime: 0.1 }, { outputs: ["utilisation"] }],
    quorumLoad: [
      models.quorumLoad,
      {
        quorums: {
          reads: [
            [0, 1],
            [1, 2],
            [0, 2],
          ],
        },
      },
    ],
    configureDetector: [
      protolab.configureDetector,
      {
        detectionTime: 30,
        mistakeRecurrence: 1e6,
        mistakeDuration: 60,
        delay: { mean: 0.02, variance: 0.02 },
      },
    ],
    isolation: [
      protolab.isolation,
      [
        {
          id: 0,
          client: 1,
          accesses: [{ kind: "write", key: 1, value: 1 }],
          invoked: 0,
          completed: 1,
          outcome: "ok",
        },
      ].map(whole),
      { level: "serializable" },
    ],
    campaign: [protolab.campaign, whole(protolab.protocolNamed("paxos")), { walks: 1, schedules: 0 }],
    playScript: [
      protolab.playScript,
      whole(protolab.protocolNamed("paxos")),
      "write 0; deliver 0>1 prepare",
      { nodes: 3 },
    ],
    fitUsl: [
      protolab.fitUsl,
      [1, 2, 4, 8, 16].map((nodes) => ({ nodes, throughput: (100 * nodes) / (1 + 0.05 * (nodes - 1)) })),
    ],
    cdfFigure: [protolab.cdfFigure, { x: axis, series: [{ name: "a", model: [{ x: 1, p: 0.5 }] }] }],
    "placements.ring": [protolab.placements.ring, { nodes: [0, 1, 2] }],
    batchMeans: [protolab.batchMeans, Array.from({ length: 400 }, (_, i) => i % 7), {}],
    seriesFigure: [
      protolab.seriesFigure,
      {
        x: axis,
        y: axis,
        series: [{ simulated: points, model: points }],
        knees: [{ x: 1 }],
        target: { y: 1 },
      },
    ],
  };

const isPlain = (value: unknown): value is object =>
  value !== null && typeof value === "object" && !made.has(value);

/**
 * Yields copies of a value, each with an unknown field added to one nested object. Skips maps with
 * user-chosen keys.
 */
function* withStray(value: unknown, path: string): Generator<readonly [string, unknown]> {
  // A spec's origin holds no options. Only Protolab writes it.
  if (!isPlain(value) || path.endsWith(".origin")) return;
  const isNames = /\.(machines|map|settings)$/.test(path);
  if (!Array.isArray(value) && !isNames) yield [path, { ...value, idleOption: 1 }];
  for (const [key, part] of Object.entries(value))
    for (const [at, changed] of withStray(part, `${path}.${key}`))
      yield [
        at,
        Array.isArray(value)
          ? value.map((other: unknown, i) => (String(i) === key ? changed : other))
          : { ...value, [key]: changed },
      ];
}

slow("an unknown field is rejected at any depth", () => {
  for (const [name, [call, ...given]] of Object.entries(CALLS)) {
    assert.doesNotThrow(() => call(...(given as never[])), name);
    for (const [at, changed] of withStray(given, ""))
      assert.throws(() => call(...(changed as never[])), /unknown .*"idleOption"/, `${name}: argument ${at}`);
  }
});

test("async functions reject an unknown field before they start", async () => {
  const stray = { idleOption: 1 } as never;
  for (const call of [
    () => protolab.exportFigures([], stray),
    () => protolab.reproducePublished([], stray),
    () => protolab.runNotebook("none.ipynb", stray),
    async () => protolab.notebookReport({ cells: [] } as never, stray),
    () => study({ system }).run({ seed: 1, warmUp: { rule: "mser-5", idleOption: 1 } as never }),
  ])
    await assert.rejects(call, /unknown .*"idleOption"/, String(call));
});

test("the error names the field's location, the known fields, and where the option belongs", () => {
  assert.throws(() => workload.poisson(500, { clients: [{ at: "leader", share: 1, reads: 1 } as never] }), {
    name: "UsageError",
    message:
      'workload: unknown option of clients[0] "reads" (known: at, share; reads belongs to workload.poisson(rate, { payload }))',
  });
  assert.throws(() => workload.poisson(500, { clients: [{ at: "leader", shares: 1 } as never] }), {
    message: /did you mean share\?\)$/,
  });
});

test("invalid settings, metrics, and symbols are rejected when a protocol or model is defined", () => {
  const echo = { name: "echo", boot: () => ({}), request: () => {}, messages: {} };
  const setting = { dimension: "one", default: 2, meaning: "copies" } as const;
  const refused = (more: object, message: RegExp): void =>
    assert.throws(() => defineProtocol({ ...echo, ...more } as never), { message });
  refused(
    { parameters: { weights: { kind: "lists", default: [1], meaning: "weights" } } },
    /^echo: unknown kind of parameters\.weights "lists" \(known: number, boolean, choice/,
  );
  refused(
    { parameters: { copies: { ...setting, minimum: 1 } } },
    /parameters\.copies "minimum" .*did you mean min/,
  );
  refused({ parameters: { copies: { ...setting, min: 3 } } }, /default must be >= 3, got 2/);
  refused({ parameters: { mode: { kind: "choice", meaning: "", default: "a" } } }, /must have choices/);
  refused(
    { measures: { hits: { dimension: "one", title: "", meaning: "", of: 1 } } },
    /hits\.of must be a function/,
  );
  const measure = { dimension: "rate", title: "blocks", meaning: "", of: () => 1 } as const;
  for (const taken of [...GENERAL_NAMES, "responseTime", "leaderElectedAfterCrash"])
    refused({ measures: { [taken]: measure } }, /must be renamed, because \w+ is a built-in metric/);
  const symbol = { tex: "x", dimension: "one", meaning: "" };
  const model = { id: "own", title: "", cites: [], assumes: [], equations: ["y = x"] };
  assert.throws(
    () =>
      protolab.defineModel({
        ...model,
        inputs: { x: { ...symbol, minimum: 1 } },
        outputs: { y: symbol },
      } as never),
    { message: /^own: unknown option of inputs\.x "minimum"/ },
  );
});
