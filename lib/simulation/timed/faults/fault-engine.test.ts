/** Compares fault injection with hand calculations, using a small echo protocol. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../../core/distributions.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { fault } from "../../../core/spec/faults.ts";
import { cpu, disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import type { CpuSpec, DiskSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { buildSystem } from "../../../protocols/system.ts";
import { slow } from "../../../slow.fixture.ts";
import { type AnyProtocol, erased, type Protocol } from "../../protocol.ts";
import { type RunResult, simulateRun } from "../run.ts";

interface Beat {
  readonly kind: "beat";
  readonly number: number;
}
interface Node {
  readonly id: number;
  /** Each message received, with its sender and both of the node's clock readings. */
  readonly got: { number: number; from: number; at: number; wall: number }[];
  /** The numbers recovered from disk at the last boot. */
  readonly found: readonly number[];
  beats: number;
  readonly since: number;
}
interface Durable {
  readonly numbers: number[];
}

/** Node 0 broadcasts a beat every 0.1 s of its own clock. Each other node persists it and echoes it back. */
const echo: Protocol<Record<never, never>, Node, Beat, Durable> = {
  name: "echo",
  title: "beats",
  source: "made for this test",
  promises: "nothing",
  assumes: "nothing",
  leavesOut: "everything",
  parameters: {},
  entry: "any",
  durable: {
    empty: () => ({ numbers: [] }),
    store: (on, record) => on.numbers.push((record as Beat).number),
  },
  boot(ctx, on) {
    if (ctx.self === 0) ctx.setTimer("beat", 0.1);
    return { id: ctx.self, got: [], found: [...(on?.numbers ?? [])], beats: 0, since: ctx.localTime() };
  },
  ready: () => true,
  request: (_node, operation, ctx) => ctx.reply(operation, operation.kind === "write" ? operation.id : -1),
  timers: {
    beat(node, ctx) {
      node.beats++;
      ctx.broadcast({ kind: "beat", number: node.beats });
      ctx.setTimer("beat", 0.1);
    },
  },
  messages: {
    beat(node, m, from, ctx) {
      node.got.push({ number: m.number, from, at: ctx.localTime(), wall: ctx.wallTime() });
      if (node.id === 0) return;
      ctx.persist(m);
      ctx.send(from, m);
    },
  },
  commands: {
    beat: (_node, number, ctx) => ctx.broadcast({ kind: "beat", number: 1000 + number }),
  },
  bytes: () => 125,
  recordBytes: () => 0,
  leads: (node) => node.id === 0,
  always: {},
  sometimes: {},
  outcome: (nodes) => ({ state: JSON.stringify(nodes) }),
};

function run(
  faults: readonly FaultSpec[],
  seconds: number,
  machines: { nodes?: number; disk?: DiskSpec; cpu?: CpuSpec; order?: "datagram" } = {},
): { nodes: Node[]; result: RunResult } {
  const { nodes = 2, order = "stream", ...rest } = machines;
  const network = networks.lan({ nodes, rtt: 0.02, order });
  const system = buildSystem(erased(echo) as AnyProtocol, { network, faults, ...rest });
  const result = simulateRun(erased(echo), system, null, { seed: 1, maxSeconds: seconds });
  return { nodes: JSON.parse(String(result.outcome.state)) as Node[], result };
}

const numbers = (node: Node): number[] => node.got.map(({ number }) => number);
const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) < 1e-9, `${value} must be ${expected}`);

test("a crash loses unfinished writes, and a restart recovers the durable ones", () => {
  // Beats reach node 1 at 0.11, 0.21, 0.31 s, …. Each write takes 50 ms, so the crash interrupts the third.
  const { nodes } = run([fault.crash({ node: 1, at: 0.34, lasts: 0.2 })], 0.65, {
    disk: disk.fsync(deterministic(0.05)),
  });
  assert.deepEqual(nodes[1].found, [1, 2]);
  assert.deepEqual(numbers(nodes[1]), [6]); // The beats at 0.41 and 0.51 s were dropped.
  assert.deepEqual(numbers(nodes[0]), [1, 2]);
});

test("a crash loses the messages whose last byte has not left, and no others", () => {
  // A beat takes 20 ms on the link. On a FIFO link, that to node 1 leaves at 0.12 s, and that to node 2 at 0.14 s.
  const gotAfter = (at: number, transport: "ideal" | "tcp"): number[][] => {
    const network = networks.lan({ nodes: 3, rtt: 0.1, bandwidth: 50_000, transport });
    const system = buildSystem(erased(echo) as AnyProtocol, {
      network,
      faults: [fault.crash({ node: 0, at })],
    });
    const { outcome } = simulateRun(erased(echo), system, null, { seed: 1, maxSeconds: 0.5 });
    return (JSON.parse(String(outcome.state)) as Node[]).slice(1).map(numbers);
  };
  assert.deepEqual(gotAfter(0.119, "ideal"), [[], []]);
  assert.deepEqual(gotAfter(0.121, "ideal"), [[1], []]);
  assert.deepEqual(gotAfter(0.141, "ideal"), [[1], [1]]);
  assert.deepEqual(gotAfter(0.119, "tcp"), [[], []]);
  assert.deepEqual(gotAfter(0.195, "tcp"), [[1], [1]]);
});

