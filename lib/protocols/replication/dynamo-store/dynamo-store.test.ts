import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../../core/random/random.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { campaign } from "../../../fuzzing/campaign.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { dynamoStore } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import { joined, mergeVectors, type Siblings, siblings, type Version } from "./versions.ts";

type Given = Partial<Parameters<typeof dynamoStore>[0]>;

const run = (given: Given, load: WorkloadSpec, operations: number) =>
  simulateRun(
    protocolNamed("dynamo-store"),
    dynamoStore({ network: networks.lan({ nodes: 5, oneWay: ms(1) }), ...given }),
    load,
    { seed: 1, operations, history: "keep" },
  );

test("an operation waits for its quorum, and a non-replica forwards it according to the coordinator setting", () => {
  // Key 0 is stored on nodes 0, 1, and 2. Each message takes 1 ms, and a coordinator's message to itself is
  // free.
  const all = { read: 3, write: 3 };
  for (const [client, coordinator, reads, messages, latency] of [
    ["node 0", "home", 0, 4, 2],
    ["node 0", "any", 1, 4, 2],
    ["node 4", "home", 0, 6, 4],
    ["node 4", "home", 1, 6, 4],
    ["node 4", "home for writes", 0, 6, 4],
    ["node 4", "home for writes", 1, 6, 2],
    ["node 4", "any", 0, 6, 2],
  ] as const) {
    const load = workload.deterministic(10, { reads, clients: client });
    const { history, messages: counted } = run({ ...all, coordinator }, load, 20);
    assert.equal(counted.sent, 20 * messages);
    assert.equal(counted.byKind.forward ?? 0, latency === 4 ? 20 : 0);
    for (const { invoked, completed } of history)
      assert.ok(Math.abs(completed - invoked - ms(latency)) < 1e-9, `${client}, ${coordinator}, ${reads}`);
  }
});

slow("with ten nodes and three replicas, 70% of requests are forwarded, for a mean latency of 17 ms", () => {
  const load = workload.poisson(20, { clients: "node 3", keys: 10 });
  const lan = { network: networks.lan({ nodes: 10, rtt: ms(10) }) };
  const { history } = run(lan, load, 4000);
  const mean = history.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0) / history.length;
  // The bound is four standard errors of the forwarded fraction.
  assert.ok(Math.abs(mean - 0.017) < 4 * 0.01 * Math.sqrt((0.7 * 0.3) / 4000), `${mean}`);
});

test("a write whose coordinator crashes is forwarded to the next replica and keeps its version", () => {
  // Node 0 crashes just after it has received a write and sent it to the other replicas.
  const load = workload.deterministic(10, { clients: "node 4", keys: 1, timeout: 1 });
  const faults = [fault.crash({ node: 0, at: 1.0015 })];
  const { history, messages, own } = run({ faults, rpcTimeout: 0.05 }, load, 30);
  assert.ok(history.every(({ outcome }) => outcome === "ok"));
  assert.equal(messages.byKind.forward, 31);
  assert.equal(own.lostUpdates, 0);
});

slow(
  "abandoned requests are not retried, so message count grows linearly with the length of an outage",
  () => {
    const sentIn = (lasts: number, operations: number): number => {
      const faults = [1, 2].map((node) => fault.crash({ node, at: 0.5, lasts }));
      const load = workload.poisson(200, { clients: "node 0", keys: 1, timeout: 0.3 });
      return run({ sloppy: false, faults }, load, operations).messages.sent;
    };
    const short = sentIn(2, 400);
    const long = sentIn(8, 1600);
    assert.ok(long < 6 * short, `${long} after ${short}`);
  },
);

/** Reads and writes ten keys on both sides of a 5 s partition, and for 3 s afterward. */
const parted = (given: Given) =>
  run(
    {
      faults: [
        fault.partition({
          groups: [
            [0, 1],
            [2, 3, 4],
          ],
          at: 1,
          lasts: 5,
        }),
      ],
      rpcTimeout: 0.05,
      ...given,
    },
    workload.poisson(100, { reads: 0.5, keys: 10, clients: ["node 0", "node 4"], timeout: 0.5 }),
    900,
  );

test("a sloppy quorum serves both sides of a partition and hands off hints afterward; a strict one does not", () => {
  const sloppy = parted({});
  const strict = parted({ sloppy: false });
  const answered = ({ history }: typeof sloppy): number =>
    history.filter(({ outcome }) => outcome === "ok").length / history.length;
  assert.equal(answered(sloppy), 1);
  assert.ok(answered(strict) < 0.9, `${answered(strict)}`);
  assert.ok(sloppy.messages.byKind.handedOff > 0);
  assert.ok(Number(sloppy.outcome.divergentKeys) <= 1);
  const [longest] = sloppy.history.map(({ invoked, completed }) => completed - invoked).sort((a, b) => b - a);
  // Detecting a dead node takes one or two timeouts, and a request may have to detect two in a row.
  assert.ok(longest > 0.05 && longest < 0.21, `${longest}`);
});

