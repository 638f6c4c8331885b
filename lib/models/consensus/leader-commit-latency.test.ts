import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { deterministic, erlang, exponential, lognormal, uniform } from "../../core/distributions.ts";
import { FREE_CPU } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { publishedTable } from "../../input/published-table.ts";
import { slow } from "../../slow.fixture.ts";
import { giM1 } from "../queueing/gi-m1.ts";
import { md1 } from "../queueing/md1.ts";
import { mg1 } from "../queueing/mg1.ts";
import { mm1 } from "../queueing/mm1.ts";
import { isolatedOperation, simulateLeader } from "./elections/leader-oracle.fixture.ts";
import { leaderCommitLatency } from "./leader-commit-latency.ts";
import { quorumLatencyExponential } from "./quorums/quorum-latency.ts";

const near = (actual: number, expected: number, relative = 1e-9): void =>
  assert.ok(
    Math.abs(actual - expected) <= relative * Math.abs(expected) + 1e-15,
    `got ${actual}, expected ${expected} within ${relative}`,
  );
const links = (...rtts: number[]) => rtts.map((rtt) => ({ out: rtt / 2, back: rtt / 2 }));
const micros = (max: number) => fc.integer({ min: 0, max }).map((n) => n * 1e-6);
/** A rate so low that operations never overlap. */
const SELDOM = 1e-9;
const PARTS = [
  "clientPropagation",
  "ingress",
  "cpuWait",
  "cpu",
  "egressWait",
  "egressTransmission",
  "propagation",
  "quorumWait",
  "diskWait",
  "disk",
  "batchWait",
] as const;

test("with followers at 10, 20, 30, and 40 ms, latency is the second round trip plus the given costs", () => {
  const plain = leaderCommitLatency({ links: links(0.01, 0.02, 0.03, 0.04), arrivalRate: SELDOM });
  near(plain.commitLatency, 0.02);
  near(plain.propagation, 0.01);
  near(plain.quorumWait, 0.01);
  // 1 MB over 1 Gbit/s: the deciding append is the second one, and it leaves 16 ms after the request.
  const large = leaderCommitLatency({
    links: links(0.01, 0.02, 0.03, 0.04),
    arrivalRate: SELDOM,
    payload: 1e6,
    egressPerByte: 8e-9,
  });
  near(large.commitLatency, 0.036, 1e-7);
  near(large.egressTransmission, 0.008, 1e-7);
  near(large.egressWait, 0.008, 1e-6);
  // Receive the request, send two appends, receive and vote at the follower, receive the vote, and reply.
  const busy = leaderCommitLatency({
    links: links(0.01, 0.02, 0.03, 0.04),
    arrivalRate: SELDOM,
    cpuReceive: 1e-4,
    cpuSend: 1e-5,
    storage: { fsync: deterministic(0.002).spec, bandwidth: null },
    clientRoundTrip: 0.1,
    remoteShare: 1,
  });
  near(busy.commitLatency, 1e-4 + 2e-5 + 0.02 + 1e-4 + 1e-5 + 0.002 + 1e-4 + 1e-5, 1e-7);
  near(busy.clientLatency, busy.commitLatency + 0.1);
});

test("an isolated operation matches the oracle exactly for random constant costs", async () => {
  const costs = fc.record({
    rtts: fc.array(micros(100_000), { minLength: 1, maxLength: 8 }),
    quorum: fc.integer({ min: 0, max: 9 }),
    cpuReceive: micros(1000),
    cpuSend: micros(1000),
    transmission: micros(1000),
    fsync: fc.option(micros(10_000), { nil: null }),
  });
  await fc.assert(
    fc.property(costs, (c) => {
      const quorum = Math.min(c.quorum, c.rtts.length + 1);
      const majority = Math.floor((c.rtts.length + 1) / 2) + 1;
      const model = leaderCommitLatency({
        links: links(...c.rtts),
        quorum,
        arrivalRate: SELDOM,
        payload: 1000,
        egressPerByte: c.transmission / 1000,
        // With a disk, the oracle receives for free, because the model does not queue the leader's own vote
        // behind other votes.
        cpuReceive: c.fsync === null ? c.cpuReceive : 0,
        cpuSend: c.cpuSend,
        storage: c.fsync === null ? null : { fsync: deterministic(c.fsync).spec, bandwidth: null },
      });
      const exact = isolatedOperation({ ...c, quorum: quorum === 0 ? majority : quorum });
      near(model.commitLatency, exact, 1e-7);
    }),
    { seed: 11, numRuns: cases(300) },
  );
});

