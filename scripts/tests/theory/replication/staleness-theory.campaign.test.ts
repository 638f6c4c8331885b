/**
 * Checks the staleness monitor against a brute-force count over the history, the analytical model, and Monte
 * Carlo sampling.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../../../lib/cases.fixture.ts";
import { StalenessMonitor } from "../../../../lib/checkers/staleness-monitor.ts";
import { exponential } from "../../../../lib/core/distributions.ts";
import { RandomStream } from "../../../../lib/core/random/random.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { models } from "../../../../lib/models/index.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { buildSystem } from "../../../../lib/protocols/system.ts";
import type { HistoryRow } from "../../../../lib/simulation/timed/history.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";

type Given = Readonly<Record<string, unknown>>;

/** Simulates a run and returns its history and the staleness monitor's counts. */
function judged(name: string, given: Given, load: ReturnType<typeof workload.poisson>, operations: number) {
  const monitor = new StalenessMonitor();
  const protocol = protocolNamed(name);
  const { history } = simulateRun(protocol, buildSystem(protocol, given as never), load, {
    seed: 77,
    operations,
    history: "keep",
    sink: (chunk) => monitor.add(chunk),
  });
  return { history, counted: monitor.result() };
}

/**
 * Counts stale reads by brute force, comparing each read with every write of its key that completed before it
 * began. `placed` gives a write's position in the store's version order.
 */
function byDefinition(history: readonly HistoryRow[], placed: (write: HistoryRow) => number) {
  const writes = new Map(history.filter(({ kind }) => kind === "write").map((row) => [row.id, row]));
  const counts = { reads: 0, staleReads: 0, versionsMissed: 0, secondsStale: 0 };
  for (const read of history) {
    if (read.kind === "write" || read.outcome !== "ok") continue;
    counts.reads++;
    const source = writes.get(read.value);
    const returned = source === undefined ? Number.NEGATIVE_INFINITY : placed(source);
    const missed = [...writes.values()].filter(
      (write) => write.key === read.key && write.completed < read.invoked && placed(write) > returned,
    );
    if (missed.length === 0) continue;
    counts.staleReads++;
    counts.versionsMissed += missed.length;
    counts.secondsStale += read.invoked - Math.min(...missed.map(({ completed }) => completed));
  }
  return counts;
}

const jittery = (nodes: number) =>
  networks.lan({ nodes, oneWay: exponential(ms(10)), order: "datagram" } as never);
const byClock = ({ invoked }: HistoryRow): number => invoked;
const beside = (...nodes: readonly number[]) => nodes.map((node) => `node ${node}`);

/**
 * The stores under test, each with its version order. Most order writes by the coordinator's clock, but a
 * primary orders them by arrival.
 */
const STORES: readonly (readonly [string, Given, readonly string[], (write: HistoryRow) => number])[] = [
  ["quorum-store", { network: jittery(4), replicas: 3, read: 1, write: 2 }, beside(3), byClock],
  ["quorum-store", { network: jittery(6), replicas: 5, read: 2, write: 1 }, beside(0, 5), byClock],
  [
    "dynamo-store",
    { network: jittery(5), read: 1, write: 1, rpcTimeout: 5, coordinator: "any" },
    beside(0, 4),
    byClock,
  ],
  [
    "dynamo-store",
    {
      network: jittery(5),
      read: 1,
      write: 2,
      rpcTimeout: 5,
      conflicts: "last writer wins",
      coordinator: "any",
    },
    beside(3),
    byClock,
  ],
  ["crdt", { network: jittery(3), gossip: 0.01 }, beside(0, 1, 2), byClock],
  [
    "primary-backup",
    { network: networks.lan({ nodes: 3, rtt: ms(20) }), reads: "nearest", mode: "asynchronous" },
    beside(0, 1),
    ({ invoked, client }) => invoked + (client === 0 ? 0 : 0.01),
  ],
];

for (const [name, given, clients, placed] of STORES)
  test(`${name}, clients at ${clients}: the monitor finds every stale read despite concurrent writes`, () => {
    const load = workload.poisson(600, { clients: clients as never, reads: 0.5, keys: 2 });
    const { history, counted } = judged(name, given, load, 3000);
    const expected = byDefinition(history, placed);
    assert.ok(expected.staleReads > 10, `${expected.staleReads} stale reads`);
    assert.deepEqual({ ...counted, secondsStale: 0 }, { ...expected, secondsStale: 0 });
    assert.ok(Math.abs(counted.secondsStale / expected.secondsStale - 1) < 1e-9);
  });

/**
 * Estimates by Monte Carlo the fraction of reads that miss a completed write. Message delays are independent
 * and exponential with a mean of 10 ms.
 */
function drawnShare(n: number, r: number, w: number, writeRate: number, reads: number): number {
  const random = new RandomStream(1, 2, 3, 4);
  const exponentially = (mean: number): number => -mean * Math.log(1 - random.uniform());
  const way = (): number => exponentially(0.01);
  const replicas = Array.from({ length: n }, (_, i) => i);
  const writes: { readonly reached: readonly number[]; readonly ended: number }[] = [];
  const begun: number[] = [];
  for (let time = 0; time < reads / READ_RATE + 1; time += exponentially(1 / writeRate)) {
    const reached = replicas.map(() => time + way());
    begun.push(time);
    writes.push({ reached, ended: reached.map((at) => at + way()).sort((a, b) => a - b)[w - 1] });
  }
  let stale = 0;
  let next = 0;
  for (let i = 1; i <= reads; i++) {
    const time = i / READ_RATE;
    const asked = replicas.map(() => time + way());
    const answered = asked.map((at) => at + way());
    const first = [...replicas].sort((a, b) => answered[a] - answered[b]).slice(0, r);
    const until = Math.max(...first.map((replica) => asked[replica]));
    while (begun[next] < time) next++;
    let newest = next;
    while (begun[newest] < until) newest++;
    // Scan back from the newest write until one was seen (a fresh read) or had completed unseen (a stale
    // read).
    for (let at = newest - 1; at >= 0; at--) {
      if (first.some((replica) => writes[at].reached[replica] <= asked[replica])) break;
      if (writes[at].ended >= time) continue;
      stale++;
      break;
    }
  }
  return stale / reads;
}
const READ_RATE = 100;

test("the model and the simulation match the Monte Carlo fraction of stale reads at several write rates", () => {
  for (const [n, r, w, writeRate] of few([
    [3, 1, 2, 200],
    [3, 1, 1, 800],
    [3, 2, 1, 100],
    [5, 2, 2, 200],
  ] as const)) {
    const given = { replicas: n, read: r, write: w, send: exponential(ms(10)), writeRate };
    const { staleShare } = models.quorumStaleness(given);
    const reads = 20_000;
    const lots = drawnShare(n, r, w, writeRate, reads);
    const error = Math.sqrt(staleShare / reads);
    assert.ok(
      Math.abs(staleShare - lots) < 4 * error,
      `N ${n}, R ${r}, W ${w}: ${staleShare}, drawn ${lots}`,
    );
  }
  const load = workload.poisson(400, { clients: "node 3", reads: 0.5, keys: 1 });
  const { counted } = judged(
    "quorum-store",
    { network: jittery(4), replicas: 3, read: 1, write: 2 },
    load,
    40_000,
  );
  const share = counted.staleReads / counted.reads;
  assert.ok(share > 0.012 && share < 0.018, `${share}`);
});