test("a pause delays messages without losing or reordering them", () => {
  const { nodes } = run([fault.pause({ node: 1, at: 0.15, lasts: 0.3 })], 0.7);
  assert.deepEqual(numbers(nodes[1]), [1, 2, 3, 4, 5, 6]);
  for (const [i, at] of [0.11, 0.45, 0.45, 0.45, 0.51, 0.61].entries()) near(nodes[1].got[i].at, at);
});

test("a paused node's timer fires once, when the node resumes", () => {
  const { nodes } = run([fault.pause({ node: 0, at: 0.15, lasts: 0.3 })], 0.6);
  assert.deepEqual(numbers(nodes[1]), [1, 2, 3]);
  for (const [i, at] of [0.11, 0.46, 0.56].entries()) near(nodes[1].got[i].at, at);
});

test("a clock that runs 25% fast fires timers early and reads ahead", () => {
  const { nodes } = run([fault.clock({ node: 0, at: 0, drift: 0.25 })], 0.42);
  assert.equal(nodes[0].beats, 5); // One beat every 0.08 s.
  near(nodes[1].got[0].at, 0.09);
  near(nodes[0].got[0].at, 1.25 * 0.1); // The echo arrives at 0.08 + 2 · 0.01 s.
  near(nodes[0].got[0].wall, 1.25 * 0.1);
});

test("a clock offset steps the wall clock in either direction, but not the monotonic clock", () => {
  const set = [
    fault.clock({ node: 0, at: 0.15, offset: 5, lasts: 0.01 }),
    fault.clock({ node: 0, at: 0.25, offset: -7 }),
  ];
  const { nodes } = run(set, 0.45);
  for (const [i, ahead] of [0, 5, -2, -2].entries()) {
    near(nodes[0].got[i].at, 0.12 + 0.1 * i);
    near(nodes[0].got[i].wall, 0.12 + 0.1 * i + ahead); // The offset outlasts the fault.
  }
  for (const { at, wall } of nodes[1].got) assert.equal(wall, at);
});

test("both clocks stay continuous through a rate change and a crash", () => {
  const clocks = [fault.clock({ node: 1, at: 0.2, lasts: 0.2, drift: 0.5, offset: 3 })];
  const { nodes } = run([...clocks, fault.crash({ node: 1, at: 0.32, lasts: 0.02 })], 0.65);
  const at = 0.2 + 1.5 * 0.2 + 0.11; // Node 1's clock reading at 0.51 s.
  const beat = nodes[1].got.find(({ number }) => number === 5);
  assert.ok(beat !== undefined);
  near(beat.at, at);
  near(beat.wall, at + 3);
});

test("loss, cuts, partitions, and one-way isolation affect exactly their links", () => {
  for (const spec of [
    fault.loss({ links: [[0, 1]], probability: 1 }),
    fault.cut({ links: [[0, 1]], at: 0 }),
  ]) {
    const { nodes, result } = run([spec], 1.05, { nodes: 3 });
    assert.deepEqual(numbers(nodes[1]), []);
    assert.equal(numbers(nodes[2]).length, 10);
    assert.equal(result.messages.dropped, 10);
  }
  const parted = run([fault.partition({ groups: [[0, 1]], at: 0.25, lasts: 0.3 })], 1.05, { nodes: 3 });
  assert.deepEqual(numbers(parted.nodes[2]), [1, 2, 6, 7, 8, 9, 10]);
  assert.equal(numbers(parted.nodes[1]).length, 10);
  // With outbound isolation, node 1 receives every beat, but its echoes are lost.
  const { nodes } = run([fault.isolation({ node: 1, way: "out", at: 0 })], 1.05, { nodes: 2 });
  assert.equal(numbers(nodes[1]).length, 10);
  assert.equal(numbers(nodes[0]).length, 0);
});

test("a message in flight is dropped if its link is cut", () => {
  const { nodes } = run([fault.cut({ links: [[0, 1]], at: 0.105, lasts: 0.01 })], 0.35);
  assert.deepEqual(numbers(nodes[1]), [2, 3]);
});

