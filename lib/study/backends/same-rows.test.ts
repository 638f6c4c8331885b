/**
 * Guards seeded results: no change to Protolab may alter the rows that a seed gives for these protocols.
 *
 * If a bug fix changes a protocol's results on purpose, update its hashes and explain why in the commit.
 */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { few } from "../../cases.fixture.ts";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms, us } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import type { StudyRow } from "../../results/row.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../study.ts";

/** Hashes of the rows for seeds 1 and 2, for protocols whose results users may have saved. */
const ROWS: Readonly<Record<string, readonly [string, string]>> = {
  raft: ["d90f77f4df2620fc", "7c1cd457b0625a9e"],
  "multi-paxos": ["b96fb004acad495f", "5790a88fcdc01700"],
  "flexible-paxos": ["b96fb004acad495f", "5790a88fcdc01700"],
  "fast-paxos": ["9b502dc7eb5fe7e5", "5d40e4807e5a3c75"],
  epaxos: ["924dbd3e282a94bc", "da0b9dc628a9cb0c"],
  zab: ["354e87f127f0f068", "63247abe17e27a62"],
  mencius: ["62cde1b7ef2c8b89", "ebc8f0df09cc1bbd"],
  "pig-paxos": ["43b9c420ade29b5b", "d571c50620a8249a"],
  station: ["187994225f5b55d4", "bf50b1cef5f14308"],
  balancer: ["89e99b535ad93661", "fa109a4f80b51add"],
  "quorum-store": ["ba920aaaed6369b1", "e49a552b7b8d8ecd"],
  "sharded-store": ["7dc6bd57e0026ab9", "9e4290ba62459aa2"],
  "two-phase-commit": ["0b53cb410bea116f", "d90d096d67e86fc5"],
  gossip: ["8c4a3b5244b3f0a3", "674eb7a8a6bbfdcd"],
};

/** Rounds to 12 digits, because the last digits of powers and logarithms depend on the version of Node. */
const rounded = (_key: string, value: unknown): unknown =>
  typeof value === "number" && Number.isFinite(value) ? Number(value.toPrecision(12)) : value;

/** Only these numbers are hashed, so that a new setting, metric, or field does not change a hash. */
const numbersOf = ({ measures, replications, ended, attribution }: StudyRow): unknown => [
  ...METRICS.map((name) => [
    measures[name]?.mean,
    measures[name]?.halfWidth,
    measures[name]?.quantiles["p90"]?.mean,
  ]),
  [replications, ended.ok, ended.failed, ended.unknown],
  Object.values(attribution?.parts ?? {}).flatMap(({ mean }) => (mean === 0 ? [] : [mean])),
];

const METRICS = [
  "commitLatency",
  "clientLatency",
  "throughput",
  "messagesPerOperation",
  "cpuUtilisationMax",
  "diskUtilisationMax",
];

async function rowsOf(protocol: AnyProtocol, seed: number): Promise<string> {
  const system = buildSystem(protocol, {
    network: networks.lan({ nodes: 5, rtt: ms(1), jitter: 0.1 }),
    cpu: cpu({ receive: us(10), send: us(5) }),
    disk: protocol.recordBytes === undefined ? null : disk.fsync(ms(1)),
  });
  const load = workload.poisson(300, { reads: 0.3, keys: 5 });
  const { rows } = await study({ system, workload: load }).run({
    seed,
    operations: 200,
    precision: 0.5,
    attribution: true,
    workers: 1,
    progress: false,
  });
  const text = canonicalJson(JSON.parse(JSON.stringify(rows.map(numbersOf), rounded)));
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

slow("the same seeds give every protocol the same rows as before", async () => {
  for (const seed of few([1, 2])) {
    const now: Record<string, string> = {};
    for (const name of Object.keys(ROWS)) now[name] = await rowsOf(protocolNamed(name), seed);
    const before = Object.entries(ROWS).map(([name, hashes]) => [name, hashes[seed - 1]]);
    assert.deepEqual(now, Object.fromEntries(before), `seed ${seed}`);
  }
});
