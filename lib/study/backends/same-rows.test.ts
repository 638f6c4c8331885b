/**
 * The same seed gives the same rows as before, for every protocol: what no change of the house may change.
 *
 * Where a corrected fault changes a protocol's numbers on purpose, its new line replaces the old, and the commit says why.
 */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { few } from "../../cases.fixture.ts";
import { cpu, disk } from "../../core/machines.ts";
import { networks } from "../../core/networks.ts";
import { canonicalJson } from "../../core/system.ts";
import { ms, us } from "../../core/units.ts";
import { workload } from "../../core/workloads.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { study } from "../study.ts";

/** Hashes of the rows of seeds 1 and 2, of protocols whose numbers somebody may have kept. */
const ROWS: Readonly<Record<string, readonly [string, string]>> = {
  raft: ["797d794fa787ba1c", "7af988ee4d8c649e"],
  "multi-paxos": ["5b32afb68c17f319", "531890cf91e7b9f0"],
  "flexible-paxos": ["21e52c99362c81ee", "a8bcda510f282478"],
  "fast-paxos": ["1a72529364cc9da8", "9107f469333ac6cc"],
  paxos: ["510aa3a3319db895", "76aa3dc1ed2837ac"],
  epaxos: ["25e696bb4b30f601", "a0502813ab91e6e1"],
  zab: ["4cd06e694758d903", "366a4627edbd870f"],
  mencius: ["d7228a3c4fb9e9fa", "d3599758e37aa8de"],
  "pig-paxos": ["64ce3a96e0919ab1", "5f58530b929c48b0"],
  station: ["9a1c7894c4b0dcfc", "1ee016318b0c3c6f"],
  balancer: ["4359871f7f07fbee", "56b2cbacf8e64cf9"],
  "quorum-store": ["6d523e8abb361140", "43b27cb4c6aabee6"],
  "sharded-store": ["153efcac02efd878", "e6133e464a753c68"],
  "two-phase-commit": ["f852d32caf354eb3", "f5cfb87930c367fb"],
  gossip: ["7be7ed55e2b9ba80", "5b103475ab71498f"],
};

/** Fields that rows have got since the hashes were taken. */
const NEWER = [
  "requests",
  "answers",
  "refused",
  "unanswered",
  "unansweredShare",
  "failedShare",
  // The balancer's autoscaler.
  "machineTime",
  "serversInUse",
  "timeAboveTarget",
  "scalingReversals",
  "autoscaler",
  "scaleTolerance",
  "scaleWindow",
  "metricAge",
  // Killed servers, and Zab's wait before an election ends.
  "abort",
  "reconnects",
  "redispatch",
  "electionWait",
  // The diagnosis.
  "warnings",
  "bottleneck",
  "unfinished",
];

/** To 12 digits: the last ones of powers and logarithms belong to the version of Node. */
function rounded(key: string, value: unknown): unknown {
  if (NEWER.includes(key)) return undefined;
  return typeof value === "number" && Number.isFinite(value) ? Number(value.toPrecision(12)) : value;
}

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
  const text = canonicalJson(JSON.parse(JSON.stringify(rows, rounded)));
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

test("the same seeds give every protocol the same rows as before", async () => {
  for (const seed of few([1, 2])) {
    const now: Record<string, string> = {};
    for (const name of Object.keys(ROWS)) now[name] = await rowsOf(protocolNamed(name), seed);
    const before = Object.entries(ROWS).map(([name, hashes]) => [name, hashes[seed - 1]]);
    assert.deepEqual(now, Object.fromEntries(before), `seed ${seed}`);
  }
});
