import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../core/distributions.ts";
import { Traffic } from "../readers/traffic.ts";
import { abdCommitLatency } from "../replication/abd-commit-latency.ts";
import { mostSaved, sharingProbability } from "./shared-packets.ts";

const PACKETS = { packetBytes: 1000, packetHeader: 100 };
const near = (found: number, expected: number, within = 1e-6): void =>
  assert.ok(Math.abs(found - expected) <= within, `${found} is not ${expected}`);

test("in a backlog, a small message saves the headers of the room that it leaves unused", () => {
  assert.deepEqual(
    [20, 250, 1000, 3500, 4500].map((bytes) => mostSaved(bytes, PACKETS)),
    [20, 75, 0, 50, 0],
  );
  assert.equal(mostSaved(250, {}), 0);
});

test("a packet collects the messages of its mean wait", () => {
  // The wait is 1 s, so a packet has its first message and three more.
  near(sharingProbability({ perConnection: 3, busy: 0.5, spare: 0, square: 1 }), 0.75);
  // Sharing half of the packets lowers the load to 0.5, at which one message joins each.
  near(sharingProbability({ perConnection: 1, busy: 0.7, spare: 0.4, square: 1 }), 0.5);
  near(sharingProbability({ perConnection: 1, busy: 1.5, spare: 0.4, square: 1 }), 1);
});

test("shared packets give ABD its simulated latency on a busy link", () => {
  const given = {
    oneWay: Array(7).fill(Array(7).fill(0.25e-3)),
    clients: Array.from({ length: 7 }, (_, replica) => ({ replica, share: 1 / 7, roundTrip: null })),
    arrivalRate: 7721,
    payload: 1024,
    headerBytes: 154,
    cpuReceive: 5e-6,
    cpuSend: 5e-6,
    egressPerByte: 8e-8,
    ingressPerByte: 8e-8,
  };
  near(abdCommitLatency({ ...given, packetBytes: 1538, packetHeader: 90 }).commitLatency, 3.73e-3, 0.25e-3);
  assert.ok(abdCommitLatency(given).commitLatency > 5e-3);
});

test("a request's traffic shares packets on each of its node's connections", () => {
  const traffic = new Traffic({
    oneWay: Array(3).fill(Array(3).fill(deterministic(0))),
    clients: [],
    writesOnLink: 0,
    payload: 0,
    headerBytes: 200,
    egressPerByte: 1e-3,
    ingressPerByte: 0,
    packetBytes: 1000,
    packetHeader: 100,
    cpuReceive: 1e-9,
    cpuSend: 0,
    cpuPerByte: 0,
    cores: 1,
    fsync: 0,
  });
  for (const peer of [1, 2]) traffic.send(0, peer, 1);
  traffic.settle(2);
  const sharing = sharingProbability({ perConnection: 2, busy: 0.8, spare: 0.32, square: 0.16 });
  near(traffic.send(0, 1, 1), 0.2 + 0.16 / (2 * (0.2 + 0.32 * sharing)));
});