test("the model reduces to M/D/1 when only one resource has a cost", () => {
  for (const rho of [0.1, 0.5, 0.8, 0.95]) {
    const queue = md1({ arrivalRate: rho * 1000, serviceTime: 0.001 });
    // With no followers, the CPU only receives the request and replies.
    const cpu = leaderCommitLatency({
      links: [],
      arrivalRate: rho * 1000,
      cpuReceive: 0.0006,
      cpuSend: 0.0004,
    });
    near(cpu.commitLatency, queue.responseTime);
    // With one follower, the link sends one append, followed by a round trip.
    const port = leaderCommitLatency({
      links: links(0.05),
      arrivalRate: rho * 1000,
      payload: 1000,
      egressPerByte: 1e-6,
    });
    near(port.commitLatency, queue.responseTime + 0.05);
    near(port.egressUtilisation, rho);
  }
});

test("each queueing model matches its closed form when only the link has a cost", () => {
  const serviceTime = 0.001;
  for (const rho of [0.2, 0.5, 0.8, 0.95]) {
    const arrivalRate = rho / serviceTime;
    const waited = (waiting: "mm1" | "md1" | "mg1" | "gg1", payloadScv: number, arrivalScv = 1) =>
      leaderCommitLatency({
        links: links(0.05),
        arrivalRate,
        payload: 1000,
        egressPerByte: 1e-6,
        waiting,
        payloadScv,
        arrivalScv,
      }).commitLatency -
      0.05 -
      serviceTime;
    // M/M/1 treats the payload as exponential and M/D/1 as constant, whatever its actual variance.
    for (const scv of [0, 0.5, 3]) {
      const general = mg1({ arrivalRate, serviceTime, serviceScv: scv }).waitingTime;
      near(waited("mm1", scv), mm1({ arrivalRate, serviceTime }).waitingTime);
      near(waited("md1", scv), md1({ arrivalRate, serviceTime }).waitingTime);
      near(waited("mg1", scv), general);
      near(waited("gg1", scv), general);
    }
    // G/G/1 is a two-moment approximation, so compare it with the exact response time for Erlang arrivals.
    // The wait alone is 25% too high at a load of 0.2, but there it is only a tenth of the service time.
    const exact = giM1({ interarrival: erlang(2, 1 / arrivalRate), serviceTime }).responseTime;
    near(waited("gg1", 1, 0.5) + serviceTime, exact, 0.05);
  }
});

test("at light load, the model reduces to an order statistic of exponential links", () => {
  for (const [nodes, quorum] of [
    [3, 2],
    [5, 3],
    [5, 4],
    [9, 5],
    [7, 7],
  ] as const) {
    const model = leaderCommitLatency({
      links: Array.from({ length: nodes - 1 }, () => ({ out: exponential(0.006), back: 0 })),
      quorum,
      arrivalRate: SELDOM,
    });
    near(
      model.commitLatency,
      quorumLatencyExponential({ nodes, quorum, meanRoundTrip: 0.006 }).latency,
      1e-3,
    );
  }
});

test("the link saturates at the published rate for every row of the table", () => {
  for (const row of publishedTable("leader_nic_bound").rows) {
    const nodes = Number(row.n);
    const at = (arrivalRate: number) =>
      leaderCommitLatency.evaluate({
        links: links(...new Array<number>(nodes - 1).fill(1e-4)),
        arrivalRate,
        payload: Number(row.size_bytes),
        egressPerByte: 8 / Number(row.bandwidth_bit_s),
      });
    const published = Number(row.max_ops_s_computed);
    assert.equal(at(published * 0.9999).stable, true);
    const over = at(published * 1.0001);
    assert.equal(over.stable, false);
    if (!over.stable) assert.match(over.reason, /^unstable: egressUtilisation 1\.000 must be < 1$/);
  }
});

/** Random systems over the whole domain. */
const anywhere = fc.record({
  rtts: fc.array(micros(200_000), { minLength: 0, maxLength: 8 }),
  jitter: fc.constantFrom(0, 0, 0.3),
  load: fc.double({ min: 0.01, max: 0.98, noNaN: true }),
  payload: fc.integer({ min: 0, max: 1_000_000 }),
  payloadScv: fc.constantFrom(0, 1),
  headerBytes: fc.constantFrom(0, 64),
  egressPerByte: fc.constantFrom(0, 8e-9, 8e-7),
  ingressPerByte: fc.constantFrom(0, 8e-9, 8e-7),
  cpuReceive: fc.integer({ min: 1, max: 1000 }).map((n) => n * 1e-7),
  cpuSend: micros(100),
  cpuPerByte: fc.constantFrom(0, 1e-9),
  cores: fc.integer({ min: 1, max: 4 }),
  fsync: fc.constantFrom(null, 0.001),
  order: fc.constantFrom("stream" as const, "datagram" as const),
  waiting: fc.constantFrom("mm1" as const, "md1" as const, "mg1" as const, "gg1" as const),
  remoteShare: fc.constantFrom(0, 0.5, 1),
  clientRoundTrip: micros(200_000),
});