test("duplication delivers every message twice, and the message audit still holds", () => {
  const { nodes, result } = run([fault.duplication({ links: [[0, 1]], probability: 1 })], 1.05);
  assert.deepEqual(numbers(nodes[1]), [1, 1, 2, 2, 3, 3, 4, 4, 5, 5, 6, 6, 7, 7, 8, 8, 9, 9, 10, 10]);
  assert.equal(result.messages.duplicated, 10);
  assert.ok(result.audits[0].holds);
});

test("a delay fault preserves stream order, but a reordering fault does not", () => {
  const late = fault.delay({ extra: 0.5, at: 0.15, lasts: 0.1 }); // Affects only the second beat.
  assert.deepEqual(numbers(run([late], 1).nodes[1]).slice(0, 4), [1, 2, 3, 4]);
  near(run([late], 1).nodes[1].got[1].at, 0.71);
  near(run([late], 1).nodes[1].got[2].at, 0.71); // The next beat waits behind it.
  // Delays do not accumulate from one message to the next.
  const all = run([fault.delay({ extra: 0.5 })], 2).nodes[1].got;
  for (const [i, { at }] of all.slice(0, 10).entries()) near(at, 0.1 * (i + 1) + 0.51);
  const apart = fault.reordering({ probability: 1, extra: 0.35, at: 0.15, lasts: 0.1 });
  assert.deepEqual(numbers(run([apart], 1).nodes[1]).slice(0, 6), [1, 3, 4, 5, 2, 6]);
});

test("slow nodes and slow disks take longer by their factor", () => {
  const machines = { cpu: cpu({ receive: 0.001 }), disk: disk.fsync(deterministic(0.002)) };
  const { nodes } = run(
    [fault.slowNode({ node: 1, factor: 3, at: 0 }), fault.slowDisk({ node: 1, factor: 4, at: 0 })],
    0.35,
    machines,
  );
  near(nodes[1].got[0].at, 0.113);
  near(nodes[0].got[0].at, 0.113 + 0.008 + 0.01 + 0.001);
});

test("a node stops when a write fails, and restarts from its durable state once the disk is repaired", () => {
  const { nodes, result } = run([fault.failingDisk({ node: 1, at: 0.15, lasts: 0.3 })], 0.65, {
    disk: disk.fsync(deterministic(0.01)),
  });
  assert.deepEqual(nodes[1].found, [1]);
  assert.deepEqual(numbers(nodes[1]), [5, 6]); // Down from 0.22 to 0.45 s.
  assert.deepEqual(
    result.faults.marks.map(({ kind }) => kind),
    ["crash", "restart"],
  );
});

test("a scheduled fault repeats until its end time, and a command reaches the leader", () => {
  const { result } = run([fault.crash({ node: 1, at: 0.2, lasts: 0.1, every: 0.5, until: 1.4 })], 3);
  assert.deepEqual(
    result.faults.spans.map(({ from, to }) => [from, to].map((time) => Number(time.toFixed(6)))),
    [
      [0.2, 0.3],
      [0.7, 0.8],
      [1.2, 1.3],
    ],
  );
  const { nodes } = run([fault.command({ node: "leader", command: "beat", argument: 7, at: 0.15 })], 0.25);
  assert.deepEqual(numbers(nodes[1]), [1, 1007, 2]);
});

slow("with random crashes, the fraction of time down is mttr / (mttf + mttr)", () => {
  const { result } = run([fault.crash({ node: 1, mttf: 3, mttr: 1 })], 4000);
  const down = result.faults.spans.reduce((sum, { from, to }) => sum + Math.min(to, 4000) - from, 0) / 4000;
  // Over about 1000 cycles, the standard error is about 0.0084 (renewal-reward). Allow four times that.
  assert.ok(Math.abs(down - 0.25) < 0.034, `${down}`);
});

test("faults do not change arrivals, and the same seed gives the same run", () => {
  const network = networks.lan({ nodes: 3, rtt: 0.02 });
  const load = workload.poisson(50, { timeout: 1, retry: 0.2, clients: "node 1" });
  const times = (faults: readonly FaultSpec[]): number[] =>
    simulateRun(erased(echo), buildSystem(erased(echo), { network, faults }), load, {
      seed: 3,
      operations: 200,
      history: "keep",
    })
      .history.slice()
      .sort((a, b) => a.id - b.id)
      .slice(0, 200)
      .map((row) => row.invoked);
  const faults = [fault.crash({ node: "random", mttf: 1, mttr: 0.3 }), fault.loss({ probability: 0.3 })];
  assert.deepEqual(times(faults), times(faults));
  assert.deepEqual(times(faults), times([fault.loss({ probability: 0 })]));
});

