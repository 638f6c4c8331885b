import assert from "node:assert/strict";
import { test } from "node:test";
import type { ArrivalSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { type MeasuredWindow, throughputOf } from "./throughput.ts";

/** Five seconds at 1,000 requests per second. The first burst of replies also clears an earlier backlog. */
const BURSTS: MeasuredWindow = {
  seconds: 5,
  succeeded: 5800,
  lost: 0,
  sent: 5001,
  sendingSeconds: 5,
  backlog: 1000,
  warmUp: 1000,
  measured: { successRate: 1, meanLatency: 0.5, latencyRise: 0.003 },
};
const poisson = workload.poisson(1000).arrivals;
const closed = (think: string | number = 0): ArrivalSpec => workload.closed(500, { think }).arrivals;
const of = (arrivals: ArrivalSpec, changes: Partial<MeasuredWindow> = {}): number =>
  throughputOf(arrivals, { ...BURSTS, ...changes });

test("an open system serves at most the offered rate, less its failures", () => {
  assert.equal(of(poisson), 1000);
  assert.equal(of(poisson, { succeeded: 4350, lost: 1450 }), 750);
  assert.deepEqual(
    [5001, 4999, 4995].map((succeeded) => of(workload.deterministic(1000).arrivals, { succeeded })),
    [1000, 1000, 999],
  );
  assert.equal(of(poisson, { succeeded: 0, lost: 5000 }), 0);
});

test("evenly spaced requests are all served if no rising latency explains the missing replies", () => {
  const even = workload.deterministic(1000).arrivals;
  const rising = (latencyRise: number): number =>
    of(even, { succeeded: 4900, measured: { successRate: 1, meanLatency: 0.5, latencyRise } });
  assert.deepEqual([0, 0.024, 0.026, 0.05].map(rising), [1000, 1000, 980, 980]);
  assert.equal(of(even, { succeeded: 4900, measured: null }), 980);
});

test("the counted replies decide if they fall short, or exceed random arrivals only by chance", () => {
  assert.equal(of(poisson, { succeeded: 4000 }), 800);
  assert.deepEqual(
    [5030, 5035].map((succeeded) => of(poisson, { succeeded })),
    [1006, 1000],
  );
  assert.deepEqual(
    [5005, 5010].map((succeeded) => of(poisson, { succeeded, backlog: 4 })),
    [1001, 1000],
  );
  assert.equal(of(poisson, { sendingSeconds: 0 }), 1160);
  assert.equal(of({ process: "mixed", rate: 100, clients: 5 }), 1160);
});

test("a closed loop follows Little's law, whether its window has a burst too many or too few", () => {
  for (const succeeded of [4600, 5400]) assert.equal(of(closed(), { succeeded }), 1000);
  assert.equal(of(closed("1.5 s"), { succeeded: 1500 }), 250);
  assert.equal(
    of(closed(), { succeeded: 2600, measured: { successRate: 0.5, meanLatency: 0.5, latencyRise: 0 } }),
    500,
  );
});

test("a closed loop counts replies if it is not steady, or if long random think times prevent bursts", () => {
  assert.equal(of(closed(), { succeeded: 4400 }), 880);
  assert.equal(of(closed(), { succeeded: 5400, measured: null }), 1080);
  assert.equal(of(closed(), { succeeded: 4600, warmUp: 499 }), 920);
  assert.equal(of(closed(), { succeeded: 5400, warmUp: 499 }), 1000);
  assert.equal(of(closed("exponential(mean=1.5 s)"), { succeeded: 1500 }), 300);
});