slow("siblings lose no updates, while last-writer-wins loses one in three", () => {
  const load = workload.poisson(100, { reads: 0.5, keys: 10, clients: ["node 0", "node 4"] });
  const kept = run({}, load, 8000);
  const last = run({ conflicts: "last writer wins" }, load, 8000);
  assert.equal(kept.own.lostUpdates, 0);
  assert.ok(kept.own.siblingsPerRead > 1.3, `${kept.own.siblingsPerRead}`);
  assert.ok(last.own.siblingsPerRead <= 1);
  // Half of the time, the next write comes from the other node. In two thirds of those cases, that node has
  // not read the key in between.
  assert.ok(Math.abs(last.own.lostUpdates - 1 / 3) < 0.03, `${last.own.lostUpdates}`);
});

test("a version supersedes those that its writer had seen, and becomes a sibling of the rest", () => {
  const version = (origin: number, number: number): Version => ({ origin, number, value: number, bytes: 8 });
  const a = version(1, 10);
  const b = version(2, 11);
  const c = version(3, 12);
  const cell = (versions: Version[], seen: number[], lastWins = false): Siblings =>
    siblings(0, versions, { seen, lastWins });
  const of = (one: Siblings, other: Siblings) => (joined(one, other) as Siblings).versions;
  const first = cell([a], [1, 10]);
  const second = cell([b], [2, 11]);
  assert.deepEqual(of(first, second), [a, b]);
  assert.deepEqual(of(second, first), [a, b]);
  const after = cell([c], [1, 10, 3, 12]);
  assert.deepEqual(of(after, first), [c]);
  assert.deepEqual(of(after, joined(first, second) as Siblings), [b, c]);
  assert.equal(joined(first, after), after);
  assert.deepEqual(of(cell([a], [1, 10], true), cell([b], [2, 11], true)), [b]);
});

/** Fractions, like the random origins in real runs, so that they never equal a version number. */
const ORIGINS = [0.25, 0.5, 0.75];

test("merging random cells in either order leaves exactly the versions that no writer superseded", () => {
  const random = new RandomStream(1, 2, 3, 4);
  const join = (given: readonly (Siblings | undefined)[]) =>
    given.reduce((one, other) => (other === undefined ? one : (joined(other, one) as Siblings)), undefined);
  for (let round = 0; round < 200; round++) {
    const all = [] as Version[];
    const replaced = new Set<Version>();
    const cells = [] as Siblings[];
    const own = new Map<number, Siblings>();
    for (let number = 1; number <= 12; number++) {
      // Each writer knows its own last cell and one random other. It supersedes the versions of one random
      // origin.
      const origin = ORIGINS[random.integer(3)];
      const known = join([own.get(origin), cells[random.integer(number)]]);
      const versions = known?.versions ?? [];
      const read = ORIGINS[random.integer(3)];
      const left = versions.filter((one) => one.origin !== read);
      for (const one of versions) if (!left.includes(one)) replaced.add(one);
      const version = { origin, number, value: number, bytes: 8 };
      all.push(version);
      const seen = mergeVectors(known?.seen, [origin, number]);
      const cell = siblings(0, [...left, version], { seen, lastWins: false });
      own.set(origin, cell);
      cells.push(cell);
    }
    const expected = all.filter((one) => !replaced.has(one));
    assert.deepEqual(join(cells)?.versions, expected);
    assert.deepEqual(join([...cells].reverse())?.versions, expected);
  }
});

slow("write overload aborts the run with an error that explains the cause", () => {
  const load = workload.poisson(30_000, { payload: 1024 });
  const network = networks.lan({ nodes: 3, rtt: ms(0.5), bandwidth: "1 Gbit/s" });
  assert.throws(() => run({ network }, load, 6000), {
    name: "LimitError",
    message:
      /^dynamo-store: siblings of a key must be <= 2000, got more at 0\.\d+ s: writes arrive faster than they complete/,
  });
});

test("anti-entropy tolerates a replica that loses a version it has advertised", () => {
  // In this walk, a replica crashes in the middle of an anti-entropy exchange and loses a version that was
  // not yet durable.
  const settings = { readRepair: true, antiEntropy: 0.5 };
  const { walks } = campaign(protocolNamed("dynamo-store"), {
    walks: 1,
    schedules: 0,
    from: 15_686,
    nodes: 5,
    settings,
  });
  assert.equal(walks.violation, null);
});

test("invalid replica and quorum sizes are rejected", () => {
  const load = workload.deterministic(10);
  const refused = (given: Given, message: string): void =>
    assert.throws(() => run(given, load, 10), { name: "DomainError", message });
  refused({ replicas: 6 }, "dynamo-store: replicas must be <= nodes 5, got 6");
  refused({ read: 4 }, "dynamo-store: read must be <= replicas 3, got 4");
});
