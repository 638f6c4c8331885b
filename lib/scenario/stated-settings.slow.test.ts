/** Checks the default models with the settings that people bring, against closed forms and the simulation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../cases.fixture.ts";
import { predict } from "../measure/comparison/comparison.ts";
import { typedName } from "../measure/comparison/ignored-settings.ts";
import { referenceText } from "../measure/metrics/metrics.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { study } from "../study/study.ts";
import { screenNotes } from "../views/tables/screen-notes.ts";
import { defaultModels, whyNoModel } from "./default-models.ts";
import { scenario } from "./scenario.ts";
import { readSystem } from "./systems.ts";

function caseOf(text: string) {
  const [name, ...settings] = text.split(/ (?=\w+=)(?<!: )/);
  return { ...readSystem("test", name, settings, []), point: {} };
}

function predicted(text: string, metric: string): number | undefined {
  const one = caseOf(text);
  for (const spec of defaultModels([one], [metric])) {
    const entry = spec.map.find(({ reference }) => referenceText(reference) === metric);
    if (entry) return predict(spec, one).outputs?.[entry.output] ?? Number.POSITIVE_INFINITY;
  }
  return undefined;
}

const near = (got: number | undefined, want: number, relative: number): void =>
  assert.ok(Math.abs(Number(got) / want - 1) <= relative, `${got}, not ${want}`);

const POOL = "balancer serviceTime=10ms";
const IDEAL = `${POOL} hardware=ideal rtt=0ms`;
const SLOW_FOLLOWER = "raft machine=node 2: cpuReceive=200us";

const BY_HAND: readonly (readonly [system: string, metric: string, value: number])[] = [
  // The slowest of three exponential times takes 1 + 1/2 + 1/3 means.
  [`${IDEAL} servers=3 fanOut=3 policy=random rate=0.001/s`, "commitLatency", 0.11 / 6],
  // With means of 10 and 20 ms, it takes their sum minus the mean of the fastest.
  [
    `${IDEAL} servers=2 fanOut=2 policy=random fastServers=1 fastSpeed=0.5 rate=0.001/s`,
    "commitLatency",
    0.03 - 1 / 150,
  ],
  [`${IDEAL} servers=4 fanOut=2 policy=random rate=1/s`, "capacity", 200],
  // In M/M/4 at half load, 4/23 of the requests wait, for half a service time.
  [`${IDEAL} servers=4 serverLimit=1 policy=round-robin rate=200/s`, "commitLatency", 0.01 * (1 + 2 / 23)],
  [`${IDEAL} servers=4 serverLimit=1000 policy=random rate=200/s`, "commitLatency", 0.02],
  [`${POOL} hardware=ideal rtt=10ms servers=4 workers=8 serverLimit=2 rate=1/s`, "capacity", 400],
  [
    `${IDEAL} servers=2 policy=random fastServers=1 fastSpeed=2 rate=100/s`,
    "commitLatency",
    (1 / 150 + 1 / 50) / 2,
  ],
  [`${IDEAL} servers=2 policy=random weights=[3,1] rate=100/s`, "commitLatency", 0.75 / 25 + 0.25 / 75],
  [`${IDEAL} servers=3 backups=1 policy=random rate=100/s`, "commitLatency", 0.02],
  [`${IDEAL} servers=2 policy=random rate=100/s`, "clientLatency.p90", Math.log(10) / 50],
  ["station serviceTime=10ms rate=50/s", "clientLatency.p99", Math.log(100) / 50],
  ["station serviceTime=10ms rate=50/s", "commitLatency.p50", Math.log(2) / 50],
  ["station serviceTime=10ms serviceScv=0 rate=20/s", "commitLatency.p50", 0.01],
  ["raft fsync=5ms users=4", "throughput", 4 / 0.01],
  ["zab fsync=5ms users=64", "throughput", 64 / 0.01],
  ["raft fsync=5ms rtt=6ms users=16", "throughput", 16 / 0.015],
  ["raft fsync=5ms users=1", "throughput", 1 / 0.00554],
  [SLOW_FOLLOWER, "capacity", 1 / 205e-6],
];

for (const [text, metric, value] of BY_HAND)
  test(`the default model gives the ${metric} of ${text}`, () => near(predicted(text, metric), value, 0.003));

const SIMULATED: readonly (readonly [system: string, operations: number])[] = [
  ["haproxy servers=4 maxconn=1 serviceTime=10ms rate=200/s", 20_000],
  [`${POOL} servers=20 rate=2/s policy=random fanOut=20`, 2000],
  ["chain fsync=5ms users=16", 1000],
  [`${POOL} servers=10 rate=60/s policy=random fanOut=10`, 15_000],
  [`${POOL} servers=20 rate=240/s fanOut=5`, 15_000],
  [`${POOL} servers=10 rate=120/s fanOut=5 policy=least-connections`, 15_000],
  [`${POOL} servers=10 rate=200/s fanOut=3 policy=round-robin`, 15_000],
  [`${POOL} servers=10 rate=30/s fanOut=5 policy=random fastServers=1 fastSpeed=0.3`, 15_000],
  ["haproxy servers=4 maxconn=2 serviceTime=10ms rate=300/s", 40_000],
  [`${POOL} servers=4 serverLimit=3 workers=2 policy=random rate=600/s`, 40_000],
  [`${POOL} servers=4 fastServers=2 fastSpeed=3 policy=weighted-round-robin rate=500/s`, 40_000],
  [`${POOL} servers=3 weights=[3,1,1] policy=round-robin rate=110/s`, 40_000],
  [`${POOL} servers=4 serviceScv=0 policy=round-robin rate=280/s`, 40_000],
  ["raft fsync=5ms users=16 testbed=lan", 2000],
  ["postgres fsync=5ms users=16", 2000],
  ["etcd fsync=5ms users=16", 2000],
  [`${SLOW_FOLLOWER} rate=2000/s`, 2000],
];

for (const [text, operations] of few(SIMULATED, 3))
  test(`the default model of ${text} agrees with the simulation within 10%`, () => {
    const { protocol, system, workload } = caseOf(text);
    let mean = 0;
    simulateRun(protocol, system, workload, {
      seed: 2,
      warmUp: 1000,
      operations,
      history: "off",
      completion(_commit, client) {
        mean += client / operations;
      },
    });
    near(predicted(text, "clientLatency"), mean, 0.1);
  });

test("a follower that cannot keep up makes the model unstable", () => {
  assert.equal(predicted(`${SLOW_FOLLOWER} rate=5000/s`, "commitLatency"), Number.POSITIVE_INFINITY);
});

const WITHOUT_MODEL: readonly (readonly [system: string, metric: string, reason: RegExp])[] = [
  ["sentinel syncWrites=true rate=10/s machine=server: fsync=5ms", "commitLatency", /unequal machines/],
  ["raft machine=node 0: cpuReceive=2ms rate=10/s", "commitLatency", /unequal machines/],
  ["zab machine=node 2: cpuReceive=200us", "capacity", /unequal machines/],
  [`${POOL} servers=4 fastServers=1 fastSpeed=0.5 policy=peak-ewma`, "commitLatency", /unequal speed/],
  [`${POOL} servers=4 fanOut=2 serverLimit=1 rate=50/s`, "commitLatency", /limit on connections/],
  ["raft fsync=2ms batchMax=64 batchDelay=2ms users=256", "throughput", /fill several batches/],
  ["kafka users=64", "throughput", /fill a batch/],
  ["kafka readShare=0.5", "commitLatency", /these reads/],
  ["station serviceTime=10ms servers=4 serviceScv=4 rate=280/s", "commitLatency.p99", /serviceScv/],
  [
    `${POOL} servers=4 policy=random serviceScv=4 rate=200/s`,
    "commitLatency.p99",
    /only the mean of the queueing delay/,
  ],
];

for (const [text, metric, reason] of WITHOUT_MODEL)
  test(`no default model predicts the ${metric} of ${text}`, () => {
    assert.equal(predicted(text, metric), undefined);
    assert.match(whyNoModel(caseOf(text), metric), reason);
  });

test("an omission has the name that the user typed", () => {
  assert.equal(typedName(caseOf("haproxy servers=4 maxconn=1").system, "serverLimit"), "maxconn");
});

const QUICK = { seed: 1, workers: 1, progress: false, operations: 200, runs: 2 } as const;

test("the screen says why a built-in model does not apply", async () => {
  const result = await study(
    scenario("balancer", { servers: 4, fastServers: 1, fastSpeed: 2, rate: 100, policy: "peak-ewma" }),
  ).run(QUICK);
  const { notes = [] } = result.facts;
  const { shown } = screenNotes(
    result,
    [],
    notes.map(({ text }) => text),
    false,
  );
  assert.match(shown.join(), /No model of .* unequal speed/);
});

test("a user's formula is not said to ignore what it may hold in a constant", async () => {
  const result = await study(scenario("raft", { rate: 100 }))
    .sweep({ nodes: [3, 5] })
    .compareWith("commitLatency = rtt + 40 us")
    .run(QUICK);
  assert.match(JSON.stringify(result.plot()), /does not read the settings for/);
});
