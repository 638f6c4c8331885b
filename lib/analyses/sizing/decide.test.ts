import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import { workload } from "../../core/spec/workloads.ts";
import { copies, deployment, lan, stub } from "../../measure/diagnosis/runs.fixture.ts";
import { station } from "../../protocols/builders.ts";
import { isShortSearch, Search, type SizingProblem } from "./decide.ts";
import type { SizingAnswer } from "./result.ts";
import { type Failure, NO_FAILURE } from "./scenarios.ts";
import { byRule, crashOf, model, P90, problem, type Rule, source, targets } from "./sizing.fixture.ts";
import type { Trial } from "./trials.ts";

async function solve(rule: Rule, more: Partial<SizingProblem> = {}): Promise<SizingAnswer> {
  const search = new Search(problem(more), byRule(rule));
  await search.find();
  return search.explain();
}
const needing =
  (live: number): Rule =>
  (servers, { down, load }) =>
    servers - down.length >= live * load;
const losing =
  (count: number): Failure =>
  () => [{ ...crashOf(...Array(count).keys()), asked: `${count}`, text: `${count} down` }];
const triedIn = ({ tried }: SizingAnswer, text = NO_FAILURE.text) =>
  tried.filter(({ scenario }) => scenario === text).map(({ point }) => point.servers);
const needsOf = ({ scenarios }: SizingAnswer) => scenarios.map(({ needs }) => needs);
const predicting = (...sizes: number[]) => ({
  ...source(),
  compared: sizes.map((size) => model(`needs ${size}`, ["commitLatency"], ({ servers }) => size / servers)),
});

test("the result survives every failure, and each scenario reports its own need", async () => {
  const result = await solve(needing(12), { failures: [losing(1), losing(3)], notes: ["A note."] });
  assert.deepEqual([result.answer, needsOf(result)], [{ servers: 15 }, [12, 13, 15]]);
  assert.match(
    String(result),
    /12 are enough while nothing is down \(mean 12 ms\), but 14 are not enough while 3 down.* A note\. With 10% more load, you need 17\.$/,
  );
});

test("the first and last candidates can be the result", async () => {
  assert.match(String(await solve(needing(0.5))), /^1 server\. Measured.* leaves headroom/);
  assert.match(String(await solve(needing(2))), /^2 servers\. 1 is not enough/);
  assert.match(String(await solve(needing(40))), /^40 servers\..* even 40 would not be enough/);
});

test("if no candidate passes, the last one explains why", async () => {
  const failures = [losing(1), losing(3)];
  const fragile = await solve(needing(38), { failures });
  assert.deepEqual([fragile.answer, needsOf(fragile)], [null, [38, 39, null]]);
  assert.match(fragile.headline, /even 40 servers .* while 3 down/);
  const hopeless = await solve(needing(41), { failures });
  assert.deepEqual([needsOf(hopeless), hopeless.scenarios[0].measured], [[null], "mean 40 ms"]);
});

test("an infeasible target takes no trial", async () => {
  const from = source(() => station({ network: lan(1), serviceTime: 1 }));
  const { tried, reasons, answer } = await solve(() => true, {
    from,
    requirements: targets(P90),
    notes: ["A note."],
  });
  assert.deepEqual([tried, reasons, answer], [[], [], null]);
});

test("the search starts at the first model that has a result, and repeats no trial", async () => {
  const log: Trial[] = [];
  const search = new Search(problem({ from: predicting(99, 21, 5) }), byRule(needing(21), log));
  await search.find();
  assert.deepEqual((await search.explain()).formula?.model, "needs 21");
  assert.deepEqual(
    log.map(({ point }) => point.servers),
    [21, 20, 23, 24],
  );
  const unaided = await solve(needing(21), { from: predicting(99, 98) });
  assert.deepEqual([unaided.formula?.model, triedIn(unaided)[0]], ["needs 99", 1]);
});

test("a model of commit latency is not used if any client is away from the leader", async () => {
  const load = workload.poisson(1, {
    clients: [
      { at: "leader", share: 0.5 },
      { at: "node 0", share: 0.5 },
    ],
  });
  assert.deepEqual(
    (await solve(needing(5), { from: { ...predicting(5), workloadAt: () => load } })).formula,
    null,
  );
});

test("with failures, the search jumps ahead if that skips four candidates and adds nodes", async () => {
  const startOf = async (count: number, more: Partial<SizingProblem> = {}) =>
    triedIn(await solve(needing(21), { failures: [losing(count)], ...more }), `${count} down`)[0];
  // 21 / (18/21) = 24.5 and 21 / (17/21) = 25.9.
  assert.deepEqual([await startOf(3), await startOf(4), await startOf(21)], [21, 25, 21]);
  assert.deepEqual(
    [await startOf(4, { from: source(() => ({ network: lan(21) })) }), await startOf(4, { highest: true })],
    [21, 21],
  );
});

