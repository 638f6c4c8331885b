import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import { endsAt, lan, PLAIN } from "../../measure/diagnosis/runs.fixture.ts";
import { balancer, station } from "../../protocols/builders.ts";
import { infeasibilityReason } from "./impossibility.ts";
import { MEAN, P90, problem, source, targets } from "./sizing.fixture.ts";

const queue = (serviceTime = 1) => station({ network: lan(1), serviceTime });
const reasonOf = (texts: string[], from = source(() => queue())) =>
  infeasibilityReason(problem({ from, requirements: targets(...texts) }));

test("with exponential service, a p90 below ln 10 times the mean is infeasible", () => {
  endsAt(Math.LN10, (limit) => reasonOf([`clientLatency.p90 <= ${limit} s`]));
  assert.deepEqual(reasonOf([`clientLatency.p90 <= ${Math.LN10 - 1e-5} s`]), null);
  assert.match(
    String(reasonOf([MEAN, "clientLatency.p50 <= 1 s", P90])),
    /^37% of requests take longer than 1 s .*p90 target$/,
  );
});

test("only upper limits on percentiles of all requests' latency are ruled out", () => {
  for (const texts of [
    [MEAN],
    ["clientLatency.p90 >= 1 s"],
    ["latency(cart).p90 <= 1 s"],
    [P90, "failedShare <= 0.5"],
  ])
    assert.deepEqual(reasonOf(texts), null);
});

test("nothing is ruled out if service times are unknown, differ among candidates, or can be beaten", () => {
  for (const from of [
    source((servers) => (servers === 1 ? PLAIN : queue())),
    source((servers) => (servers === 40 ? PLAIN : queue())),
    source((servers) => queue(servers === 40 ? 2 : 1)),
    source(() => queue(), workload.poisson(1, { retry: 1 })),
    source(() => balancer({ network: lan(3), serviceTime: 1, hedgeDelay: 0.1 })),
  ])
    assert.deepEqual(reasonOf([P90], from), null);
});
