import assert from "node:assert/strict";
import { test } from "node:test";
import { type GeneralCounters, SCALARS } from "./general-metrics.ts";

const everywhere = (values: readonly number[]) => ({
  cpu: values,
  egress: values,
  ingress: values,
  disk: values,
});

/** Builds a period of 1 s, in whose halves the nodes were busy for these seconds, after 7 s of earlier work. */
function periodOf(first: readonly number[], second: readonly number[], requests: number): GeneralCounters {
  const totals = first.map((early, node) => early + second[node]);
  const samples = [first.map(() => 0), first, totals].map((busy) => everywhere(busy.map((one) => 7 + one)));
  const counters = {
    throughput: 1,
    ofLeader: { cpu: 0, egress: 0, ingress: 0, disk: 0 },
    messages: 0,
    issued: 0,
  };
  return { ...counters, utilisation: everywhere(totals), busyTimes: { samples, requests } };
}

for (const name of ["cpuUtilisationMax", "egressUtilisationMax", "diskUtilisationMax"] as const)
  test(`${name} measures each half at the node that is the busiest in the other`, () => {
    const { of, peers } = SCALARS[name];
    const close = periodOf([0.25, 0.1875, 0], [0.21875, 0.25, 0], 100);
    assert.equal(of(close).toFixed(9), (0.1875 + 0.21875).toFixed(9));
    assert.deepEqual(peers(close).keys, ["0", "1"]);
    // With many requests, such a difference is no noise. Without samples, nothing tells the two apart.
    assert.equal(of(periodOf([0.25, 0.1875, 0], [0.21875, 0.25, 0], 1e6)), 0.46875);
    const { busyTimes: _, ...unsampled } = close;
    assert.equal(of(unsampled), 0.46875);
  });

test("a node that is clearly the busiest keeps its exact utilization", () => {
  for (let i = 1; i < 50; i++) {
    const period = periodOf([0.3 / i, 0.001], [0.7 - 0.01 * i, 0.001], 1000);
    assert.equal(SCALARS.cpuUtilisationMax.of(period), period.utilisation.cpu[0]);
  }
});

test("an estimate of busy time that falls in one half leaves the whole utilization to the other", () => {
  const { first, second } = SCALARS.egressUtilisationMax.peers(periodOf([-0.125, 0.5], [0.625, -0.25], 1000));
  assert.deepEqual(
    [first, second],
    [
      [0, 0.25],
      [0.5, 0],
    ],
  );
});
