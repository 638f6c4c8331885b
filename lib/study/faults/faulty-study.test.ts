/** Studies of systems in which things go wrong: measured, said beside the numbers, played again, drawn. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "../../core/fault-types.ts";
import { fault } from "../../core/faults.ts";
import { disk } from "../../core/machines.ts";
import { networks } from "../../core/networks.ts";
import type { SystemSpec } from "../../core/system.ts";
import { workload } from "../../core/workloads.ts";
import { raft } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { faultText } from "../results/fault-words.ts";
import { Replay } from "../results/replay.ts";
import { study } from "../study.ts";

const crash = fault.crash({ node: "leader", at: "5 s", lasts: "4 s" });
const system = raft({
  network: networks.lan({ nodes: 5, rtt: 0.01 }),
  disk: disk.fsync(0.001),
  faults: [crash],
});
const load = workload.poisson(20, { timeout: "10 s", retry: "300 ms", clients: ["node 1", "node 2"] });

test("a crash of the leader shows in the tail, in the notes and in the diagram, and the replay is the same run", async () => {
  // The crash, at 5 s, is not to be dropped with the warm-up.
  const warmUp = { rule: "fixed", operations: 10 } as const;
  const options = {
    warmUp,
    quantiles: [0.99],
    seed: 7,
    operations: 600,
    minReplications: 5,
    maxReplications: 5,
    workers: 1,
  } as const;
  const result = await study({ system, workload: load }).run(options);
  const row = result.rows[0];
  assert.equal(row.state, "steady");
  // Who asks in the gap waits for an election, 0.15 s at least: far above a round trip of 10 ms and a write.
  const { clientLatency } = row.measures;
  assert.ok(clientLatency !== null && clientLatency.quantiles.p99.mean > 0.15, JSON.stringify(clientLatency));
  const shown = result.table().toString();
  assert.match(shown, /faults: crash of the leader at 5 s for 4 s/);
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
    message: /^replay: from must be < \d[\d.]* s, when the run ends, got 3600 s$/,
  });
});

test("settings that may break promises are shown on the table, the figure and the diagram", async () => {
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
      .run({ seed: 1, operations: 1000, minReplications: 5, maxReplications: 5, workers: 1 });
  const shown = async (unsafe: boolean): Promise<string[]> => {
    const result = await run(unsafe);
    const diagram = result.point({ rate: 50 }).replay().diagram();
    const figure = result.plot({ x: "rate", y: "clientLatency" });
    return [result.table().toString(), JSON.stringify(figure), diagram.svg(), diagram.html()];
  };
  for (const text of await shown(true))
    assert.match(text, /unsafe: raft runs with settings that may break its promises/);
  for (const text of await shown(false)) assert.doesNotMatch(text, /unsafe/);
});

/** One of each kind, from 0.2 s to 0.8 s where it lasts. */
const WHEN = { at: 0.2, lasts: 0.6 } as const;
const ONE_OF_EACH: Readonly<Record<keyof typeof fault, FaultSpec>> = {
  crash: fault.crash({ node: 1, ...WHEN }),
  pause: fault.pause({ node: 1, ...WHEN }),
  slowNode: fault.slowNode({ node: 1, factor: 2, ...WHEN }),
  slowDisk: fault.slowDisk({ node: 1, factor: 2, ...WHEN }),
  failingDisk: fault.failingDisk({ node: 1, ...WHEN }),
  clock: fault.clock({ node: 1, drift: 0.01, ...WHEN }),
  loss: fault.loss({ probability: 0.1, ...WHEN }),
  duplication: fault.duplication({ probability: 0.1, ...WHEN }),
  reordering: fault.reordering({ probability: 0.1, extra: 0.02, ...WHEN }),
  delay: fault.delay({ links: [[0, 1]], extra: 0.02, ...WHEN }),
  partition: fault.partition({ groups: [[0, 1], [2]], ...WHEN }),
  cut: fault.cut({ links: [[0, 1]], ...WHEN }),
  isolation: fault.isolation({ node: 1, ...WHEN }),
  lying: fault.lying({ node: 1, ...WHEN }),
  command: fault.command({ node: 1, command: "transfer", argument: 2, at: 0.2 }),
};

test("every kind of fault is in the trace and in the diagram, by its word", () => {
  const replayed = (faults: readonly FaultSpec[]): Replay => {
    const system = raft({ network: networks.lan({ nodes: 3, rtt: 0.02 }), disk: disk.fsync(0.001), faults });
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
    assert.ok(spec !== undefined, `fault.${name}: one of it must stand in this test`);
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

test("a clock that was set stays wrong until it is set right; a crash ends neither that nor a drift", () => {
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
      [2, 0.2, 0.8, "clock 1 % slow"],
    ],
  );
});

test("histories that nobody judged are said on tables; the numbers are the same", async () => {
  const system = raft({ network: networks.lan({ nodes: 3, rtt: 0.01 }) });
  const run = (histories: boolean) =>
    study({ system, workload: workload.poisson(50) }).run({
      seed: 1,
      operations: 500,
      minReplications: 5,
      maxReplications: 5,
      workers: 1,
      histories,
    });
  const [judged, unjudged] = [await run(true), await run(false)];
  assert.match(unjudged.table().toString(), /what clients saw was not judged/);
  assert.doesNotMatch(judged.table().toString(), /not judged/);
  assert.deepEqual(unjudged.rows[0].measures, judged.rows[0].measures);
});

test("clients of a site reach whom most of its nodes reach: only what is cut off is lost to them", () => {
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
  // The others have elected by then, and the clients have turned to the new leader.
  assert.ok(worst(networks.lan({ nodes: 3, rtt: 0.001 }), "LAN") < 0.01);
  // A site of one node is cut off with it, until the cut is healed.
  const apart = networks.star({ rtts: [0.001, 0.001] });
  assert.ok(worst(apart, "site 1") < 0.01);
  assert.ok(worst(apart, "site 0") > 2.9);
});

test("faults in words", () => {
  const told: readonly (readonly [string, string])[] = [
    [faultText(fault.loss({ probability: 0.05 })), "loss of 5 % of the messages all the time"],
    [
      faultText(fault.partition({ groups: [[0, 1], [2]], at: 1, lasts: 2, every: 10, until: 60 })),
      "partition {0, 1} | {2} at 1 s for 2 s every 10 s until 60 s",
    ],
    [
      faultText(fault.crash({ node: "each", mttf: 30, mttr: 2 })),
      "crash of each node at random, mean 30 s apart for 2 s",
    ],
    [
      faultText(fault.slowDisk({ node: 1, factor: 10, at: 3, lasts: 1 })),
      "slow disk of node 1 by a factor of 10 at 3 s for 1 s",
    ],
  ];
  for (const [got, expected] of told) assert.equal(got, expected);
});
