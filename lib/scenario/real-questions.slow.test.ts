/** Compares default models with one simulated run, at settings that people ask about. The tolerance is the default. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../cases.fixture.ts";
import { DEFAULT_TOLERANCE } from "../measure/comparison/comparison.ts";
import { study } from "../study/study.ts";
import { settingsIn } from "./model-claims.fixture.ts";
import { scenario } from "./scenario.ts";

const QUESTIONS: readonly string[] = [
  "etcd fsync=2ms rtt=1ms readShare=0.5 rate=500/s measure=clientLatency",
  "vllm rate=5/s prompt=2000 measure=firstToken",
  "haproxy servers=3 fastServers=2 fastSpeed=3 serviceTime=30ms workers=4 rate=300/s balance=leastconn measure=clientLatency",
  "raft fsync=2ms batchMax=64 batchDelay=2ms users=32 measure=throughput",
  "etcd fsync=2ms rtt=20ms jitter=0.2 rate=500/s nodes=5 measure=clientLatency.p99",
  "etcd fsync=600us rtt=300us payload=256B users=4 measure=throughput",
  "zookeeper users=32 fsync=1ms readShare=0.9 clients=leader measure=throughput",
  "zookeeper users=32 fsync=1ms readShare=0.9 measure=throughput",
  "zookeeper users=128 fsync=1ms readShare=0.9 measure=throughput",
  "postgres synchronous_standby_names=s1 fsync=1ms rtt=2ms readShare=0.7 users=16 measure=throughput",
  "kafka brokers=3 replication.factor=3 rate=500/s rtt=20ms measure=clientLatency.p99",
  "balancer servers=100 serviceTime=10ms rate=100/s policy=random fanOut=20 measure=clientLatency",
  "balancer servers=16 serviceTime=10ms rate=500/s policy=random hedgeDelay=10ms measure=clientLatency.p99",
  "vllm rate=3/s prompt=4000 answer=100 max-num-batched-tokens=1024 measure=firstToken",
  "vllm rate=5/s tp=2 measure=betweenTokens",
  "epaxos testbed=regions nodes=5 rate=50/s conflictRate=0.3 measure=clientLatency",
  "two-phase-commit nodes=8 clients=leader fsync=2ms keys=1000 rate=100/s participants=4 measure=clientLatency",
  "two-phase-commit nodes=8 fsync=2ms keys=1000 rate=100/s participants=4 measure=clientLatency",
  "nats payload=128B rtt=0.2ms users=128 cores=2 measure=throughput",
  "quorum-store jitter=0.3 rate=2000/s fsync=1ms measure=clientLatency.p95",
  "postgres nodes=1 fsync=2ms users=50 measure=throughput",
  "etcd nodes=1 fsync=1ms diskBandwidth=125MB/s payload=256KiB rate=200/s measure=clientLatency",
];

for (const question of few(QUESTIONS, 4))
  test(`the default model is within the tolerance for ${question}`, async () => {
    const settings = settingsIn(question);
    const [system] = question.split(" ");
    // The requests of an LLM server last long, so it settles slowly.
    const operations = system === "vllm" ? 15_000 : 3000;
    const { rows } = await study(scenario(system, settings as never)).run({
      seed: 1,
      workers: 1,
      runs: 2,
      operations,
      warmUp: { rule: "fixed", operations: operations / 4 },
    });
    const [error] = rows[0].comparisons.flatMap((one) =>
      one.measure === settings.measure && one.error !== null ? [one.error] : [],
    );
    assert.ok(Math.abs(error) <= DEFAULT_TOLERANCE, `off by ${error}`);
  });

test("sweeping a real setting that is not simulated gives the reason", async () => {
  const swept = study(scenario("redis-sentinel", { users: 4 })).sweep({ pipeline: [1, 16] });
  await assert.rejects(swept.run({ seed: 1 }), /must have an effect, .* leaves out pipelining/);
  assert.throws(
    () => scenario("kafka", { "num.io.threads": 8 } as never),
    /no other setting of kafka is simulated/,
  );
});

test("writes to a few rows of PostgreSQL are warned of its locks", async () => {
  const isWarned = async (settings: object): Promise<boolean> => {
    const described = scenario("postgres", { users: 4, ...settings });
    const { warnings } = await study(described).run({
      seed: 1,
      workers: 1,
      runs: 5,
      operations: 100,
      warmUp: 20,
    });
    return warnings.some(({ message }) => message.includes("row locks"));
  };
  assert.deepEqual(
    [await isWarned({ keys: 1 }), await isWarned({ keys: 1e5 }), await isWarned({})],
    [true, false, false],
  );
});
