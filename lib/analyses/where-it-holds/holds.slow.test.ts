import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { staticSvg } from "../../charts/svg/svg.ts";
import { network, raft, scenario, study, workload } from "../../index.ts";
import { queue } from "../../scenario/queue.fixture.ts";
import type { ValidityBoundary } from "./holds-result.ts";
import { formula, MD1_LATENCY, MM1, RUN } from "./validity.fixture.ts";

function assertBrackets(
  { parameter, inside, outside }: ValidityBoundary,
  exact: number,
  width: number,
): void {
  const [a, b] = [inside[parameter], outside?.[parameter]].map(Number);
  assert.ok(
    (a - exact) * (b - exact) <= 0 && Math.abs(a - b) <= width,
    `${a} and ${b} must bracket ${exact}`,
  );
}

test("M/M/1 is within 5% of an M/D/1 queue up to 10% utilization, and overestimates the queueing", async () => {
  const compared = queue().compareWith(MM1, { tolerance: 0.05 });
  const result = await compared.whereItHolds({ ...RUN, over: { rate: [20, 700] }, grid: 5 });
  assert.deepEqual([result.holds, result.boundaries.length], ["partly", 1]);
  assertBrackets(result.boundaries[0], 100, 45);
  assert.match(
    result.headline,
    /^mm1Latency is within 5% of the simulated response time up to [89][.\d]*% utilization of the \w+ of node 0.* \(rate = \d+\/s; the boundary lies between \d+\/s and \d+\/s\)\.$/,
  );
  assert.deepEqual(
    result.missed.map(({ component, basis, missing }) => [component, basis, missing < 0]),
    [["cpuWait", "growth", true]],
  );
  const far = result.rows.filter(({ point }) => Number(point.rate) > 180);
  assert.deepEqual(new Set(far.map(({ runs }) => runs)), new Set([5]));
  assert.ok(result.rows.some(({ runs }) => runs > 5));
  const traced = 2 * 5 * 550;
  assert.equal(result.operations, traced + result.rows.reduce((sum, { runs }) => sum + 550 * runs, 0));
});

test("a region between two grid points is found if the error changes sign there", async () => {
  // The latency is within 5% of 1.25 ms from ρ = 3/11 to ρ = 5/13.
  const model = formula("constant", "1.25 * S");
  const result = await queue().whereItHolds({
    ...RUN,
    model,
    over: { rate: [50, 600] },
    grid: 2,
    maxRuns: 20,
  });
  assert.deepEqual(
    result.boundaries.map(({ holds }) => holds),
    ["above", "below"],
  );
  assertBrackets(result.boundaries[0], 3000 / 11, 110);
  assertBrackets(result.boundaries[1], 5000 / 13, 110);
  assert.match(result.headline, /time from .* up to /);
});

test("an exact model holds everywhere, and a wrong one nowhere", async () => {
  const search = { ...RUN, over: { rate: [4, 400] }, grid: 3 } as const;
  const exact = await queue().whereItHolds(search);
  assert.deepEqual([exact.model, exact.holds, exact.boundaries], ["stationLatency", "everywhere", []]);
  assert.deepEqual(
    exact.rows.map(({ point }) => point.rate),
    [4, 40, 400],
  );
  assert.match(exact.headline, /over the whole range, from rate = 4\/s to (39|40|41)% utilization/);
  const model = formula("halved", "S / 2", "rho < 1", { cpu: "S / 2", cpuWait: "0 * S" });
  const wrong = await queue().whereItHolds({ ...search, model });
  assert.match(wrong.headline, /^halved is not within 5% .* anywhere from rate = 4\/s to 400\/s\.$/);
  assert.match(wrong.details[0], /It underestimates CPU time: 500 us predicted, 1 ms simulated\.$/);
  assert.equal(wrong.holds, "nowhere");
});

test("overload is not agreement, and a model that is unstable too early fails there", async () => {
  const search = { ...RUN, over: { rate: { values: [100, 200, 400, 1200] } } };
  const early = await queue().whereItHolds({ ...search, model: formula("early", MD1_LATENCY, "rho < 0.3") });
  assert.deepEqual(
    early.rows.map(({ verdict }) => verdict),
    ["inside", "inside", "outside", "overloaded"],
  );
  assert.match(
    early.details[0],
    /^At rate = 400\/s, the model is unstable .* but the simulation is steady\.$/,
  );
  const over = { rate: [1100, 1200] } as const;
  const never = await queue().whereItHolds({
    ...RUN,
    over,
    grid: 2,
    model: formula("never", "S", "rho < 9"),
  });
  assert.match(never.details[0], /the model predicts a steady state, but demand on the .* is at least 110%/);
  assert.equal(never.operations, 0);
});