test("clients of a crashed node fail over to the next node and are served", () => {
  const network = networks.lan({ nodes: 2, rtt: 0.02 });
  const system = buildSystem(erased(echo), {
    network,
    faults: [fault.crash({ node: 1, at: 0.5, lasts: 1 })],
  });
  const load = workload.deterministic(10, { timeout: 5, retry: 0.1, clients: "node 1" });
  const { operations, history } = simulateRun(erased(echo), system, load, {
    seed: 1,
    operations: 12,
    history: "keep",
  });
  assert.equal(operations.failed + operations.unknown, 0);
  const ended = history.filter((row) => row.outcome === "ok");
  const slowest = Math.max(...ended.map((row) => row.completed - row.invoked));
  near(slowest, 0.1 + 0.02); // The retry timeout plus a round trip to node 0.
});

test("clients that failed over periodically probe their nearest node and return to it", () => {
  const faults = [fault.crash({ node: 1, at: 0.35, lasts: 1 })];
  const system = buildSystem(erased(echo), { network: networks.lan({ nodes: 2, rtt: 0.02 }), faults });
  const load = workload.deterministic(10, { timeout: 5, retry: 0.07, clients: "node 1" });
  const { history } = simulateRun(erased(echo), system, load, { seed: 1, operations: 24, history: "keep" });
  // Node 1 is colocated, so it replies instantly, and it is down from 0.35 to 1.35 s. The operation at 0.4 s
  // times out at 0.47 s. Probes, five timeouts apart, fail at 0.9 and 1.3 s and succeed at 1.7 s.
  for (const { invoked, completed } of history) {
    const tenth = Math.round(invoked * 10);
    const waits = tenth === 4 || tenth === 9 || tenth === 13;
    const away = tenth >= 4 && tenth < 17;
    near(completed - invoked, (away ? 0.02 : 0) + (waits ? 0.07 : 0));
  }
});

test("if a retry is in flight during the reply, commit latency counts from the original request", () => {
  const network = networks.fromMatrix({
    sites: ["nodes", "clients"],
    rtt: [
      [0, 0.04],
      [0.04, 0],
    ],
    place: { nodes: 1 },
  });
  // The request arrives at 20 ms. The reply leaves at 25 ms and arrives at 45 ms. The retry is in flight from
  // 21 to 41 ms.
  const system = buildSystem(erased(echo), { network, cpu: cpu({ receive: deterministic(0.005) }) });
  const load = workload.deterministic(10, { timeout: 5, retry: 0.021, clients: "clients" });
  const latencies: [commit: number, client: number][] = [];
  simulateRun(erased(echo), system, load, {
    seed: 1,
    operations: 12,
    completion: (commit, client) => latencies.push([commit, client]),
  });
  assert.equal(latencies.length, 12);
  for (const [commit, client] of latencies) {
    near(commit, 0.005);
    near(client, 0.045);
  }
});

test("invalid faults are rejected with a specific message", () => {
  const network = networks.lan({ nodes: 3, rtt: 0.02 });
  const refuse = (make: () => FaultSpec, message: string | RegExp): void => {
    assert.throws(() => buildSystem(erased(echo), { network, faults: [make()] }), { message });
  };
  refuse(() => fault.crash({ node: 7, at: 1 }), "echo: crash: node must be from 0 to 2, got 7");
  refuse(
    () => fault.partition({ groups: [[0], [5]], at: 1 }),
    "echo: partition: node must be from 0 to 2, got 5",
  );
  refuse(
    () => fault.partition({ groups: [[0], [0]], at: 1 }),
    "echo: partition: node 0 must be in only one group, but is listed twice",
  );
  refuse(() => fault.pause({ node: 0, at: 1 }), /^pause: lasts must be given/);
  refuse(() => fault.loss({ probability: 1.5 }), "loss: probability must be >= 0 and <= 1, got 1.5");
  refuse(
    () => fault.crash({ node: 0, at: 1, lasts: 3, every: 2 }),
    "crash: lasts must be < every 2 s, got 3 s",
  );
  refuse(
    () => fault.crash({ node: 0, mttf: 3 }),
    "crash: timing must use either at, lasts, and every, or both mttf and mttr, got mttf",
  );
  refuse(
    () => fault.command({ node: 0, command: "bet", at: 1 }),
    'echo: command: unknown command "bet" (known: beat; did you mean beat?)',
  );
  refuse(
    () => fault.crash({ node: 0, att: 1 } as never),
    /^crash: unknown option "att" \(known: .*did you mean at\?\)$/,
  );
});

test("faults that can lose requests require a client timeout or retries", () => {
  const network = networks.lan({ nodes: 3, rtt: 0.02 });
  const system = buildSystem(erased(echo), { network, faults: [fault.crash({ node: 0, at: 1 })] });
  assert.throws(() => simulateRun(erased(echo), system, workload.poisson(1), { seed: 1, operations: 1 }), {
    message: "simulate echo: workload must have a timeout or retry, because a crash fault can lose requests",
  });
});