test("as one of many parameters, the search starts at the last candidate and its survivors", async () => {
  const result = await solve(needing(30), { failures: [losing(10)], isOneOfMany: true });
  assert.deepEqual([triedIn(result)[0], triedIn(result, "10 down")], [30, [40, 39]]);
});

test("headroom is checked only for the lowest value of a single numeric parameter under load", async () => {
  for (const more of [
    { highest: true },
    { isOrdered: false },
    { isOneOfMany: true },
    { from: source(undefined, NO_CLIENTS) },
  ])
    assert.doesNotMatch(String(await solve(needing(5), more)), /more load/);
});

test("unordered candidates are tried one by one, and every earlier miss is explained", async () => {
  const more = { isOrdered: false, points: [..."13579"].map((servers) => ({ servers })) };
  assert.match(
    String(await solve((servers) => servers === 5, more)),
    /^servers = 5\. 1 misses[^.]*\. 3 misses[^.]*\. Measured/,
  );
  const split = await solve((servers, { down }) => servers === (down.length > 0 ? 3 : 5), {
    ...more,
    failures: [losing(1)],
  });
  assert.deepEqual([split.answer, needsOf(split)], [null, ["5", "3"]]);
});

test("the reported miss is the first conclusive one, or else the first", async () => {
  const reported = async (...doubts: number[]) => {
    const rule: Rule = (servers, { down }) =>
      servers > 5 || down.length === 0 || { isMet: false, doubt: doubts[down.length - 1] };
    return /while (\d) down/.exec(
      (await solve(rule, { failures: [losing(1), losing(2)], confidence: 0.75 })).reasons[0],
    )?.[1];
  };
  assert.deepEqual(
    [await reported(0.125, 0), await reported(0.126, 0), await reported(0.3, 0.2)],
    ["1", "2", "1"],
  );
});

test("a smaller candidate that lacks a scenario must pass the others of the same failure", async () => {
  const failure: Failure = ({ network }) => [
    crashOf(0),
    crashOf(0, 1),
    ...(network.placement.length >= 9 ? [crashOf(8)] : []),
  ];
  assert.deepEqual(needsOf(await solve(needing(5), { failures: [failure, losing(4)] })), [5, 6, 7, 7, 9]);
});

test("a proven overload is tried before the scenarios that need simulation", async () => {
  const { protocol } = stub({ demands: (_, { down }) => [{ resource: "pool", utilization: down.length }] });
  const log: Trial[] = [];
  const search = new Search(
    problem({ from: source(() => ({ protocol })), failures: [losing(1)], affordable: 5 }),
    byRule(needing(5), log),
  );
  assert.deepEqual(await search.canMeet(), false);
  assert.deepEqual(
    log.map(({ point, scenario }) => [point.servers, scenario.text]),
    [[5, "1 down"]],
  );
});

test("the cost is the one measured without failures, or else the machines' price", async () => {
  const from = source(() => ({ prices: { machineHour: 2 } }));
  const priced = await solve(needing(3), { from });
  const unmet = await solve(needing(99), { from });
  assert.deepEqual([priced.cost, unmet.cost], [{ perMonth: 3 * 2 * 730, machines: 3 }, null]);
  assert.deepEqual(
    [priced, unmet].map(({ reasons }) => reasons.join().includes("$")),
    [true, false],
  );
  assert.deepEqual(
    (await solve((_, { down }) => ({ monthlyCost: 50 + down.length }), { from, failures: [losing(1)] })).cost
      ?.perMonth,
    50,
  );
});

test("a search is short if either end of its range takes under 150,000 operations", () => {
  // A trial takes at least 48,000 operations, and a search takes two more trials than it has failures.
  const perSize = (count: (nodes: number) => number) =>
    isShortSearch(
      problem({ failures: [({ network }) => copies(count(network.placement.length), crashOf(0))] }),
    );
  assert.deepEqual(
    [perSize((nodes) => nodes), perSize((nodes) => 41 - nodes), perSize(() => 2)],
    [true, true, false],
  );
});

test("the headroom check stops at its first miss, even a marginal one", async () => {
  const result = await solve((_, { load }) => load === 1 || { isMet: false, doubt: 0.4 }, {
    failures: [losing(1)],
  });
  assert.deepEqual(triedIn(result, "1 down, with 10% more load"), []);
});

test("a scenario that the last candidate misses has no size, even if a smaller candidate passes it", async () => {
  const result = await solve((servers, { down }) => (down.length === 0) === (servers === 40), {
    failures: [losing(1)],
  });
  assert.deepEqual(needsOf(result), [40, null]);
});

test("a deployment gets advice on its overloads only if no candidate passes", async () => {
  const { protocol } = stub({
    deployment: deployment(),
    demands: () => [{ resource: "pool", utilization: 2, isBounded: true }],
  });
  for (const isMet of [true, false])
    assert.deepEqual(
      String(await solve(() => isMet, { from: source(() => ({ protocol })) })).includes("more replicas"),
      !isMet,
    );
});
