/** Tests the Kafka preset: its defaults, its configuration files, and the placement of replicas in zones. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { sampleFiles } from "../input/sample-files.fixture.ts";
import { assignReplicas } from "../protocols/applications/log/zones.ts";
import { givenOf } from "../protocols/given-settings.ts";
import { scenario } from "../scenario/scenario.ts";
import { readSystem } from "../scenario/systems.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { products } from "./system.ts";

const write = sampleFiles();
const MATRIX = `rttMatrix=${write("from,to,rtt_ms\na,b,1\na,c,50\nb,c,50\n")}`;
const ZONES = [MATRIX, "place=a=2,b=2,c=2", "within=0.2ms"];
const REPLICATED = [...ZONES, "replication.factor=3", "min.insync.replicas=2", "rate=20/s"];

const kafka = (...texts: string[]) => readSystem("simulate", "kafka", texts);

function run(texts: readonly string[], operations: number, faults: readonly string[] = []) {
  const { protocol, system, workload } = readSystem("simulate", "kafka", texts, faults);
  return simulateRun(protocol, system, workload, { seed: 1, operations, warmUp: 0, history: "keep" });
}
const latencies = ({ history }: ReturnType<typeof run>): number[] =>
  [...history].map(({ invoked, completed }) => completed - invoked).filter((time) => time > 0);

test("kafka has Kafka's defaults, in the library as on the command line", () => {
  const { settings, disk } = kafka("fsync=5 ms", "num.partitions=1", "replication.factor=1").system;
  const { replicas, linger, acks, consumerHeartbeat } = settings;
  assert.deepEqual([replicas, linger, acks, consumerHeartbeat, disk], [1, 0.005, "all", 3, null]);
  assert.deepEqual(products.kafka({ network: networks.lan({ nodes: 5, rtt: 0 }) }).settings, settings);
  assert.notEqual(kafka("fsync=5 ms", "flush.messages=1").system.disk, null);
});

test("the producer and the consumers get their own nodes after the brokers", () => {
  const { system, workload } = kafka("brokers=6", "consumers=2");
  assert.deepEqual([system.network.placement.length, workload.clients[0].at], [9, "node 6"]);
  assert.equal(kafka(MATRIX, "place=a=1,b=1,c=1").workload.clients[0].at, "node 2");
});

test("with one broker per zone, acks=all waits for the farthest zone", () => {
  assert.deepEqual(kafka(...REPLICATED).notes, ["placement: broker a=1,b=1,c=1; client a=1,b=1,c=1"]);
  assert.ok(Math.min(...latencies(run(REPLICATED, 20))) >= 0.05);
  assert.ok(Math.max(...latencies(run([...REPLICATED, "num.partitions=1", "acks=1"], 20))) < 0.007);
});

test("log keeps its brokers on the first nodes, and says where they are", () => {
  assert.deepEqual(readSystem("simulate", "log", ZONES).notes, ["placement: broker a=2,b=1; client b=1,c=2"]);
});

test("zones can leave out a site, and must hold the brokers", () => {
  assert.deepEqual(kafka(...ZONES, "zones=b,c", "brokers=4").system.network.placement, [1, 2, 1, 2, 0, 0]);
  assert.throws(() => kafka(...ZONES, "zones=c"), /brokers must be <= nodes in the zones 2, got 3/);
  assert.throws(() => kafka(...ZONES, "zones=d"), /unknown site "d"/);
});

test("every partition has a replica in every zone, even if the zones differ in size", () => {
  for (const brokers of [3, 4, 5, 7]) {
    const settings = { ...kafka().system.settings, brokers, replicas: 3, partitions: 14 };
    for (const [partition, nodes] of assignReplicas(settings as never, (node) => node % 3).entries()) {
      assert.equal(nodes[0], partition % brokers);
      assert.equal(new Set(nodes.map((node) => node % 3)).size, 3, `${brokers} brokers: ${nodes}`);
    }
  }
});

test("after a zone is lost, writes pause for the session timeout and no record is lost", () => {
  const texts = [...REPLICATED, "num.partitions=3", "timeout=120 s"];
  const result = run(texts, 400, ["crash site=c role=broker at=2s"]);
  const longest = Math.max(...latencies(result));
  // The last heartbeat is up to 2 s old, and the controller checks the 9 s sessions every 1.125 s.
  assert.ok(longest > 6.5 && longest < 10.3, `${longest} s`);
  assert.equal(result.own.lostRecords, 0);
  const crashed = readSystem("simulate", "kafka", texts, ["crash site=c at=2s"]).system.faults;
  assert.deepEqual(
    crashed?.map((fault) => "node" in fault && fault.node),
    [2, 5],
  );
  assert.throws(() => readSystem("simulate", "kafka", texts, ["crash site=d at=2s"]), /unknown site "d"/);
});

slow("one request carries a batch of every partition on a broker", () => {
  const meanMs = (...texts: string[]): number => {
    const load = ["brokers=3", "acks=1", "rate=5000/s", "payload=100B", ...texts];
    const all = latencies(run(load, 2000)).filter(Number.isFinite);
    return (1000 * all.reduce((sum, one) => sum + one, 0)) / all.length;
  };
  // A request leaves 5 ms after its first record, and 8.33 more arrive meanwhile. The mean wait is 2.77 ms.
  for (const partitions of [3, 120])
    for (const rtt of [2, 20]) {
      const wait = meanMs(`num.partitions=${partitions}`, `rtt=${rtt}ms`) - rtt;
      assert.ok(Math.abs(wait - 2.77) < 0.15, `${partitions} partitions, ${rtt} ms: ${wait} ms`);
    }
});

slow("the requests in flight and their size limit the throughput", () => {
  const load = ["brokers=1", "num.partitions=8", "rtt=100ms", "payload=16384B", "arrivals=closed:1000"];
  const perTrip = (...texts: string[]): number => {
    const { protocol, system, workload } = kafka(...load, ...texts);
    return (
      simulateRun(protocol, system, workload, { seed: 1, operations: 1200, warmUp: 200 }).throughput / 10
    );
  };
  assert.ok(Math.abs(perTrip() / (5 * 8) - 1) < 0.05, `${perTrip()}`);
  assert.ok(Math.abs(perTrip("max.request.size=40000") / (5 * 2) - 1) < 0.05);
});

test("consumers send heartbeats at their own interval", () => {
  const heartbeats = (ms: number): number => run([`heartbeat.interval.ms=${ms}`, "rate=5/s"], 50).events;
  assert.ok(heartbeats(100) > heartbeats(3000) + 100);
});

test("the files of brokers, producers, and consumers are read together", () => {
  const broker = (id: number, roles = "broker"): string =>
    write(
      `# Basics\r\nprocess.roles=${roles}\r\nnode.id=${id}\r\nnum.partitions = 6\r\n#min.insync.replicas=3\r\ndefault.replication.factor: 2\r\ncompression.type=producer\r\n`,
      `server-${id}.properties`,
    );
  const files = [
    broker(1),
    broker(2),
    broker(3, "controller"),
    write("acks=-1\nlinger.ms=20\nbatch.size=0\ncompression.type=lz4\n", "producer.properties"),
    write(
      "consumer.max.poll.records=50\npartition.assignment.strategy=\\\n  org.apache.kafka.clients.consumer.CooperativeStickyAssignor\n",
      "consumer.properties",
    ),
  ];
  const { system } = kafka(`config=${files.join(",")}`);
  const { settings } = system;
  const wanted = { brokers: 2, partitions: 6, replicas: 2, minInSync: 1, acks: "all", linger: 0.02 };
  assert.deepEqual(settings, {
    ...settings,
    ...wanted,
    batchSize: 1,
    pollRecords: 50,
    rebalance: "cooperative",
  });
  const warnings = givenOf(system)?.product?.config?.warnings ?? [];
  assert.equal(warnings.length, 1);
  assert.match(
    warnings[0],
    /producer\.properties:4: compression\.type: the simulation leaves out compression/,
  );
});

test("a study can sweep a setting whose name has dots", () => {
  const system = study(scenario("kafka"))
    .sweep({ "linger.ms": [0, 20] })
    .systemAt({ "linger.ms": 20 });
  assert.equal(system.settings["linger"], 0.02);
});

test("a bad value or a file of another kind is rejected with its line", () => {
  assert.throws(() => kafka("configText=#\nacks=2"), /configText:2: acks must be one of 0, 1, all, got 2/);
  assert.throws(() => kafka("configText=linger.ms=soon"), /configText:1: /);
  assert.throws(() => kafka('configText={"acks": 1}'), /configText:1: line must be a Kafka property/);
});
