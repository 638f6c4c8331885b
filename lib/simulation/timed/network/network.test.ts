import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../../core/distributions.ts";
import { randomStreams } from "../../../core/random/random.ts";
import type { NetworkSpec, NodeMachine } from "../../../core/spec/system.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { Network } from "./network.ts";
import type { Traffic } from "./traffic.ts";

/** Three nodes and a client that are 1 s apart. The nodes send and receive 1,000 B/s. */
function networkWith(changes: Partial<NetworkSpec> = {}, machines: NodeMachine[] = []): Network {
  const spec: NetworkSpec = {
    sites: ["lan"],
    placement: [0, 0, 0],
    oneWay: [[deterministic(1).spec]],
    egress: 8000,
    ingress: 8000,
    order: "stream",
    ...changes,
  };
  return new Network(spec, [0], randomStreams(1).stream("network"), null, false, machines);
}

function nearAll(actual: readonly number[], expected: readonly number[]): void {
  for (const [i, value] of expected.entries()) near(actual[i], value, 1e-6);
}

test("a node is limited if either direction of its link is", () => {
  const hasLimit = (egress: number | null, ingress: number | null): boolean =>
    networkWith({ egress, ingress }).hasLimit(0);
  assert.deepEqual(
    [hasLimit(8000, 8000), hasLimit(null, 8000), hasLimit(8000, null), hasLimit(null, null)],
    [true, true, true, false],
  );
  const own = networkWith({ egress: null, ingress: null }, [{ nodes: [1], bandwidth: 16 } as NodeMachine]);
  assert.deepEqual([own.hasLimit(0), own.hasLimit(1), own.secondsPerByte(1)], [false, true, 0.5]);
});

test("lost packets are sent again between nodes, and every packet has a header", () => {
  const network = networkWith({ packetLoss: 0.2, framing: { payload: 100, overhead: 10 } });
  nearAll(
    [network.sentBytes(0, 1, 180), network.sentBytes(0, 3, 180), network.sentBytes(3, 0, 0)],
    [250, 200, 10],
  );
  near(network.send(0, 1, 180, 0), 1.25);
});

test("later messages wait for the time that queued ones would have needed on a slowed link", () => {
  const network = networkWith();
  network.send(0, 1, 3000, 0);
  network.receive(0, 2000, 0, 2);
  // At 1 s, the 2 s of sending and the 1 s of receiving that remain start to take twice as long.
  network.scaleBandwidth(0, 0.5, [1, 100], 1);
  const { egressFree, egressBusy, ingressFree, ingressBusy, sparedSeconds } = network;
  nearAll([egressFree[0], egressBusy[0], ingressFree[0], ingressBusy[0], sparedSeconds], [5, 5, 3, 3, 3]);
  nearAll([network.send(0, 1, 1000, 1), network.receive(0, 1000, 10, 10)], [8, 12]);
  // Half of this message passes before the link recovers.
  nearAll([network.receive(0, 1000, 99, 99), ingressBusy[0]], [100.5, 6.5]);
});

test("a FIFO link counts the time that a fault spares the bytes which a window holds back", () => {
  const sparedAt = (now: number): number => {
    const network = networkWith({ transport: "tcp", tcpWindow: 10_000, egress: 80_000, linkSharing: "fifo" });
    // The link alone would need 3 s. The window halves the rate after 2 s, so the last byte is due at 4 s.
    network.send(0, 1, 30_000, 0);
    network.scaleBandwidth(0, 0.1, [now, 100], now);
    return network.sparedSeconds;
  };
  nearAll([sparedAt(1), sparedAt(3.5), sparedAt(6)], [1 + 20 - 3, 3.5 + 2.5 - 4, 0]);
});

