/** Tests studies with faults: their metrics, notes, replays, and diagrams. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Replay } from "../../../lib/analyses/sweep/replay.ts";
import type { FaultSpec } from "../../../lib/core/spec/fault-types.ts";
import { fault } from "../../../lib/core/spec/faults.ts";
import { disk } from "../../../lib/core/spec/machines.ts";
import { networks } from "../../../lib/core/spec/networks.ts";
import type { SystemSpec } from "../../../lib/core/spec/system.ts";
import { workload } from "../../../lib/core/spec/workloads.ts";
import { raft } from "../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../lib/protocols/index.ts";
import { faultText } from "../../../lib/results/fault-text.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";
import { study } from "../../../lib/study/study.ts";

const crash = fault.crash({ node: "leader", at: "5 s", lasts: "4 s" });
const system = raft({
  network: networks.lan({ nodes: 5, rtt: 0.01 }),
  disk: disk.fsync(0.001),
  faults: [crash],
});
const load = workload.poisson(20, { timeout: "10 s", retry: "300 ms", clients: ["node 1", "node 2"] });

test("a leader crash appears in the tail latency, the notes, and the diagram, and replays are deterministic", async () => {
  // Keep the warm-up short, so that it ends before the crash at 5 s.
  const warmUp = { rule: "fixed", operations: 10 } as const;
  const options = {
    warmUp,
    quantiles: [0.99],
    seed: 7,
    operations: 600,
    minRuns: 5,
    maxRuns: 5,
    workers: 1,
  } as const;
  const result = await study({ system, workload: load }).run(options);
  const row = result.rows[0];
  assert.equal(row.state, "steady");
  // Requests during the outage wait at least 0.15 s for an election, far more than a 10 ms round trip and a
  // write.
  const { clientLatency } = row.measures;
  assert.ok(clientLatency !== null && clientLatency.quantiles.p99.mean > 0.15, JSON.stringify(clientLatency));
  const shown = result.table().toString();
  assert.match(shown, /Faults: crash of the leader at 5 s for 4 s/);
  assert.doesNotMatch(shown, /unsafe/);
  const replay = result.point({}).replay({ from: 4.9, to: 10 });
  assert.deepEqual(
    replay.trace.marks.filter(({ kind }) => kind === "crash" || kind === "restart").map(({ time }) => time),
    [5, 9],
  );
  const leaders = replay.trace.spans.filter(({ kind }) => kind === "leads");
  assert.ok(leaders.length >= 2 && leaders[0].to === 5, JSON.stringify(leaders));
  assert.match(replay.diagram().svg(), /^<svg/);
  assert.equal(replay.trace.title, "raft");
  assert.deepEqual(result.point({}).replay({ from: 4.9, to: 10 }).trace, replay.trace);
  assert.throws(() => result.point({}).replay({ from: "1 h" }), {
    message: /^replay: "from" must be < \d[\d.]* s, when the run ends, got 3600 s$/,
  });
});

test("unsafe settings are flagged in the table, the chart, and the diagram", async () => {
  const run = (unsafe: boolean) =>
    study({
      system: raft({
        network: networks.lan({ nodes: 3, rtt: 0.01 }),
        reads: "lease",
        clockDriftBound: unsafe ? 0 : 0.1,
        unsafe,
        faults: [fault.clock({ node: 1, drift: 0.05, at: 0 })],
      }),
      workload: (p) => workload.poisson(p.rate),
    })
      .sweep({ rate: [50, 60] })
      .run({ seed: 1, operations: 1000, minRuns: 5, maxRuns: 5, workers: 1 });
  const shown = async (unsafe: boolean): Promise<string[]> => {
    const result = await run(unsafe);
    const diagram = result.point({ rate: 50 }).replay().diagram();
    const figure = result.plot({ x: "rate", y: "clientLatency" });
    return [result.table().toString(), JSON.stringify(figure), diagram.svg(), diagram.html()];
  };
  for (const text of await shown(true))
    assert.match(text, /unsafe: raft runs with settings that may violate its guarantees/);
  for (const text of await shown(false)) assert.doesNotMatch(text, /unsafe/);
});

/** The faults below last from 0.2 s to 0.8 s. */
const WHEN = { at: 0.2, lasts: 0.6 } as const;
const ONE_OF_EACH: Readonly<Record<keyof typeof fault, FaultSpec>> = {
  crash: fault.crash({ node: 1, ...WHEN }),
  pause: fault.pause({ node: 1, ...WHEN }),
  slowNode: fault.slowNode({ node: 1, factor: 2, ...WHEN }),
  slowDisk: fault.slowDisk({ node: 1, factor: 2, ...WHEN }),
  bandwidth: fault.bandwidth({ node: 1, factor: 0.5, ...WHEN }),
  failingDisk: fault.failingDisk({ node: 1, ...WHEN }),
  clock: fault.clock({ node: 1, drift: 0.01, ...WHEN }),
  loss: fault.loss({ probability: 0.1, ...WHEN }),
  duplication: fault.duplication({ probability: 0.1, ...WHEN }),
  reordering: fault.reordering({ probability: 0.1, extra: 0.02, ...WHEN }),
  delay: fault.delay({ links: [[0, 1]], extra: 0.02, ...WHEN }),
  partition: fault.partition({ groups: [[0, 1], [2]], ...WHEN }),
  cut: fault.cut({ links: [[0, 1]], ...WHEN }),
  isolation: fault.isolation({ node: 1, ...WHEN }),
  byzantine: fault.byzantine({ node: 1, ...WHEN }),
  command: fault.command({ node: 1, command: "transfer", argument: 2, at: 0.2 }),
};

