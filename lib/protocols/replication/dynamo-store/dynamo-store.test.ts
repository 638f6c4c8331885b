import assert from "node:assert/strict";
import { test } from "node:test";
import { campaign } from "../../../campaign/campaign.ts";
import { fault } from "../../../core/faults.ts";
import { networks } from "../../../core/networks.ts";
import { RandomStream } from "../../../core/random.ts";
import type { WorkloadSpec } from "../../../core/system.ts";
import { ms } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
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

test("an operation waits for the slowest answer it needs; a node without a copy of the key forwards it to a home", () => {
  // Key 0 is at home at nodes 0, 1 and 2. Each message takes 1 ms; a coordinator sends its own copy no message.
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

test("ten nodes, three copies of each key: seven requests in ten take a second round trip, 17 ms on average", () => {
  const load = workload.poisson(20, { clients: "node 3", keys: 10 });
  const lan = { network: networks.lan({ nodes: 10, rtt: ms(10) }) };
  const { history } = run(lan, load, 4000);
  const mean = history.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0) / history.length;
  // Four standard errors of the share that is forwarded.
  assert.ok(Math.abs(mean - 0.017) < 4 * 0.01 * Math.sqrt((0.7 * 0.3) / 4000), `${mean}`);
});

test("a write whose home crashes before it answers is forwarded to the next one and stays one write", () => {
  // Node 0 has taken the write in and asked the other homes when it crashes.
  const load = workload.deterministic(10, { clients: "node 4", keys: 1, timeout: 1 });
  const faults = [fault.crash({ node: 0, at: 1.0015 })];
  const { history, messages, own } = run({ faults, patience: 0.05 }, load, 30);
  assert.ok(history.every(({ outcome }) => outcome === "ok"));
  assert.equal(messages.byKind.forward, 31);
  assert.equal(own.lostUpdates, 0);
});

test("nobody is asked for clients that have given up: an outage costs messages by its length, not by its square", () => {
  const sentIn = (lasts: number, operations: number): number => {
    const faults = [1, 2].map((node) => fault.crash({ node, at: 0.5, lasts }));
    const load = workload.poisson(200, { clients: "node 0", keys: 1, timeout: 0.3 });
    return run({ sloppy: false, faults }, load, operations).messages.sent;
  };
  const [short, long] = [sentIn(2, 400), sentIn(8, 1600)];
  assert.ok(long < 6 * short, `${long} after ${short}`);
});

/** Ten keys, written and read on both sides of a partition of 5 s and for 3 s after it. */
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
      patience: 0.05,
      ...given,
    },
    workload.poisson(100, { reads: 0.5, keys: 10, clients: ["node 0", "node 4"], timeout: 0.5 }),
    900,
  );

test("who stands in keeps both sides served; a strict quorum does not; hints are delivered when it is over", () => {
  const [sloppy, strict] = [parted({}), parted({ sloppy: false })];
  const answered = ({ history }: typeof sloppy): number =>
    history.filter(({ outcome }) => outcome === "ok").length / history.length;
  assert.equal(answered(sloppy), 1);
  assert.ok(answered(strict) < 0.9, `${answered(strict)}`);
  assert.ok(sloppy.messages.byKind.handedOff > 0);
  assert.ok(Number(sloppy.outcome.divergentKeys) <= 1);
  const [longest] = sloppy.history.map(({ invoked, completed }) => completed - invoked).sort((a, b) => b - a);
  // Silence is noticed after the patience, looked at as often: of the first home, then of the second.
  assert.ok(longest > 0.05 && longest < 0.21, `${longest}`);
});

test("siblings keep every write until it has been seen; the last writer loses one in three", () => {
  const load = workload.poisson(100, { reads: 0.5, keys: 10, clients: ["node 0", "node 4"] });
  const [kept, last] = [run({}, load, 8000), run({ conflicts: "last writer wins" }, load, 8000)];
  assert.equal(kept.own.lostUpdates, 0);
  assert.ok(kept.own.siblingsPerRead > 1.3, `${kept.own.siblingsPerRead}`);
  assert.ok(last.own.siblingsPerRead <= 1);
  // The next write comes from the other place half the time, and in two of three such cases nobody has read there since.
  assert.ok(Math.abs(last.own.lostUpdates - 1 / 3) < 0.03, `${last.own.lostUpdates}`);
});

test("a version replaces those that its writer had seen, and stands beside the others", () => {
  const version = (origin: number, number: number): Version => ({ origin, number, value: number, bytes: 8 });
  const [a, b, c] = [version(1, 10), version(2, 11), version(3, 12)];
  const cell = (versions: Version[], seen: number[], lastWins = false): Siblings =>
    siblings(0, versions, { seen, lastWins });
  const of = (one: Siblings, other: Siblings) => (joined(one, other) as Siblings).versions;
  const [first, second] = [cell([a], [1, 10]), cell([b], [2, 11])];
  assert.deepEqual(of(first, second), [a, b]);
  assert.deepEqual(of(second, first), [a, b]);
  const after = cell([c], [1, 10, 3, 12]);
  assert.deepEqual(of(after, first), [c]);
  assert.deepEqual(of(after, joined(first, second) as Siblings), [b, c]);
  assert.equal(joined(first, after), after);
  assert.deepEqual(of(cell([a], [1, 10], true), cell([b], [2, 11], true)), [b]);
});

/** As in runs, where they are drawn: never whole numbers. */
const ORIGINS = [0.25, 0.5, 0.75];

test("cells of random writers join to what no writer had seen, in order, whichever comes first", () => {
  const random = new RandomStream(1, 2, 3, 4);
  const join = (given: readonly (Siblings | undefined)[]) =>
    given.reduce((one, other) => (other === undefined ? one : (joined(other, one) as Siblings)), undefined);
  for (let round = 0; round < 200; round++) {
    const [all, replaced] = [[] as Version[], new Set<Version>()];
    const [cells, own] = [[] as Siblings[], new Map<number, Siblings>()];
    for (let number = 1; number <= 12; number++) {
      // A writer knows its own last cell and any other, and replaces the oldest versions of an origin that it read.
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

test("writes that arrive faster than they are answered end the run with the cause", () => {
  const load = workload.poisson(30_000, { payload: 1024 });
  const network = networks.lan({ nodes: 3, rtt: ms(0.5), bandwidth: "1 Gbit/s" });
  assert.throws(() => run({ network }, load, 6000), {
    name: "LimitError",
    message:
      /^dynamo-store: siblings of a key must be <= 2000, got more at 0\.\d+ s: writes arrive faster than they are answered/,
  });
});

test("a replica that crashes is not asked in vain for what it had told of", () => {
  // In this walk it loses a version that had not reached its disk between the two messages of a comparison.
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

test("sizes that cannot be are refused", () => {
  const load = workload.deterministic(10);
  const refused = (given: Given, message: string): void =>
    assert.throws(() => run(given, load, 10), { name: "DomainError", message });
  refused({ replicas: 6 }, "dynamo-store: replicas must be <= nodes 5, got 6");
  refused({ read: 4 }, "dynamo-store: read must be <= replicas 3, got 4");
});