test("long messages of slow senders pass an incoming link side by side", () => {
  const network = networkWith({ egress: 2000 });
  const arrivals = [0, 1].map((from) => network.send(from, 2, 100_000, 0));
  const ends = arrivals.map((arrival) => network.receive(2, 100_000, network.firstBit, arrival));
  nearAll([...ends, network.ingressBusy[2]], [401, 401, 200]);
});

test("a TCP window holds back a node's messages, but not a client's", () => {
  const tcp = { transport: "tcp", tcpWindow: 10_000, egress: null, ingress: null } as const;
  // Three windows leave 2 s apart.
  nearAll([networkWith(tcp).send(0, 1, 30_000, 0), networkWith(tcp).send(3, 1, 30_000, 0)], [5, 1]);
});

/** Packets have 100 B of data and 10 B of headers. */
const TCP = { transport: "tcp", framing: { payload: 100, overhead: 10 } } as const;

/** Sends messages from node 0, and returns the bytes that each takes on its link. */
function onWire(network: Network, messages: readonly (readonly [to: number, bytes: number, at: number])[]) {
  return messages.map(([to, bytes, at]) => {
    const before = network.egressBusy[0];
    network.send(0, to, bytes, at);
    return Math.round(1000 * (network.egressBusy[0] - before));
  });
}
const burst = (count: number, bytes: number, to = 1) =>
  Array.from({ length: count }, () => [to, bytes, 0] as const);

test("messages that wait on one TCP connection fill its packets, but not one that has begun to leave", () => {
  assert.deepEqual(onWire(networkWith(TCP), burst(7, 40)), [50, 50, 40, 50, 40, 40, 50]);
  assert.deepEqual(onWire(networkWith(TCP), burst(4, 150)), [170, 170, 160, 170]);
  const late = (at: number): number => onWire(networkWith(TCP), [...burst(2, 40), [1, 40, at]])[2];
  assert.deepEqual([late(0.049), late(0.051)], [40, 50]);
});

test("a packet is not shared with another connection, a client, or a large message, or without TCP", () => {
  const third = (network: Network, to: number, bytes = 40): number =>
    onWire(network, [...burst(2, 40), [to, bytes, 0]])[2];
  assert.equal(third(networkWith(TCP), 2), 50);
  assert.equal(third(networkWith(TCP), 1, 450), 500);
  assert.equal(third(networkWith({ framing: TCP.framing }), 1), 50);
  assert.deepEqual(onWire(networkWith(TCP), burst(3, 40, 3)), [50, 50, 50]);
  assert.deepEqual(onWire(networkWith(TCP), [...burst(2, 40), [1, 450, 0], [1, 40, 0]]).slice(2), [500, 50]);
});

test("a shared packet counts its acknowledgment once", () => {
  const network = networkWith({ ...TCP, tcpAckBytes: 30 });
  assert.deepEqual(onWire(network, burst(5, 70)), [80, 80, 40, 80, 40]);
});

test("a waiting packet stays open when drained queues are forgotten", () => {
  const network = networkWith(TCP);
  onWire(network, burst(2, 40));
  network.pass(0.01);
  assert.deepEqual(onWire(network, [[1, 40, 0.01]]), [40]);
});

test("messages that wait at an incoming link share packets, and both ends count the same bytes", () => {
  const network = networkWith({ ...TCP, egress: 8e6 });
  network.countTraffic(true);
  const ends = [0, 1, 2, 3].map((i) => {
    const arrival = network.send(0, 1, 30, i / 1000);
    return network.receiveFrom(0, 1, 0, 30, network.firstBit, arrival, network.saved);
  });
  nearAll(ends, [1.04, 1.08, 1.11, 1.14]);
  const { sent, received } = (network.traffic as Traffic).totals(2, 0, () => 1);
  assert.deepEqual([sent.bytes[0], received.bytes[1], network.traffic?.bySites?.[0]], [140, 140, 140]);
  assert.deepEqual([sent.framing[0], received.framing[1]], [20, 20]);
  near(network.egressBusy[0], 140e-6);
});