test("every kind of fault is labeled in the trace and the diagram", () => {
  const replayed = (faults: readonly FaultSpec[]): Replay => {
    const system = raft({
      network: networks.lan({ nodes: 3, rtt: 0.02, bandwidth: 1e9 }),
      disk: disk.fsync(0.001),
      faults,
    });
    const record = { from: 0, to: 1 };
    return new Replay(
      simulateRun(protocolNamed("raft"), system, null, { seed: 1, maxSeconds: 1, record }),
      "",
    );
  };
  const textsOf = (replay: Replay): string[] =>
    [
      ...replay
        .diagram({ title: "A run" })
        .svg()
        .matchAll(/<text[^>]*>([^<]*)</g),
    ].map(([, text]) => text);
  const sound = textsOf(replayed([]));
  for (const name of Object.keys(fault) as (keyof typeof fault)[]) {
    const spec = ONE_OF_EACH[name];
    assert.ok(spec !== undefined, `fault.${name} needs an entry in this test`);
    const replay = replayed([spec]);
    const names = (text: string): boolean => text.startsWith(spec.fault);
    const { spans, cuts, marks } = replay.trace;
    const told = [...spans, ...cuts, ...marks].flatMap((one) =>
      "kind" in one ? [one.kind, one.label] : [one.label],
    );
    assert.ok(told.some(names), `${name} in the trace: ${told.join(", ")}`);
    assert.ok(textsOf(replay).some(names), `${name} in the diagram: ${textsOf(replay).join(", ")}`);
    assert.ok(!sound.some(names), `${name} in a run without faults`);
  }
});

test("a clock offset persists until it is corrected, and a crash does not end clock drift", () => {
  const system = raft({
    network: networks.lan({ nodes: 3, rtt: 0.02 }),
    faults: [
      fault.clock({ node: 1, offset: 0.3, at: 0.1, lasts: 0 }),
      fault.clock({ node: 1, offset: -0.5, at: 0.4, lasts: 0 }),
      fault.clock({ node: 1, offset: 0.2, at: 0.7, lasts: 0 }),
      fault.clock({ node: 2, drift: -0.01, at: 0.2, lasts: 0.6 }),
      fault.crash({ node: 2, at: 0.3, lasts: 0.1 }),
    ],
  });
  const options = { seed: 1, maxSeconds: 1, record: { from: 0, to: 1 } };
  const { trace } = simulateRun(protocolNamed("raft"), system, null, options);
  const clocks = (trace?.spans ?? [])
    .filter(({ kind }) => kind === "clock")
    .sort((a, b) => a.process - b.process || a.from - b.from);
  assert.deepEqual(
    clocks.map(({ process, from, to, label }) => [process, from, to, label]),
    [
      [1, 0.1, 0.4, "clock 300 ms ahead"],
      [1, 0.4, 0.7, "clock 200 ms behind"],
      [2, 0.2, 0.8, "clock 1% slow"],
    ],
  );
});

test("tables note unchecked histories, and the results are unchanged", async () => {
  const system = raft({ network: networks.lan({ nodes: 3, rtt: 0.01 }) });
  const run = (histories: boolean) =>
    study({ system, workload: workload.poisson(50) }).run({
      seed: 1,
      operations: 500,
      minRuns: 5,
      maxRuns: 5,
      workers: 1,
      histories,
    });
  const judged = await run(true);
  const unjudged = await run(false);
  assert.match(unjudged.table().toString(), /client histories were not checked/);
  assert.doesNotMatch(judged.table().toString(), /not checked/);
  assert.deepEqual(unjudged.rows[0].measures, judged.rows[0].measures);
});

test("clients at a site can reach the same nodes as most of the site's nodes", () => {
  const worst = (network: SystemSpec["network"], client: string): number => {
    const faults = [fault.isolation({ node: 0, at: 2, lasts: 4 })];
    const load = workload.poisson(50, { clients: client, retry: 0.1 });
    const run = simulateRun(protocolNamed("raft"), raft({ network, faults }), load, {
      seed: 1,
      operations: 400,
      history: "keep",
    });
    const during = run.history.filter(({ invoked }) => invoked > 3 && invoked < 6);
    assert.ok(during.length > 100);
    return Math.max(...during.map(({ invoked, completed }) => completed - invoked));
  };
  // By then, the other nodes have elected a new leader and the clients have found it.
  assert.ok(worst(networks.lan({ nodes: 3, rtt: 0.001 }), "LAN") < 0.01);
  // Clients at a single-node site are isolated along with that node until the fault ends.
  const apart = networks.star({ rtts: [0.001, 0.001] });
  assert.ok(worst(apart, "site 1") < 0.01);
  assert.ok(worst(apart, "site 0") > 2.9);
});

test("faultText describes faults", () => {
  const told: readonly (readonly [string, string])[] = [
    [faultText(fault.loss({ probability: 0.05 })), "loss of 5% of the messages throughout the run"],
    [
      faultText(fault.partition({ groups: [[0, 1], [2]], at: 1, lasts: 2, every: 10, until: 60 })),
      "partition {0, 1} | {2} at 1 s for 2 s every 10 s until 60 s",
    ],
    [
      faultText(fault.crash({ node: "each", mttf: 30, mttr: 2 })),
      "crash of each node at random times (MTTF 30 s, MTTR 2 s)",
    ],
    [
      faultText(fault.slowDisk({ node: 1, factor: 10, at: 3, lasts: 1 })),
      "disk slowdown of node 1 by a factor of 10 at 3 s for 1 s",
    ],
  ];
  for (const [got, expected] of told) assert.equal(got, expected);
});
