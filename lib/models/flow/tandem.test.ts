/** Compares the waits at links and CPUs in series with hand calculations for a chain of four servers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { models } from "../index.ts";

const PAYLOAD = 1e5;
const RATE = 1000;
const ONE_WAY = 1e-3;

/** Returns the commit latency, given the seconds that a write takes on each outgoing and incoming link. */
const latency = (egress: number, ingress: number, payloadScv = 0): number =>
  models.chainCommitLatency({
    oneWay: Array.from({ length: 5 }, () => new Array<number>(5).fill(ONE_WAY)),
    clients: [{ replica: 0, share: 1, roundTrip: null }],
    arrivalRate: RATE,
    payload: PAYLOAD,
    payloadScv,
    headerBytes: 0,
    egressPerByte: egress / PAYLOAD,
    ingressPerByte: ingress / PAYLOAD,
  }).commitLatency;

const md1Wait = (time: number): number => (RATE * time ** 2) / (2 * (1 - RATE * time));

test("a write queues once, at the slowest link of three hops", () => {
  for (const [egress, ingress] of [
    [8e-4, 8e-4],
    [8e-4, 0],
    [8e-4, 9e-4],
    [0, 8e-4],
  ]) {
    const slowest = Math.max(egress, ingress);
    const actual = latency(egress, ingress);
    const expected = 3 * (slowest + ONE_WAY) + md1Wait(slowest);
    assert.ok(Math.abs(actual / expected - 1) < 1e-6, `${egress}, ${ingress}: ${actual} for ${expected}`);
  }
});

test("writes of varying size queue again at later hops", () => {
  assert.ok(latency(5e-4, 5e-4, 1) > 3 * (5e-4 + ONE_WAY) + 2 * (2 * md1Wait(5e-4)));
});

/** Returns the commit latency if only the CPUs take time, and only to handle a write's bytes. */
const cpuLatency = (more: object = {}): number =>
  models.chainCommitLatency({
    oneWay: Array.from({ length: 5 }, () => new Array<number>(5).fill(ONE_WAY)),
    clients: [{ replica: 0, share: 1, roundTrip: 0 }],
    arrivalRate: RATE,
    payload: PAYLOAD,
    headerBytes: 0,
    cpuPerByte: 4e-4 / PAYLOAD,
    ...more,
  }).commitLatency;

test("a write queues only at the first of equal CPUs in series", () => {
  // Three servers receive and send the write, and the tail only receives it.
  const actual = cpuLatency();
  const expected = 3 * (8e-4 + ONE_WAY) + 4e-4 + md1Wait(8e-4);
  assert.ok(Math.abs(actual / expected - 1) < 1e-3, `${actual} for ${expected}`);
  assert.ok(cpuLatency({ payloadScv: 1 }) > expected + 2 * md1Wait(8e-4));
});
