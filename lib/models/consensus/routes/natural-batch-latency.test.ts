import { test } from "node:test";
import { holds, near } from "../../queueing/checks.fixture.ts";
import { naturalBatchLatency } from "./natural-batch-latency.ts";

const TWO_NODES = {
  oneWay: [
    [0, 0.01],
    [0.01, 0],
  ],
  cpuReceive: 0,
  cpuSend: 0,
};

const clientsAt = (replica: number) => [{ replica, share: 1, roundTrip: null }];

/** Evaluates a leader whose only work is S = 1 ms per request. */
const atRate = (arrivalRate: number) =>
  naturalBatchLatency({ ...TWO_NODES, clients: clientsAt(0), requestMore: 0.001, arrivalRate });

test("a batch stays open while its first request waits for the work that the previous batch left", () => {
  // Lindley: X = S + E[(U − A)⁺], with U = S · Poisson(λX) and a gap A ~ Exp(λ). Substitute m = 1 + λX.
  for (const load of [0.1, 0.5, 0.9]) {
    const { batch } = atRate(1000 * load);
    near(batch * (1 - load), Math.exp(-(batch - 1) * (1 - Math.exp(-load))), 1e-6);
  }
});

test("at an idle leader, a request waits for its batch only as long as it takes to receive it", () => {
  // As ρ → 0, each batch holds one request, which finds the CPU free.
  near(atRate(0.1).batchWait, 0.001, 1e-3);
});

test("a request that joins a batch finds one that stays open for longer than the mean", () => {
  // At ρ = 1/2, m/2 = exp(−0.39347(m − 1)) gives m = 1.5873, and X = (m − 1)/λ. Times are in ms.
  const batch = 1.5873;
  const open = 1.1746;
  // A batch's other m − 1 requests see X + ρS/(1 − ρ²) = X + 2/3.
  const seen = open + ((batch - 1) / batch) * (2 / 3);
  // The first request waits X until the batch closes. Then come the arrivals since it opened, and a joiner's own S.
  const wait = (open / batch + seen) / 2 + seen / 2 + (batch - 1) / batch;
  near(atRate(500).batchWait, wait / 1000, 1e-4);
});

test("a follower that forwards all requests pays for each of them, but only once for each batch", () => {
  const inputs = { ...TWO_NODES, clients: clientsAt(1), cpuReceive: 0.001, arrivalRate: 250 };
  const { batch, saturation } = naturalBatchLatency(inputs);
  holds(batch > 1.1, "requests are batched");
  // Utilization law: it receives 250 requests, 250 replies, and 250/m appends per second, at 1 ms each.
  near(saturation, 0.25 + 0.25 + 0.25 / batch);
});

test("an acknowledged commit costs one more exchange for each batch that finds no other open", () => {
  const inputs = { ...TWO_NODES, clients: clientsAt(1), cpuReceive: 0.001, arrivalRate: 250 };
  const { batch, saturation, cpuUtilisation } = naturalBatchLatency({
    ...inputs,
    commitMessages: "acknowledged",
  });
  const exchanges = 1 / batch + 1 / batch ** 2;
  near(cpuUtilisation, 0.25 * (1 + exchanges));
  near(saturation, 0.25 * (2 + exchanges));
});

test("the leader's link carries each payload once, and a header for each append and each notice", () => {
  const { batch, egressUtilisation } = naturalBatchLatency({
    ...TWO_NODES,
    clients: clientsAt(0),
    requestMore: 0.001,
    arrivalRate: 500,
    commitMessages: "acknowledged",
    payload: 100,
    headerBytes: 40,
    egressPerByte: 1e-6,
  });
  near(egressUtilisation, (500 * (100 + 40 / batch + 40 / batch ** 2)) / 1e6);
});

test("a leader with many followers grows its batches until its CPU just keeps up", () => {
  const oneWay = Array.from({ length: 11 }, () => new Array<number>(11).fill(0.01));
  const inputs = { oneWay, clients: clientsAt(0), cpuReceive: 1e-5, cpuSend: 1e-5, arrivalRate: 4e4 };
  // Requests take 80% of the CPU. An exchange with all followers for each request would take 800%.
  near(naturalBatchLatency(inputs).batch, 40, 1e-3);
  // With notices, 8/m + 8/m² = 0.2.
  near(naturalBatchLatency({ ...inputs, commitMessages: "acknowledged" }).batch, 20 + Math.sqrt(440), 1e-3);
});

test("an idle round takes its round trip, four turns of a CPU, and both messages on the slower end of a link", () => {
  const idle = { ...TWO_NODES, clients: clientsAt(0), cpuReceive: 0.001, cpuSend: 0.002, arrivalRate: 1e-3 };
  const sized = { ...idle, payload: 100, headerBytes: 50, egressPerByte: 1e-4 };
  near(naturalBatchLatency(idle).replication, 0.026, 1e-3);
  near(naturalBatchLatency(sized).replication, 0.026 + 200 / 1e4, 1e-3);
  near(naturalBatchLatency({ ...sized, ingressPerByte: 2e-4 }).replication, 0.026 + 200 / 5e3, 1e-3);
});
