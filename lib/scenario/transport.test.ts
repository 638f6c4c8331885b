/** Tests `transport=tcp` against closed forms, and against measurements over Linux's TCP. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed } from "../protocols/index.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import type { ScenarioSettings } from "./scenario.ts";
import { specsOf } from "./specs.fixture.ts";

/** Returns the mean client latency in milliseconds, and the rate at which requests ended. */
function run(settings: ScenarioSettings, operations = 400, name = "raft") {
  const specs = specsOf(name, { transport: "tcp", payload: "100KiB", ...settings });
  const result = simulateRun(protocolNamed(name), ...specs, {
    seed: 1,
    warmUp: 20,
    operations,
    history: "keep",
  });
  const rows = result.history.filter(({ measured }) => measured);
  const ends = rows.map(({ completed }) => completed);
  return {
    latency: (1e3 * rows.reduce((sum, row) => sum + row.completed - row.invoked, 0)) / rows.length,
    throughput: (rows.length - 1) / (Math.max(...ends) - Math.min(...ends)),
    result,
  };
}
const ALONE = { clients: "leader", arrivals: "deterministic", rate: 0.2 };
const near = (value: number, expected: number, tolerance: number): void =>
  assert.ok(Math.abs(value / expected - 1) <= tolerance, `${value} against ${expected}`);

slow("a quorum waits for all copies of a large write, in any node order", () => {
  const rtts = "0.63ms,0.63ms,13ms,13ms,13ms,29ms,29ms,29ms";
  const copy = (8 * (102_464 + 71 * 90)) / 400e3;
  near(run({ ...ALONE, rtts, egress: "400Mbit/s" }, 3).latency, 13 + 8 * copy, 0.01);
  for (const order of ["14ms,14ms,80ms,80ms", "80ms,80ms,14ms,14ms"])
    near(run({ ...ALONE, rtts: order, egress: "100Mbit/s" }, 3).latency, 14 + 16 * copy, 0.01);
});

slow("on a busy shared link, a small quorum saves little, and a chain is no slower than Raft", () => {
  const slow = { nodes: 5, rtt: "2ms", egress: "50Mbit/s", rate: 6 };
  const { latency } = run(slow);
  near(latency, run({ ...slow, quorum: 5 }).latency, 0.15);
  assert.ok(run({ ...slow, nodes: 6 }, 400, "chain").latency < latency);
});

slow("single packets are not split", () => {
  const small = {
    ...ALONE,
    nodes: 5,
    rtt: "40ms",
    egress: "2Mbit/s",
    payload: "1000B",
    rate: 0.37,
    arrivals: "poisson",
  };
  const fifo = run({ ...small, linkSharing: "fifo" }, 30, "multi-paxos").latency;
  near(fifo, 49.9, 0.02);
  for (const links of [{}, { transport: "ideal", linkSharing: "fair", framing: "ethernet" }])
    assert.equal(run({ ...small, ...links }, 30, "multi-paxos").latency, fifo);
});

test("packet headers lower the capacity, once for each full packet", () => {
  const small = { rtt: "14ms", egress: "1Mbit/s", payload: "256B", users: 20 };
  near(run(small).throughput, 1e6 / (16 * 320 * (1 + 90 / 1448)), 0.01);
  near(run({ ...small, transport: "ideal", framing: "ethernet" }).throughput, 1e6 / (16 * (320 + 90)), 0.01);
  near(run({ ...small, framing: "none" }).throughput, 1e6 / (16 * 320), 0.01);
});

test("a connection carries one window per round trip, which makes it the busiest resource", () => {
  const long = { nodes: 2, rtt: "150ms", payload: "1MiB" };
  const { throughput, result } = run({ ...long, rate: 35 });
  near(throughput, 3 / 0.15, 0.02);
  assert.equal(result.load?.resources[0].name, "TCP window");
  near(run({ ...long, ...ALONE, tcpWindow: "300KiB" }, 3).latency, 4 * 150, 0.01);
});

test("slow start after an idle period sends 71 packets in rounds of 10, 20, 40, and 1", () => {
  const idle = {
    ...ALONE,
    nodes: 2,
    rtt: "80ms",
    heartbeatInterval: 20,
    electionTimeoutMin: 60,
    electionTimeoutMax: 90,
  };
  near(run({ ...idle, tcpSlowStart: true }, 3).latency, 4 * 80, 0.01);
  near(run({ ...idle, tcpSlowStart: true, rate: 5 }, 3).latency, 81, 0.01);
  near(run(idle, 3).latency, 81, 0.01);
});

slow("packet loss limits Reno to the rate of the Mathis formula, but only delays BBR", () => {
  const lossy = { nodes: 2, rtt: "14ms", rate: 20, packetLoss: 0.01 };
  near(run(lossy).throughput, (1.22 * 1448) / (0.014 * Math.sqrt(0.01)) / 102_400, 0.15);
  const paced = { ...lossy, pacing: "bbr", rate: 2 };
  near(run(paced).latency - run({ ...paced, packetLoss: 0 }).latency, 14 * (1 - 0.99 ** 72), 0.15);
});

test("BBR keeps its highest pacing rate, as measured on a busy connection", () => {
  near(
    run({ transport: "ideal", rtt: "80ms", rate: 20, linkSharing: "fair", pacing: "bbr" }).latency,
    85.5,
    0.05,
  );
});

slow("small and large messages stay in order", () => {
  const mixed = {
    rtt: "10ms",
    egress: "80Mbit/s",
    payload: "exponential(mean=5 kB)",
    rate: 500,
    cpuSend: "0.2ms",
  };
  for (const more of [{}, { jitter: 0.5 }, { tcpWindow: "40kB" }, { packetLoss: 0.01, pacing: "bbr" }]) {
    const { messages, operations } = run({ ...mixed, ...more }, 2000).result;
    // An append that overtook another would be rejected and sent again.
    assert.ok(messages.sentByKind["append"] <= 2 * operations.issued + 10, JSON.stringify(more));
  }
});

test("large replies to different clients slow each other down", () => {
  const reads = { rtts: "1ms,1ms", clients: "site 1,site 2", readShare: 1, reads: "lease", rate: 800 };
  // With equal sizes, no order of service has a lower mean than FIFO.
  assert.ok(run(reads, 2000).latency > run({ ...reads, linkSharing: "fifo" }, 2000).latency);
});

test("Nagle's algorithm works on shared links", () => {
  const wan = { nodes: 4, rtt: "50ms", payload: "512B", rate: 2000 };
  near(run(wan, 2000, "narwhal").latency, run({ ...wan, transport: "ideal" }, 2000, "narwhal").latency, 0.05);
});

test("TCP's options are validated", () => {
  assert.throws(
    () => specsOf("raft", { transport: "ideal", packetLoss: 0.01 }),
    /packetLoss has no effect without transport=tcp/,
  );
  assert.throws(() => run({ transport: "quic" }), /unknown transport "quic"/);
  assert.throws(() => run({ order: "datagram" }), /order must be stream/);
  assert.throws(() => run({ packetLoss: 0.5 }), /packetLoss must be/);
  assert.throws(() => run({ tcpWindow: "1B" }), /tcpWindow must be/);
  assert.throws(() => run({ tcpSlowStart: "yes" }), /tcpSlowStart must be true or false/);
});
