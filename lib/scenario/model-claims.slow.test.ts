/** Tests each feature that a default model claims to cover. `npm run campaign` tests all models. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../cases.fixture.ts";
import { deterministic } from "../core/distributions.ts";
import type { Feature } from "../core/spec/features.ts";
import { shippedModel } from "../measure/comparison/protocol-formulas.ts";
import { modelIndex } from "../models/index.ts";
import { mysticetiLatency, narwhalLatency } from "../models/ledger/dag-latency.ts";
import { SUBJECTS, testMetricClaim } from "./metric-claims.fixture.ts";
import { type Outcome, SYSTEMS, taking, testClaim } from "./model-claims.fixture.ts";

test("every default model that claims a feature is listed", () => {
  const claiming = [...modelIndex.values()].filter(({ reads, covers }) => reads && covers?.length);
  assert.deepEqual(
    new Set(claiming.map(({ id }) => id)),
    new Set([...Object.keys(SYSTEMS), ...Object.keys(SUBJECTS)]),
  );
});

function testModel(id: string, check: (id: string, feature: Feature) => Outcome | Promise<Outcome>): void {
  test(`${id} agrees with the simulation where a feature that it covers matters`, async () => {
    const misses: string[] = [];
    for (const feature of shippedModel(id).covers ?? []) {
      const { holds, text } = await check(id, feature);
      if (!holds) misses.push(text);
    }
    assert.deepEqual(misses, []);
  });
}

for (const id of few(Object.keys(SYSTEMS), 3)) testModel(id, testClaim);
for (const id of few(Object.keys(SUBJECTS))) testModel(id, testMetricClaim);

/** The systems of `SYSTEMS` that have one proposer there, with their default clients at every node. */
const MENCIUS = { menciusCommitLatency: "mencius", menciusWanCommit: "mencius hardware=ideal" };

for (const [id, system] of few(Object.entries(MENCIUS)))
  test(`${id} agrees with the simulation for clients at every node`, () => {
    const outcomes = (shippedModel(id).covers ?? []).map((feature) => testClaim(id, feature, { system }));
    assert.deepEqual(
      outcomes.filter(({ holds }) => !holds),
      [],
    );
  });

test("with values of 4 KiB on average, a model of their spread is right or does not apply", () => {
  const points = (t: number) => ({
    "payload spread": { payload: "exponential(mean=4KiB)", bandwidth: taking(4096, t / 2) },
  });
  const ids = Object.keys(SYSTEMS).filter((id) => shippedModel(id).covers?.includes("payload spread"));
  const outcomes = few(ids, 3).map((id) => testClaim(id, "payload spread", { points }));
  assert.deepEqual(
    outcomes.filter(({ holds, isDeclined }) => !holds && !isDeclined),
    [],
  );
});

const FURTHER_POINTS: readonly (readonly [id: string, feature: Feature, settings: string])[] = [
  ["crdtLatency", "reads", "readShare=0.9 payload=4KiB bandwidth=50Mbit/s"],
  ["sentinelLatency", "reads", "readShare=0.2 payload=4KiB bandwidth=100Mbit/s rate=300"],
  ["craqCommitLatency", "reads", "readShare=0.3 keys=1000 payload=8KiB bandwidth=50Mbit/s"],
  ["multiRaftLatency", "reads", "readShare=0.8 payload=8KiB bandwidth=50Mbit/s"],
  ["logCommitLatency", "ingress bandwidth", "ingress=20Mbit/s egress=60Mbit/s payload=4KiB rate=20"],
  ["logCommitLatency", "ingress bandwidth", "ingress=10Mbit/s egress=15Mbit/s payload=2KiB rate=10"],
  ["logCommitLatency", "cpu", "brokers=5 replicas=5 cpuReceive=100us cpuSend=400us rate=20"],
  [
    "batchedCommitLatency",
    "non-Poisson arrivals",
    "arrivals=deterministic batchDelay=2ms bandwidth=40Mbit/s rate=1700",
  ],
  [
    "batchedCommitLatency",
    "non-Poisson arrivals",
    "arrivals=deterministic batchDelay=5ms bandwidth=20Mbit/s rate=500",
  ],
  ["leaderCommitLatency", "cores", "nodes=7 rate=545 cores=4 cpuReceive=275us"],
  ["leaderCommitLatency", "cores", "nodes=9 rate=2000 cores=8 cpuReceive=275us"],
  ["batchedCommitLatency", "limited pipeline", "batchMax=4 batchDelay=2ms rate=500 pipeline=1 rtt=5ms"],
  ["commitWait", "egress bandwidth", "nodes=5 bandwidth=2Mbit/s pollInterval=1s rate=7.6"],
];

for (const [id, feature, settings] of FURTHER_POINTS)
  test(`${id} agrees with the simulation at ${settings}`, () => {
    const { holds, text } = testClaim(id, feature, { own: settings });
    assert.ok(holds, text);
  });

test("the models of DAG protocols are unstable if the disks cannot store all requests", () => {
  const oneWay = Array(4).fill(Array(4).fill(0.001));
  const clients = [0, 1, 2, 3].map((replica) => ({ replica, share: 0.25, roundTrip: null }));
  const given = {
    oneWay,
    clients,
    payload: 1000,
    storage: { fsync: deterministic(1e-4).spec, bandwidth: 8e6 },
  };
  for (const model of [mysticetiLatency, narwhalLatency])
    assert.deepEqual(
      [900, 1100].map((arrivalRate) => model.evaluate({ ...given, arrivalRate }).stable),
      [true, false],
    );
});
