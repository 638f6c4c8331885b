import assert from "node:assert/strict";
import { test } from "node:test";
import type { Warning } from "../../core/warning.ts";
import { copies, interval } from "../../measure/diagnosis/runs.fixture.ts";
import type { Interval } from "../../statistics/interval.ts";
import type { SearchFindings } from "./facts.ts";
import type { Requirement } from "./requirements.ts";
import {
  formulaText,
  headlineOf,
  headroomText,
  measuredText,
  moneyText,
  reasonsOf,
  uncertaintyText,
} from "./sentences.ts";
import { crashOf, findings, MEAN, need, P90, trial, verdict } from "./sizing.fixture.ts";
import { LOST, type TargetVerdict } from "./target-verdict.ts";
import type { Trial } from "./trials.ts";

const { sought } = findings();
const CRASH = { scenario: crashOf(1) };
const headline = (more: Partial<SearchFindings>) => headlineOf(findings(more));
const reasons = (more: Partial<SearchFindings>) => reasonsOf(findings(more)).join(" ");
const measured = (judgements: TargetVerdict[], lost = 0) =>
  measuredText(trial(1, { judgements, lost }), "raft");

test("amounts have cents below $100, and thousands separators", () => {
  assert.deepEqual([99.5, 100, 100.4, 1_234_567.6].map(moneyText), ["99.50", "100", "100", "1,234,568"]);
});

test("the headline gives the result, the other parameters, and the cost", () => {
  assert.deepEqual(headline({ sought: { ...sought, highest: true } }), "up to 5 servers.");
  assert.deepEqual(
    headline({
      index: 0,
      points: [{ servers: 2, machine: "large", cores: 4 }],
      cost: { perMonth: 120, machines: 2 },
    }),
    "2 servers, large, cores = 4, $120 a month.",
  );
});

test("without a result, the headline names the scenario only if all misses share it", () => {
  const missing = (...misses: Trial[]) => headline({ index: null, misses, targets: ["A", "B"] });
  assert.deepEqual(headline({ impossible: "too slow" }), "No: too slow.");
  assert.deepEqual(missing(trial(9), trial(1)), "No: even 1 server does not meet A and B.");
  assert.deepEqual(
    missing(trial(9, { ...CRASH, point: { servers: 9, "db.replicas": 3, cores: 2 } })),
    "No: even 9 servers with db.replicas = 3 do not meet A and B while node 1 is down.",
  );
  assert.match(missing(trial("x", CRASH), trial("y", CRASH)), /^No: no .* while node 1 is down\.$/);
  assert.match(missing(trial("x"), trial("y", CRASH)), /in every scenario\.$/);
});

test("a trial is described by its failure, or its missed targets, or all targets", () => {
  const throughput = verdict("throughput >= 1/s");
  assert.deepEqual(measuredText(trial(1, { failure: "overload" }), "raft"), "overload");
  assert.match(
    measured([verdict(MEAN), throughput, verdict("latency(cart).p90 <= 1 s")]),
    /^mean 500 ms, throughput 0.5.*, latency of cart p90 500 ms$/,
  );
  assert.deepEqual(
    measured([throughput, verdict(MEAN, { isMet: false, estimate: interval(3, 2, 5) })]),
    "mean 2 to 5 s",
  );
  assert.deepEqual(
    measured([verdict(MEAN, { estimate: undefined })]),
    "too few samples to estimate the mean",
  );
});

test("losses are stated once, with the default limit only if they exceed it", () => {
  const requirement: Requirement = {
    reference: { measure: LOST, statistic: "mean" },
    dimension: "one",
    isUpper: true,
    limit: 0.005,
  };
  const textOf = (isMet: boolean) =>
    measured(
      [verdict(MEAN, { isMet }), { requirement, isMet, doubt: 0, estimate: interval(0.02, 0.01, 0.04) }],
      0.02,
    );
  assert.deepEqual(textOf(true), "mean 500 ms, 2% of the requests lost");
  assert.deepEqual(
    textOf(false),
    "mean 500 ms, 1% to 4% of the requests lost, against a default limit of 0.5%",
  );
});

test("a percentile stands alone if it supports the verdict, and is omitted if it contradicts it", () => {
  const estimates = [
    interval(0.7, 0.5, 1),
    interval(0.9, 0.5, 2),
    interval(2, 1, 3),
    interval(3, 2, 4),
    undefined,
  ];
  const shown = (target: string, isMet: boolean) =>
    estimates
      .map((estimate) =>
        measured([verdict(target, { isMet, estimate, late: interval(0.1) })])
          .match(/p90|slower/g)
          ?.join("+"),
      )
      .join(" ");
  assert.deepEqual(shown(P90, true), "p90 p90+slower p90+slower slower slower");
  assert.deepEqual(shown(P90, false), "slower p90+slower p90+slower p90 slower");
  assert.deepEqual(shown("clientLatency.p90 >= 1 s", true), shown(P90, false));
});