thorough("a rate without a range is searched up to the capacity of each system", async () => {
  const over = { serviceTime: ["1 ms", "4 ms"], rate: "auto" } as const;
  const result = await queue().whereItHolds({ ...RUN, model: MM1, over, grid: 2, refine: 1, maxRuns: 5 });
  for (const { point, load } of result.rows)
    assert.ok(Math.abs((Number(point.rate) * Number(point.serviceTime)) / Number(load) - 1) < 0.02);
  assert.deepEqual(
    result.rows.map(({ load }) => load),
    [0.01, 0.95, 0.01, 0.95],
  );
  assert.match(staticSvg(result.plot()), /percentage of capacity/);
});

thorough(
  "an integer parameter is resolved to neighbors, and a fraction is not mistaken for one",
  async () => {
    const short = { ...RUN, operations: 100, grid: 2 };
    const cluster = study(
      scenario("raft", { rtt: "1 ms", rate: "100/s", payload: "16 KiB", transport: "ideal" }),
    );
    const nodes = await cluster.whereItHolds({
      ...short,
      model: "rttPlusFsync",
      tolerance: 0.38,
      over: { nodes: [3, 9] },
    });
    // The leader's quorum is complete after ⌊n/2⌋ transmissions of 0.13 ms, so the third exceeds the tolerance.
    assert.deepEqual([nodes.boundaries[0].inside, nodes.boundaries[0].outside], [{ nodes: 5 }, { nodes: 6 }]);
    const scv = await queue({ rate: 10 }).whereItHolds({
      ...short,
      over: { serviceScv: [0, 1] },
      grid: 3,
      tolerance: 0.5,
    });
    assert.equal(scv.rows[1].point.serviceScv, 0.5);
  },
);

test("a search reports progress, and stops with the signal's reason", async () => {
  const stop = new AbortController();
  const onProgress = ({ done }: { done: number }): void =>
    void (done >= 5 && stop.abort(new Error("enough")));
  const search = queue().whereItHolds({ ...RUN, over: { rate: [20, 700] }, signal: stop.signal, onProgress });
  await assert.rejects(search, /^Error: enough$/);
});

test("bad input is rejected before any simulation", async () => {
  const onProgress = (): void => assert.fail("simulated");
  const over = { rate: [10, 20] };
  const system = raft({ network: network.lan({ nodes: 3, rtt: 0.001 }) });
  const typed = study({ system, workload: (p) => workload.poisson(p.rate ?? 10) });
  const two = queue()
    .compareWith(MM1, { tolerance: 0.1 })
    .compareWith(formula("bare", "S"), { tolerance: 0.1 });
  for (const [from, options, message] of [
    [queue(), {}, /over must name one or two parameters/],
    [queue(), { over: "servers" }, /servers needs a range/],
    [queue(), { over: { rate: [20, 10] } }, /rate must go from low to high/],
    [queue(), { over: { rat: [10, 20] } }, /unknown setting "rat"/],
    [queue(), { over, tolerence: 0.1 }, /did you mean tolerance/],
    [queue(), { over, tolerance: -1 }, /tolerance must be finite and >= 0/],
    [queue(), { over, model: "commitLatency = k; k = ? ms" }, /only a sweep fits constants/],
    [queue(), { over, model: "zabCommitLatency" }, /must apply somewhere in the range/],
    [queue(), { over, measure: "dataRate" }, /must predict dataRate|no default model/],
    [queue().sweep({ servers: [1, 2] }), { over }, /servers must have one value or be listed in over/],
    [two, { over }, /model must name one of the compared models \(mm1Latency, bare\)/],
    [typed, { over }, /raft has no default model/],
    [typed, { over: { payload: [1, 9] } }, /payload changes neither the system nor the workload/],
  ] as const)
    await assert.rejects(from.whereItHolds({ ...RUN, onProgress, ...options } as never), message);
});

test("an error that is the same everywhere is not blamed on a component that barely changes", async () => {
  const { missed } = await study(scenario("raft", { rate: "100/s", fsync: "1 ms" })).whereItHolds({
    ...RUN,
    model: "rttPlusFsync",
    over: { rtt: ["0.1 ms", "10 ms"] },
    grid: 2,
    refine: 2,
  });
  assert.ok(missed.length > 0);
  for (const { simulated, missing } of missed)
    assert.ok(simulated > 0.4 * missing, `${simulated} of ${missing}`);
});
