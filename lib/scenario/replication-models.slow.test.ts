import assert from "node:assert/strict";
import { test } from "node:test";
import { predict } from "../measure/comparison/comparison.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { defaultModels, whyNoModel } from "./default-models.ts";
import { readSystem } from "./systems.ts";

function caseOf(text: string) {
  const [name, ...settings] = text.split(" ");
  return { ...readSystem("test", name, settings, []), point: {} };
}

const AGREEING: readonly (readonly [model: string, system: string])[] = [
  ["quorumStoreLatency", "quorum-store nodes=5 rtt=4ms payload=64KiB rate=50/s bandwidth=200Mbit/s"],
  ["quorumStoreLatency", "quorum-store nodes=5 rtt=4ms payload=64KiB rate=50/s bandwidth=1Gbit/s"],
  ["quorumStoreLatency", "quorum-store testbed=lan readShare=0.5 read=1 write=3"],
  ["dynamoLatency", "dynamo-store testbed=zones nodes=5"],
  ["dynamoLatency", "dynamo-store rtt=5ms payload=64KiB rate=80/s"],
  ["logCommitLatency", "log bandwidth=100Mbit/s rate=1600/s"],
  ["logCommitLatency", "kafka partitions=1 replicas=1 bandwidth=100Mbit/s rate=5000/s"],
  ["naturalBatchLatency", "etcd testbed=zones rtt=20ms place=A=3,B=2 clients=A leaderIn=B rate=100/s"],
  ["naturalBatchLatency", "rabbitmq nodes=5"],
  ["naturalBatchLatency", "rabbitmq nodes=7"],
  ["naturalBatchLatency", "nats rate=8000/s"],
  ["pbftCommitLatency", "pbft nodes=4"],
  ["pbftCommitLatency", "pbft nodes=7"],
  ["routedCommitLatency", "raft reads=lease readShare=0.5 rate=10000/s"],
  ["routedCommitLatency", "raft thrifty=true nodes=5 rate=10000/s"],
  ["routedCommitLatency", "multi-paxos testbed=zones batchAt=contact batchMax=100"],
  ["routedCommitLatency", "raft testbed=zones forwarding=true"],
  ["multiRaftLatency", "multi-raft testbed=zones nodes=5"],
  ["crdtLatency", "crdt rate=50000/s"],
  ["sentinelLatency", "redis-sentinel rate=30000/s"],
  ["primaryBackupLatency", "postgres rate=10000/s"],
  ["primaryBackupLatency", "primary-backup testbed=lan nodes=7 rate=1400/s"],
  ["menciusCommitLatency", "mencius testbed=regions nodes=5 rate=300/s"],
  ["hotstuffLatency", "hotstuff bandwidth=100Mbit/s"],
  ["tendermintLatency", "tendermint bandwidth=100Mbit/s rate=250/s"],
  ["narwhalLatency", "narwhal rate=500/s"],
  ["mysticetiLatency", "mysticeti nodes=7"],
];

for (const [model, text] of AGREEING)
  test(`${model} is the default for ${text}, and both latencies agree within 10%`, () => {
    const one = caseOf(text);
    const [spec] = defaultModels([one]);
    assert.equal(spec?.model.id, model);
    const operations = 5000;
    const means = { commitLatency: 0, clientLatency: 0 };
    simulateRun(one.protocol, one.system, one.workload, {
      seed: 68,
      warmUp: 1000,
      operations,
      history: "off",
      completion(commit, client) {
        means.commitLatency += commit / operations;
        means.clientLatency += client / operations;
      },
    });
    const { outputs } = predict(spec, one);
    for (const [metric, mean] of Object.entries(means))
      assert.ok(
        Math.abs(mean / Number(outputs?.[metric]) - 1) < 0.1,
        `${metric}: ${mean} against ${outputs?.[metric]}`,
      );
  });

test("outside its range, a model says why it does not apply", () => {
  for (const [text, reason] of [
    ["pbft rate=10000/s", /batches requests/],
    ["crdt testbed=lan", /gossip about 1000000 keys/],
    ["mysticeti testbed=regions", /longer than roundDelay/],
  ] as const) {
    assert.deepEqual(defaultModels([caseOf(text)]), []);
    assert.match(whyNoModel(caseOf(text), "commitLatency"), reason);
  }
});
