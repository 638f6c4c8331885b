import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../../core/distributions.ts";
import { randomStreams } from "../../../core/random/random.ts";
import type { NetworkSpec, NodeMachine } from "../../../core/spec/system.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { Network } from "./network.ts";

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