slow("components add up, waits grow with load, and outputs are finite for random systems", async () => {
  await fc.assert(
    fc.property(anywhere, (x) => {
      const { rtts, jitter, load, fsync, ...rest } = x;
      const leg = (rtt: number) =>
        jitter > 0 && rtt > 0 ? lognormal({ mean: rtt / 2, scv: jitter ** 2 }) : rtt / 2;
      const given = {
        ...rest,
        links: rtts.map((rtt) => ({ out: leg(rtt), back: leg(rtt) })),
        storage: fsync === null ? null : { fsync: exponential(fsync).spec, bandwidth: null },
      };
      // Find the rate at which the bottleneck reaches a given utilization.
      const idle = leaderCommitLatency({ ...given, arrivalRate: SELDOM });
      const busiest = Math.max(idle.leaderUtilisation, idle.followerUtilisation) / SELDOM;
      const at = (share: number) => leaderCommitLatency({ ...given, arrivalRate: share / busiest });
      const now = at(load);
      near(
        PARTS.reduce((sum, part) => sum + now[part], 0),
        now.clientLatency,
      );
      for (const [name, value] of Object.entries(now))
        assert.ok(Number.isFinite(value) && value >= -1e-12, name);
      assert.ok(now.commitLatency <= now.clientLatency + 1e-12);
      assert.ok(now.cpuWait >= idle.cpuWait - 1e-9, "CPU wait must not fall with load");
      assert.ok(now.leaderUtilisation <= 1);
    }),
    { seed: 12, numRuns: cases(200) },
  );
});

slow("the model agrees with an independent simulation", () => {
  const lan = links(...new Array<number>(4).fill(0.0005));
  const cases = [
    {
      name: "processor",
      links: lan,
      cpuReceive: 1e-5,
      cpuSend: 2e-6,
      transmission: 0,
      fsync: null,
      rho: 0.8,
      within: 0.03,
    },
    {
      name: "port",
      links: links(0.0006, 0.09, 0.09, 0.23),
      cpuReceive: 0,
      cpuSend: 0,
      transmission: 0.008,
      fsync: null,
      rho: 0.8,
      within: 0.03,
    },
    {
      name: "disk",
      links: lan,
      cpuReceive: 0,
      cpuSend: 0,
      transmission: 0,
      fsync: 0.002,
      rho: 0,
      within: 0.01,
    },
    {
      name: "fan of eight",
      links: links(...new Array<number>(8).fill(0.0005)),
      cpuReceive: 1e-5,
      cpuSend: 2e-6,
      transmission: 0,
      fsync: null,
      rho: 0.8,
      within: 0.06,
    },
  ];
  for (const c of cases) {
    const followers = c.links.length;
    const cpu = (followers + 1) * (c.cpuReceive + c.cpuSend);
    const busiest = Math.max(cpu, followers * c.transmission);
    const rate = c.rho === 0 ? 400 : c.rho / busiest;
    const rtts = c.links.map(({ out, back }) => out + back);
    const simulated = simulateLeader({
      ...c,
      rtts,
      quorum: Math.floor((followers + 1) / 2) + 1,
      rate,
      operations: 60_000,
    });
    const model = leaderCommitLatency({
      links: c.links,
      arrivalRate: rate,
      payload: 1000,
      egressPerByte: c.transmission / 1000,
      cpuReceive: c.cpuReceive,
      cpuSend: c.cpuSend,
      storage: c.fsync === null ? null : { fsync: deterministic(c.fsync).spec, bandwidth: null },
    });
    assert.ok(
      Math.abs(model.commitLatency / simulated - 1) <= c.within,
      `${c.name}: model ${model.commitLatency}, simulated ${simulated}`,
    );
  }
});

test("head-of-line blocking on in-order links is exact for Poisson arrivals", () => {
  // For uniform(0, 2a) at rate λ, P(D ≤ x) = F(x)·exp(−λ∫(1 − F)). The mean comes from Simpson's rule.
  const a = 0.005;
  const rate = 300;
  const law = (x: number): number => (x / (2 * a)) * Math.exp((-rate * (2 * a - x) ** 2) / (4 * a));
  const steps = 2000;
  let below = 0;
  for (let i = 0; i <= steps; i++) {
    const weight = i === 0 || i === steps ? 1 : i % 2 === 1 ? 4 : 2;
    below += (weight * law((2 * a * i) / steps) * 2 * a) / steps / 3;
  }
  const one = { links: [{ out: uniform(0, 2 * a), back: 0 }], arrivalRate: rate };
  near(leaderCommitLatency({ ...one, order: "stream" }).commitLatency, 2 * a - below, 1e-3);
  // With one follower and in-order replies, the leader adds the same blocking that an ordered link would.
  near(leaderCommitLatency({ ...one, order: "datagram" }).commitLatency, 2 * a - below, 1e-3);
  near(leaderCommitLatency({ ...one, order: "datagram", answers: "chosen" }).commitLatency, a, 1e-3);
});

