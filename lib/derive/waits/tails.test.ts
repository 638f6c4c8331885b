import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { solved } from "../algebra/shorten.ts";
import { TAIL_WAITS } from "../algebra/symbols.ts";
import { basisFor, nearValues, systemFor } from "../bases.fixture.ts";
import { RING, structureFor, subjectFor } from "../structures.fixture.ts";
import { withIdleGap, withJob } from "../terms/scripted-jobs.fixture.ts";
import { countedSituation } from "../terms/situation.ts";
import { controlledQuantile, requestsForTail, TAIL_JOB } from "../trace/tail-probes.ts";
import type { Tail } from "./tails.ts";
import { tailsOf, worstError } from "./tails.ts";

const EXPECTED = { idleLatency: 0.001, capacity: 1000, fullRate: 1000, messages: 9 };

test("a probe has 30 requests above its percentile, and more where queues are long", () => {
  assert.equal(requestsForTail(EXPECTED, 100, 0.75), Math.ceil(800 / 0.81));
  assert.equal(requestsForTail(EXPECTED, 100, 1 - 2 ** -7), 30 * 2 ** 7);
  assert.equal(requestsForTail(EXPECTED, 750, 0.99), 12800);
  assert.equal(requestsForTail(EXPECTED, 900, 0.99), 25000);
});

test("its warm-up outlasts two latencies", () => {
  assert.equal(requestsForTail({ ...EXPECTED, idleLatency: 2 }, 500, 0.99), 20000);
});

test("a probe with too many messages is not run", () => {
  assert.equal(requestsForTail({ ...EXPECTED, messages: 600 }, 100, 0.99), null);
  assert.equal(requestsForTail(EXPECTED, 100, 0.9999), null);
});

test("a quantile loses the noise of the ideal queue, as far as the latencies follow that queue", () => {
  const waits = [0, 1, 2, 3, 4];
  const at = (latencies: number[]): number => controlledQuantile(latencies, waits, 0.5, 1.5);
  assert.equal(at([10, 12, 14, 16, 18]), 13);
  assert.equal(at([7, 7, 7, 7, 7]), 7);
  assert.equal(at([18, 16, 14, 12, 10]), 14);
  assert.equal(controlledQuantile([1, 2, 3], [0, 0, 0], 0.5, 1), 2);
});

test("errors cancel within a swept point, but not between points", () => {
  const errors = [
    ["a", 0.25],
    ["a", -0.25],
    ["b", -0.5],
    ["b", 0.25],
    ["c", 0.0625],
  ] as const;
  assert.equal(worstError(errors), 0.125);
});

const P99 = { name: "commitLatency.p99", isAtClient: false, p: 0.99 };
const CLIENT_P99 = { name: "clientLatency.p99", isAtClient: true, p: 0.99 };

/**
 * Fits percentiles to probes whose requests all take `latency`, beside an idle latency of 1 s and a mean
 * wait.
 */
async function fit(
  latency: number | null,
  wait: number,
  tails: readonly Tail[] = [P99],
  { subject = subjectFor(), gap = 0 } = {},
) {
  const highest: number[] = [];
  const probed = withJob(subject, TAIL_JOB, (_point, _rate, _expected, _run, p) => {
    highest.push(p);
    if (latency === null) return null;
    const clientLatencies = [latency + 2, latency + 2];
    return { latencies: [latency, latency], clientLatencies, waits: [0, 0], service: 0, utilization: 0 };
  });
  const basis = withIdleGap(
    basisFor(structureFor({}, probed), null, countedSituation(probed, probed.at, 100)),
    gap,
  );
  const system = systemFor({ idleLatency: "1", clientTrip: "2", capacity: "1000", wait: String(wait) });
  const found = await tailsOf(basis, system, tails);
  return { ...found, highest, values: solved({ ...system, ...found.system }, {}) };
}

test("twelve probes serve all percentiles, and only the client's includes the trip", async () => {
  const p50 = { name: "commitLatency.p50", isAtClient: false, p: 0.5 };
  const { values, highest, symbols, refused } = await fit(1.5, 0.5, [p50, P99, CLIENT_P99]);
  nearValues(values, { [p50.name]: 1.5, [P99.name]: 1.5, [CLIENT_P99.name]: 3.5 });
  assert.deepEqual([highest, refused], [Array(12).fill(0.99), {}]);
  assert.deepEqual(
    TAIL_WAITS.map((name) => symbols[name].text),
    ["W_p50", "W_p99", "W_p99client"],
  );
  assert.deepEqual(
    [P99, CLIENT_P99].map(({ name }) => symbols[name].meaning),
    ["p99 of the commit latency", "p99 of the client's latency"],
  );
});

test("the mean wait is a term of a percentile once it explains 2% of it", async () => {
  assert.deepEqual(
    [(await fit(1.019, 0.019)).values["tailWait1"], (await fit(1.022, 0.022)).values["tailWait1"]],
    [0, 0.022],
  );
});

test("a term that is more than 5% off gets a factor, which each percentile names differently", async () => {
  assert.equal((await fit(2.1, 1)).values["tailWait1"], 1);
  const { values } = await fit(2.2, 1, [P99, { ...P99, name: "commitLatency.p90", p: 0.9 }]);
  nearValues(values, { fitted4: 1.2, fitted7: 1.2, tailWait1: 1.2, tailWait2: 1.2 });
});

test("no wait makes up for a gap in the idle latency", async () => {
  const { values, refused } = await fit(1.1, 0.1, [P99], { gap: 0.1 });
  assert.deepEqual([values[P99.name], refused], [1, {}]);
});

test("a percentile that is more than 12% off has no formula", async () => {
  assert.deepEqual((await fit(0.89, 1)).refused, {});
  const { refused, system } = await fit(0.87, 1);
  assert.match(refused[P99.name], /are 13% off in probes$/);
  assert.deepEqual(system, {});
});

test("a fourth percentile, a failed probe, even arrivals, and faults each give their reason", async () => {
  const four = [0.5, 0.6, 0.7, 0.8].map((p) => ({ name: `commitLatency.p${100 * p}`, isAtClient: false, p }));
  const many = await fit(1, 1, four);
  assert.deepEqual(
    [many.refused, many.highest[0]],
    [{ "commitLatency.p80": "a sweep gets formulas for at most 3 percentiles" }, 0.7],
  );
  assert.match((await fit(null, 1)).refused[P99.name], /too long, or have failed requests/);
  const even = await fit(1, 1, [P99], {
    subject: subjectFor(RING, { arrivals: { process: "deterministic", rate: 100 } }),
  });
  assert.match(even.refused[P99.name], /only for Poisson arrivals/);
  const subject = { ...subjectFor(), system: { ...RING, faults: [{}] } as unknown as SystemSpec };
  assert.equal((await fit(1, 1, [P99], { subject })).refused[P99.name], "faults decide it");
  assert.deepEqual([even.highest, (await fit(1, 1, [])).highest], [[], []]);
});