test("the late fraction stays between 0% and 100%, and mentions lost requests if there are any", () => {
  const textOf = (late: Interval, lost: number) =>
    measured([verdict(P90, { estimate: undefined, late })], lost);
  assert.deepEqual(textOf(interval(0.1, -0.1, 0.3), 0), "0% to 30% slower than 1 s");
  assert.match(textOf(interval(0.9, 0.7, 1.1), 0.5), /^70% to 100% lost or slower than 1 s/);
});

test("the reasons say whether a failure raises the size, and report the most demanding scenario", () => {
  const added = ["retries"];
  const alone = (servers: number) =>
    reasons({
      misses: [trial(4, CRASH)],
      needs: [
        need(trial(5), servers - 1, trial(servers)),
        need(trial(5, { ...CRASH, added })),
        need(trial(5, { scenario: crashOf(2), added }), 3),
      ],
    });
  assert.deepEqual(reasons({}), "4 are not enough (mean 4 ms). Measured: mean 5 ms.");
  assert.deepEqual(
    alone(5),
    "4 are not enough while node 1 is down (mean 4 ms). Measured while node 1 is down: mean 5 ms. Added to handle the failures: retries.",
  );
  assert.match(alone(4), /^4 are enough while nothing is down \(mean 4 ms\), but not while node 1/);
  assert.match(
    alone(3),
    /^3 are enough while nothing is down \(mean 3 ms\), but 4 are not enough while node 1/,
  );
  assert.match(reasons({ needs: [need(trial(5), null)] }), /^4 are not enough/);
  assert.deepEqual(reasons({ needs: [] }), "");
});

test("without a result, the busiest resource is named unless the failure already names it", () => {
  const bottleneck = { resource: "CPU", utilization: interval(0.8, 0.7, 0.9), demand: null };
  const missing = (more: Partial<Trial>) => reasons({ index: null, misses: [trial(9, more)] });
  assert.deepEqual(
    missing({ bottleneck }),
    "Measured: mean 9 ms. The busiest resource is the CPU, at 80% utilization.",
  );
  assert.deepEqual(
    missing({ bottleneck, failure: "full CPU", added: ["retries"] }),
    "Reason: full CPU. Added to handle the failure: retries.",
  );
  assert.deepEqual(missing({}), "Measured: mean 9 ms.");
  assert.match(
    reasons({ index: null, points: [{ servers: "x" }], misses: [trial("x"), trial("y", { bottleneck })] }),
    /^x misses .* y misses .* 80% utilization\.$/,
  );
});

test("a search for the lowest rate that ends at the first candidate suggests searching for the highest", () => {
  const suggests = (name: string, highest: boolean) =>
    reasons({ misses: [], sought: { ...sought, name, highest } }).includes("--highest");
  assert.deepEqual(
    [suggests("rate", false), suggests("rate", true), suggests("servers", false)],
    [true, false, false],
  );
});

test("a verdict with more doubt than allowed gets a caveat that names the cause", () => {
  const caveat = (more: Partial<Trial>) =>
    uncertaintyText(findings({ confidence: 0.75 }), [trial(5, { doubt: 0.251, ...more })]).join();
  const losses: Warning = { kind: "losses", message: "" };
  assert.deepEqual(caveat({ doubt: 0.25 }), "");
  assert.match(caveat({ warnings: [losses] }), /^5 meet the target by too small a margin/);
  assert.match(caveat({ isMet: false, isWhole: false }), /^5 miss the target, but .* too few rare events/);
  assert.match(caveat({ warnings: [losses, { kind: "short-run", message: "" }] }), /were too short/);
  for (const state of ["unsettled", "limit"] as const)
    assert.match(caveat({ state }), /never reached a steady state/);
});

test("a model's prediction is qualified by failures and by the features that it ignores", () => {
  const formula = { model: "m", title: "", value: 3, note: null, ignores: [] };
  assert.deepEqual(formulaText(findings(), formula), ["The analytical model (m) predicts 3."]);
  assert.match(
    formulaText(findings({ needs: copies(2, need(trial(5))) }), { ...formula, ignores: ["jitter"] })[0],
    /3 while nothing is down; it ignores jitter\.$/,
  );
  assert.match(
    formulaText(findings(), { ...formula, value: null, note: "unstable" })[0],
    /has no result: unstable/,
  );
  assert.deepEqual(formulaText(findings(), null), []);
});

test("there is headroom only if the same size handles more load", () => {
  assert.deepEqual(
    [4, 5, null].flatMap((index) => headroomText(findings({ withMoreLoad: { load: 1.2, index } }))),
    [
      "That leaves headroom for 20% more load.",
      "With 20% more load, you need 6.",
      "With 20% more load, even 9 would not be enough.",
    ],
  );
  assert.deepEqual(
    [findings(), findings({ index: null, withMoreLoad: { load: 1.2, index: 5 } })].flatMap(headroomText),
    [],
  );
});
