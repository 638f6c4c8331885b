import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { termOf } from "../algebra/read-term.ts";
import { textOf, valueAt } from "../algebra/terms.ts";
import { subjectOf } from "../trace/subject.ts";
import { closest, remainingAfter, utilizationOf, withIdleLoad } from "./idle-load.ts";
import { situationOf } from "./situation.ts";

test("each resource gets its own idle load before the busiest is chosen", () => {
  assert.equal(
    textOf(withIdleLoad(termOf("max(cpuDemand, linkDemand, diskDemand)"), termOf("f"))),
    "max(rate * cpuDemand + setupIdleCpu * f, rate * linkDemand + setupIdleLink * f, rate * diskDemand)",
  );
});

test("a timer that each request restarts fires once for each whole period in a gap", () => {
  const remaining = (rate: number): number => valueAt(remainingAfter("period"), { rate, period: 2 });
  // A gap lasts k periods or more with the probability 2^-k, so it has one whole period on average.
  near(remaining(Math.LN2 / 2), Math.LN2);
  near(remaining(1e-6), 1, 1e-5);
  assert.equal(remaining(1e6), 0);
});

test("a later form must be closer to the probe by 4%", () => {
  const chosen = (first: number): string => {
    const forms = [
      { term: termOf("first"), system: {} },
      { term: termOf("second"), system: { second: termOf("2") } },
    ];
    return textOf(closest(forms, { first }, 2).term);
  };
  assert.deepEqual([2.07, 2.09, 1.93, 1.91].map(chosen), ["first", "second", "first", "second"]);
});

test("heartbeats get a term once they add 5% to the load, and writes replace them", () => {
  // Three nodes take 30 µs for a write, and 20 µs every 50 ms for heartbeats.
  const utilizationAt = (rate: number): string => {
    const one = study(scenario("raft", { rate }));
    const subject = subjectOf(one.systemAt({}), one.workloadAt({}), { seed: 1, pause: async () => {} });
    const situations = [situationOf({ subject, point: subject.at }, false)];
    return textOf(
      utilizationOf(subject, { cpuDemand: termOf("3e-5") }, termOf("cpuDemand"), situations).term,
    );
  };
  assert.equal(utilizationAt(280), "rate * cpuDemand");
  assert.equal(utilizationAt(250), "rate * cpuDemand + setupIdleCpu * idleShare");
});