test("outputs stay finite at the edges of the domain", () => {
  const edge = leaderCommitLatency({
    links: links(0.01, 0.02),
    arrivalRate: (1 - 1e-6) * 500,
    payload: 1000,
    egressPerByte: 1e-6,
  });
  assert.ok(edge.commitLatency > 900 && edge.commitLatency < 1100, String(edge.commitLatency));
  const wide = leaderCommitLatency({
    links: links(...Array.from({ length: 100 }, (_, i) => 0.001 * (i + 1))),
    arrivalRate: 1,
  });
  near(wide.commitLatency, 0.05);
  assert.throws(
    () => leaderCommitLatency({ links: links(...new Array<number>(101).fill(1)), arrivalRate: 1 }),
    {
      message: "leaderCommitLatency: links must have at most 100 links, got 101",
    },
  );
});

test("bad input gives the exact message", () => {
  const two = links(0.01, 0.02);
  const cases: [unknown, string][] = [
    [
      { arrivalRate: 1 },
      "leaderCommitLatency: links is missing (one-way delays from the leader to each follower and back, in the order in which the leader sends; must be given)",
    ],
    [{ links: 3, arrivalRate: 1 }, "leaderCommitLatency: links must be a list of links, got 3"],
    [{ links: [{ out: 1 }], arrivalRate: 1 }, ""],
    [
      { links: [{ out: 1, bakc: 1 }], arrivalRate: 1 },
      'leaderCommitLatency: links[0]: unknown field "bakc" (known: out, back; did you mean back?)',
    ],
    [
      { links: two, quorum: 4, arrivalRate: 1 },
      "leaderCommitLatency: quorum 4 must be <= count(links) + 1 3",
    ],
    [{ links: two, arrivalRate: 0 }, "leaderCommitLatency: arrivalRate must be > 0 1/s, got 0"],
    [
      { links: two, arrivalRate: 1, order: "tcp" },
      'leaderCommitLatency: unknown order "tcp" (known: stream, datagram, steady)',
    ],
    [{ links: two, arrivalRate: 1, storage: {} }, ""],
    [
      { links: two, arrivalRate: 1, storage: { fsync: 1, disk: 1 } },
      'leaderCommitLatency: storage: unknown field "disk" (known: fsync, bandwidth, groupCommit; did you mean fsync?)',
    ],
  ];
  for (const [given, message] of cases) {
    assert.throws(
      () => leaderCommitLatency(given as never),
      (error: Error) =>
        ["DomainError", "UsageError"].includes(error.name) &&
        (message === "" ? error.message.startsWith("leaderCommitLatency: ") : error.message === message),
      message,
    );
  }
});

test("fromSystem resolves quorum 0 to a majority, orders links by node, and weights clients", () => {
  const rtt = [
    [0.0006, 0.09, 0.23],
    [0.09, 0.0006, 0.15],
    [0.23, 0.15, 0.0006],
  ];
  const system: SystemSpec = {
    protocol: "raft",
    settings: { quorum: 0, initialLeader: 2, headerBytes: 64 },
    network: networks.fromMatrix({ sites: ["F", "W", "T"], rtt, place: { F: 2, W: 2, T: 1 }, egress: 1e9 }),
    cpu: FREE_CPU,
    disk: null,
  };
  const load = workload.poisson(10, { payload: 936, clients: ["leader", "T"] });
  const inputs = leaderCommitLatency.fromSystem?.(system, load);
  assert.ok(inputs);
  assert.equal(inputs.quorum, 3);
  near(inputs.clientRoundTrip as number, 0.075);
  assert.equal(inputs.remoteShare, 0.5);
  // Node 2 leads from W and sends to nodes 0 and 1 (F), 3 (W), and 4 (T). It needs W's vote and one from F.
  near(leaderCommitLatency(inputs).commitLatency, 0.09 + (8 * 1000 + 8 * 64) / 1e9, 1e-4);
  assert.throws(() => leaderCommitLatency.fromSystem?.({ ...system, protocol: "paxos" }, load), {
    message: 'leaderCommitLatency: protocol must be one of flexible-paxos, multi-paxos, raft, got "paxos"',
  });
  assert.throws(
    () => leaderCommitLatency.fromSystem?.(system, workload.closed(3, { think: 0 })),
    /leaderCommitLatency: arrivals must be open-loop \(poisson, deterministic, on-off\), got "closed"/,
  );
});
