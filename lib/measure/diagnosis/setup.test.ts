import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { products } from "../../products/system.ts";
import { saga } from "../../protocols/builders.ts";
import { diagnose } from "./diagnose.ts";
import { lan, PLAIN, runs, SCHEDULED, use, withFaults } from "./runs.fixture.ts";
import { settingWarnings } from "./setup.ts";
import type { Runs } from "./state.ts";

const textOf = (point: Runs): string =>
  diagnose(point)
    .warnings.map(({ kind, message }) => `${kind}: ${message}`)
    .join("\n");
const pause = (at: number) => withFaults(fault.pause({ node: 1, at, lasts: 1 }));

test("a fault has no effect if it begins after the longest run", () => {
  const each = [{}, { seconds: 120 }];
  assert.match(textOf(runs(each, pause(121))), /^no-effect: the pause fault at 121 s .* end after 120 s/);
  assert.deepEqual(
    [runs(each, pause(120)), runs([], pause(121)), runs([{}, { load: null }], pause(121))].map(textOf),
    ["", "", ""],
  );
});

test("a setting that matters only under saturation has no effect once the runs rule that out", () => {
  const system = saga({ network: lan(4, 0.001), failureShare: 0, compensationTime: 0.123 });
  assert.match(textOf(runs({}, { system })), /^no-effect: .*compensationTime/);
  for (const point of [
    runs([{}]),
    runs([{}, { load: null }]),
    runs({}, SCHEDULED),
    runs({ resources: [use("CPU", 1), use("pool", 0.1)] }),
  ])
    assert.doesNotMatch(textOf({ ...point, system }), /no-effect/);
  assert.deepEqual(settingWarnings(system, workload.poisson(100)), []);
});

test("early, late, and misweighted faults are all reported", () => {
  assert.match(textOf(runs({}, pause(1))), /^short-run: .* during the warm-up/);
  assert.match(textOf(runs({}, withFaults(fault.crash({ node: 1, at: 100 })))), /^short-run: .* second half/);
  assert.match(
    textOf(runs({}, withFaults(fault.pause({ node: 1, at: 50, lasts: 1, every: 500 })))),
    /^short-run: .* long run/,
  );
});

test("one extended timeout in one run is reported", () => {
  assert.match(textOf(runs([{}, { postponedTimeouts: 1 }])), /^assumption: timeouts were extended/);
});

test("a product's warnings get the requested metrics", () => {
  const system = products.postgres({ network: PLAIN.network });
  const isWarned = (measure: string): boolean =>
    textOf(runs({}, { system, measures: [{ measure, statistic: "mean" }] })).includes(
      "promotion of a standby",
    );
  assert.deepEqual(["throughput", "leaderElectedAfterCrash"].map(isWarned), [false, true]);
});

test("delays that in-order delivery inflates by over 10% are stated, if the links are random", () => {
  const system = { ...PLAIN, network: networks.lan({ nodes: 3, rtt: 0.01, jitter: 0.5 }) };
  assert.match(
    textOf(runs({ orderDelay: 0.186 }, { system })),
    /round trips take 18.6% longer.*set jitterMode to continuous/,
  );
  assert.equal(textOf(runs({ orderDelay: 0.09 }, { system })), "");
  assert.equal(textOf(runs({ orderDelay: 0.186 })), "");
});
