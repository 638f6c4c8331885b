import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { subjectFor } from "../structures.fixture.ts";
import {
  byWeight,
  probePayload,
  quietGap,
  separated,
  shrunk,
  slopesAt,
  summarized,
  weightOf,
} from "./slopes.ts";

const subject = subjectFor();
const { at } = subject;

test("slopes count each cost, with payloads and headers apart", () => {
  for (const size of [0, 1000]) {
    const { slopes } = slopesAt(subject, { ...at, payload: size }, ({ costs, payload }) => [
      Math.max(2 * costs.delay + (3 * payload + 5 * 40) * costs.bandwidth, 98 * costs.cpuSend),
    ]);
    for (const [atom, expected] of Object.entries({
      delay: 2,
      "bandwidth:payload": 3,
      "bandwidth:header": 5,
      cpuSend: 0,
      fsync: 0,
    }))
      near(slopes[atom][0], expected, 1e-5);
  }
});

test("shrinking keeps the ratios of the costs, and makes a zero cost negligible", () => {
  const { costs } = shrunk(subject, at);
  assert.deepEqual([costs.fsync, costs.delay], [2 ** -36, 2 ** -21]);
  for (const name of ["bandwidth", "cpuSend"]) near(costs[name] / costs.delay, at.costs[name] / 1e-3, 1e-3);
  assert.ok(
    Object.values(costs)
      .slice(0, 3)
      .every((value) => Number.isInteger(value * 2 ** 50)),
  );
  assert.equal(
    shrunk(subject, { ...at, payload: 4056, costs: { ...at.costs, bandwidth: 0 } }).costs.bandwidth,
    2 ** -46,
  );
});

test("separated costs fall by 5.5 bits each, within a range of 24 bits", () => {
  const point = separated(subject, at, subject.costs);
  for (const [rank, cost] of subject.costs.entries())
    near(weightOf(subject, point, cost), 2 ** (-14 - 5.5 * rank) * (1 + rank / 37), 1e-3);
  assert.equal(
    separated(
      subject,
      at,
      [..."abcdefg"].map((name) => ({ name, perByte: false })),
    ).costs.a,
    2 ** -12,
  );
  assert.deepEqual([0, 1000, 1e6].map(probePayload), [256, 1000, 4096]);
});

test("a quiet gap is just above the power of two that covers eight visits to every node and the client", () => {
  // The costs add up to 1.04 ms, so the gap doubles between 5 and 6 nodes.
  assert.deepEqual(
    [5, 6].map((nodes) => quietGap(subject, { ...at, shape: { nodes } })),
    [1061 / 1024 / 16, 1061 / 1024 / 8],
  );
});

test("a batch that is exactly full does not count its extra messages as payloads", () => {
  const { slopes } = slopesAt(subject, { ...at, payload: 1024 }, ({ costs, payload }) => {
    const requestsPerBatch = Math.floor(16384 / payload);
    return [(payload + 40 / requestsPerBatch) * costs.bandwidth];
  });
  near(slopes["bandwidth:payload"][0], 1, 1e-5);
  near(slopes["bandwidth:header"][0], 1 / 16, 1e-5);
});

test("equal paths are summarized by the median, and varying ones by the mean and its standard error", () => {
  const values = [1, 1, Number.NaN, 1, 9];
  assert.deepEqual(summarized(values, false), { value: 1, error: 0 });
  assert.deepEqual(summarized(values, true), { value: 3, error: 2 });
  assert.deepEqual(summarized([7], true), { value: 7, error: 0 });
  assert.deepEqual(summarized([Number.NaN], true), { value: 0, error: 0 });
});

test("costs are ordered by their time per message, without the delay that the code fixes", () => {
  const own = { ...subject, costs: [...subject.costs, { name: "fixedDelay", perByte: false }] };
  assert.deepEqual(
    byWeight(own, at).map(({ name }) => name),
    ["delay", "cpuSend", "bandwidth", "cpuReceive", "fsync"],
  );
});

test("a slope changes one cost or the payload by 1/256, and tries no smaller payload without need", () => {
  const own = { ...subject, costs: [{ name: "bandwidth", perByte: true }] };
  const observed: string[] = [];
  slopesAt(own, { ...at, payload: 1024, costs: { bandwidth: 256 } }, ({ costs, payload }) => {
    observed.push(`${payload} ${costs["bandwidth"]}`);
    return [costs["bandwidth"] * (payload + 40)];
  });
  assert.deepEqual(observed, ["1024 256", "1028 256", "1024 257", "1028 257"]);
});
