/** Tests shared links, pacing, forwarding, and stalls against times that are calculated by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../../core/distributions.ts";
import { randomStreams } from "../../../core/random/random.ts";
import { fault } from "../../../core/spec/faults.ts";
import { type CpuOptions, cpu } from "../../../core/spec/machines.ts";
import { type LanOptions, networks } from "../../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { buildSystem } from "../../../protocols/system.ts";
import { slow } from "../../../slow.fixture.ts";
import { type SimulateOptions, simulateRun } from "../run.ts";
import { Stalls } from "../stalls.ts";
import { Network } from "./network.ts";
import { SharedLink } from "./shared-link.ts";

const raft = protocolNamed("raft");

function run(
  links: Partial<LanOptions>,
  load: WorkloadSpec,
  more: object = {},
  options: Partial<SimulateOptions> = {},
) {
  const network = networks.lan({ nodes: 3, rtt: 0.01, ...links });
  const system = buildSystem(raft, { network, cpu: cpu(), headerBytes: 0, ...more });
  return simulateRun(raft, system, load, { seed: 1, warmUp: 3, operations: 5, history: "keep", ...options });
}
const latencies = ({ history }: ReturnType<typeof run>): number[] =>
  history.filter(({ measured }) => measured).map(({ invoked, completed }) => 1000 * (completed - invoked));
/** Returns the latency of a lone request, in milliseconds. */
const alone = (links: Partial<LanOptions>, load: object, more: object = {}): number =>
  Number(latencies(run(links, workload.closed(1, { think: 1, ...load }), more))[0].toFixed(2));

test("a shared link divides its time equally among the connections that have data", () => {
  const link = new SharedLink();
  const long = link.start(1, 4, 0);
  assert.equal(link.finishOf(long, 0), 4);
  const short = link.start(2, 1, 1);
  const behind = link.start(2, 3, 1);
  assert.deepEqual(
    [short, long, behind].map((one) => link.finishOf(one, 1)),
    [3, 7, 8],
  );
  assert.deepEqual(
    [short, long, behind].map((one) => link.finishOf(one, 20)),
    [3, 7, 8],
  );
});

test("on a shared link, a quorum waits for both copies of a large write instead of the first", () => {
  const egress = "80 Mbit/s";
  const payload = 100_000;
  assert.equal(alone({ egress }, { payload }), 20);
  assert.equal(alone({ egress, linkSharing: "fair" }, { payload }), 30);
});

test("shared links keep messages in order, under jitter, several cores, tracing, and faults", () => {
  const links = { egress: "80 Mbit/s", linkSharing: "fair", pacing: "bbr", jitter: 0.5 } as const;
  const load = workload.poisson(200, { payload: exponential(15_000), timeout: 1 });
  const busy = { cpu: cpu({ send: 1e-4, cores: 2 }) };
  const { messages, operations, untraced } = run(links, load, busy, { operations: 400, attribution: true });
  assert.equal(untraced, 0);
  // A message that overtook another would be rejected and sent again.
  assert.ok(messages.sentByKind["append"] <= 2 * operations.issued + 10, `${messages.sentByKind["append"]}`);
  const broken = {
    faults: [fault.duplication({ probability: 0.2 }), fault.crash({ node: 1, at: 0.5, lasts: 0.2 })],
  };
  assert.ok(run(links, load, broken, { operations: 300 }).operations.ok >= 300);
});

test("a small message keeps its place behind one whose arrival is not scheduled yet", () => {
  const spec = networks.lan({ nodes: 3, rtt: 0.01, egress: 8e6, transport: "tcp" });
  const network = new Network(spec, [], randomStreams(1).stream("links"));
  const departureOf = (to: number, bytes: number, time: number) => {
    network.send(0, to, bytes, time);
    return network.connections?.latest;
  };
  const large = departureOf(1, 100_000, 0);
  assert.ok(large);
  large.connection.pending++;
  // A handler that runs ahead of the event clock finds the link idle.
  assert.ok(departureOf(1, 100, 1));
  assert.equal(departureOf(2, 100, 1), null);
});

test("pacing delays 10 kB by a sixth of a round trip, and any size by at most 0.53 round trips", () => {
  const paced = (payload: number): number => alone({ pacing: "bbr" }, { payload });
  assert.deepEqual([1000, 10_000, 1e6].map(paced), [10, 11.7, 15.29]);
  // Pacing and a slow link overlap.
  assert.equal(alone({ pacing: "bbr", egress: "80 Mbit/s", linkSharing: "fair" }, { payload: 100_000 }), 30);
  assert.throws(() => networks.lan({ nodes: 2, rtt: 1, pacing: "cubic" as never }), /unknown pacing "cubic"/);
});

test("a forwarded write crosses the follower's link, and so does the index for a forwarded read", () => {
  const load = { clients: "node 1", payload: 100_000 };
  assert.equal(alone({ egress: "80 Mbit/s" }, load), 30);
  assert.equal(alone({ egress: "80 Mbit/s" }, load, { forwarding: true }), 40);
  const reads = workload.closed(2, { clients: "node 1", reads: 0.5 });
  const { history, messages } = run({}, reads, { forwarding: true, reads: "readIndex" }, { operations: 40 });
  const written = history.filter(({ kind }) => kind === "write").map(({ id }) => id);
  assert.ok(history.some(({ kind, value }) => kind === "read" && written.includes(value)));
  assert.ok(messages.sentByKind["forwardReply"] + messages.sentByKind["readIndex"] >= 40);
});

test("loopback charges the bytes of a local request, and readDelay replaces requestDelay for reads", () => {
  const one = (options: CpuOptions, load: object): number => alone({ nodes: 1 }, load, { cpu: cpu(options) });
  assert.equal(one({ perByte: 1e-8 }, { payload: 100_000 }), 0);
  assert.equal(one({ perByte: 1e-8, loopback: true }, { payload: 100_000 }), 1);
  const delays = { requestDelay: "3 ms", readDelay: "1 ms" } as const;
  assert.deepEqual([one(delays, { reads: 0 }), one(delays, { reads: 1 })], [3, 1]);
});

slow("stalls hold up all requests at once, for the stated fraction of the time", () => {
  const stalled = { cpu: cpu({ stalls: "20 ms every 200 ms" }) };
  const waits = latencies(run({ nodes: 1 }, workload.poisson(200), stalled, { operations: 10_000 }));
  const delayed = waits.filter((wait) => wait > 0).length;
  assert.ok(Math.abs(delayed / waits.length - 0.1) < 0.02, `${delayed}`);
  const inCompany = waits.filter((wait, i) => wait > 0 && waits[i - 1] > 0).length;
  assert.ok(inCompany > 0.6 * delayed, `${inCompany} of ${delayed}`);
  const stalls = new Stalls(stalled.cpu.stalls as never, 1, randomStreams(1));
  assert.ok(Math.abs(stalls.endOf(0, 0, 900) / 1000 - 1) < 0.01);
  assert.throws(() => cpu({ stalls: "20 ms" }), /stalls must give a duration and an interval/);
  assert.throws(() => cpu({ stalls: "20 ms every 30 ms" }), /stalls must be at least 40 ms apart/);
});

test("a kept history says which operations were measured", () => {
  const { history } = run({}, workload.poisson(2000), {}, { warmUp: 10, operations: 50 });
  const measured = history.filter((row) => row.measured);
  assert.deepEqual([measured.length, measured.every(({ outcome }) => outcome === "ok")], [50, true]);
  assert.ok(history.some(({ outcome }) => outcome === "unknown"));
});
