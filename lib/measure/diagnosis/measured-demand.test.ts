import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import { raft } from "../../protocols/builders.ts";
import { diagnose } from "./diagnose.ts";
import { evidenceOf } from "./evidence.ts";
import { stateByDemand } from "./measured-demand.ts";
import { endsAt, lan, PLAIN, type RunParts, runs, spread, startsAt, use } from "./runs.fixture.ts";
import type { Runs, Steadiness } from "./state.ts";

const RAFT = raft({ network: { ...lan(3), transport: "ideal" } });
const OPEN = { system: RAFT, canLengthen: true, longest: 80_000 };

/** Describes a run at 100/s in which the leader's link is 90% busy, and has a demand. */
const demanding = (demand: number, more: RunParts = {}): RunParts => ({
  scalars: { throughput: 90 / demand, egressUtilisation: 0.9, egressUtilisationMax: 0.9 },
  resources: [use("disk", 1, { batches: true }), use("outgoing link", 0.99), use("CPU", 0.1)],
  ...more,
});

function stateOf(each: RunParts | RunParts[], more: Partial<Runs> = {}): Steadiness | null {
  const all = runs(each, { ...OPEN, ...more });
  return stateByDemand(evidenceOf(all));
}

const within = (mean: number, halfWidth: number): RunParts[] =>
  spread(mean, halfWidth).map((demand) => demanding(demand));

test("a demand that is clearly above 101% is an overload of the named resource", () => {
  assert.deepEqual(stateOf(demanding(1.05)), {
    state: "unstable",
    reason:
      "demand on the outgoing link of node 0 is 105% of its capacity, so the backlog grows without bound",
  });
  startsAt(1.03, (mean) => stateOf(within(mean, 0.02)));
});

test("a demand ends a point if its whole interval is too close to capacity for the longest runs", () => {
  assert.deepEqual(stateOf(demanding(0.995)), {
    state: "unsettled",
    reason:
      "demand on the outgoing link of node 0 is 99.5% of its capacity, which is too close for runs of an automatic length to settle; lower the rate, or set operations",
    isFinal: true,
  });
  for (const longest of [80_000, 1e6])
    startsAt(1.002 - Math.sqrt(16 / longest), (mean) => stateOf(within(mean, 0.002), { longest }));
  endsAt(1.008, (mean) => stateOf(within(mean, 0.002)));
  assert.equal(stateOf(demanding(1.009), { longest: 1e9 })?.isFinal, true);
});

test("a wait that is a small part of the latency leaves the point to longer runs", () => {
  const wait = 0.99 ** 2 / (2 * 100 * 0.01);
  endsAt(wait / Math.sqrt(8) / 0.05, (latency) => stateOf(demanding(0.99, { values: [latency] })));
});

test("without an outlook on longer runs, only an overload is decided", () => {
  const { longest: _, ...search } = OPEN;
  const states = [0.995, 1.05].map((demand) => {
    const all = runs(demanding(demand), search);
    return stateByDemand(evidenceOf(all))?.state;
  });
  assert.deepEqual(states, [undefined, "unstable"]);
});

test("if another node than the leader is ever the busiest, the second half of the runs gives the demand", () => {
  const each = [0.9, 0.99].map((egressUtilisationMax) => ({
    scalars: { throughput: 80, egressUtilisation: 0.9, egressUtilisationMax },
    resources: [use("outgoing link", 0.1, { role: "proxy" }), use("outgoing link", 0.976)],
  }));
  assert.match(stateOf(each)?.reason ?? "", / is 122% of/);
  const receiving = { scalars: { throughput: 80 }, resources: [use("CPU", 0.2), use("incoming link", 1)] };
  assert.match(stateOf(receiving)?.reason ?? "", /incoming link of node 0 is 125% of/);
});

test("the demand decides nothing if it may depend on the load, or if the runs cannot be lengthened", () => {
  for (const more of [
    { system: PLAIN },
    { workload: workload.poisson(100, { reads: 0.5 }) },
    { workload: workload.closed(10) },
    { canLengthen: false },
  ])
    assert.equal(stateOf(demanding(1.05), more), null);
  assert.equal(stateOf(demanding(1.05, { resources: [] })), null);
});

test("a low throughput is no overload if the resource has idle time, or if the system is still filling", () => {
  startsAt(0.97, (busy) => stateOf(demanding(1.05, { resources: [use("outgoing link", busy)] })));
  endsAt(5, (latency) => stateOf(demanding(1.05, { values: [latency] })));
  assert.equal(stateOf([demanding(1.05), demanding(Number.POSITIVE_INFINITY)]), null);
});

test("the demand replaces only an unsettled state", () => {
  const correlated = [0.1, 0.3].map((latency) => demanding(0.995, { values: [latency] }));
  const { isFinal, warnings } = diagnose(runs(correlated, OPEN));
  assert.deepEqual([isFinal, warnings[0].code], [true, "unsettled"]);
  assert.equal(diagnose(runs(demanding(0.995), OPEN)).state, "steady");
});
