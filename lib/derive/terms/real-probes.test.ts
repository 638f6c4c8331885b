import assert from "node:assert/strict";
import { test } from "node:test";
import { holds, near, within } from "../../models/queueing/checks.fixture.ts";
import type { Operation } from "../../simulation/context.ts";
import { singleQueue, situationFor, systemFor } from "../bases.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import { screenedFor, subjectFor } from "../structures.fixture.ts";
import type { Screened } from "../trace/screening.ts";
import { IdleGaps } from "./idle-gaps.ts";
import { type IdleLatency, idleLatencyAt, nearby } from "./real-probes.ts";
import { withCosts, withInputs } from "./situation.ts";

test("probes visit the swept points in turn, with costs and loads within a factor of 1.25", () => {
  const situations = [situationFor(), situationFor()];
  const probes = nearby(subjectFor(), situations, 60);
  assert.deepEqual(
    probes.slice(0, 3).map(({ swept }) => situations.indexOf(swept)),
    [0, 1, 0],
  );
  const loads = probes.map(({ factor }) => factor);
  const delays = probes.map((one) => one.near.inputs["delay"] / 0.001);
  const sends = probes.map((one) => one.near.inputs["cpuSend"] / 20e-6);
  for (const factors of [loads, delays, sends]) {
    within(Math.min(...factors), 0.825, 0.025);
    within(Math.max(...factors), 1.2, 0.05);
  }
});

/** Measures a leader that computes for a time that depends on the request. */
function measured(timeOf: (position: number, operation: Operation) => number, reads = 0): IdleLatency {
  const system = scripted((position, operation) => ({ compute: timeOf(position, operation) }));
  const subject = subjectFor(system, { reads });
  return idleLatencyAt(screenedFor(subject), subject.at, 0.005) ?? assert.fail("no reply");
}

test("the idle latency leaves out the first two requests, and weighs reads and writes exactly", () => {
  near(measured((position) => (position <= 2 ? 0.004 : 0.001)).commit, 0.00103, 1e-6);
  const mix = measured((_, operation) => (operation.kind === "read" ? 0.001 : 0.005), 0.25);
  near(mix.commit, 0.00403, 1e-6);
  near(mix.client, 0.00403, 1e-6);
});

test("an idle latency that varies is averaged over 400 requests", () => {
  near(measured((position) => (position === 4 ? 0.004 : 0)).commit, 30e-6 + 0.004 / 400, 0.005);
});

test("the gap between the measured and the counted idle latency scales with the costs", () => {
  const { screened } = singleQueue();
  const swept = situationFor(screened.subject);
  const gaps = new IdleGaps(screened, systemFor({ idleLatency: "cpuSend", clientTrip: "0" }), false);
  assert.equal(gaps.worstRatio(), 1);
  near(gaps.at(swept, withCosts(swept, { cpuSend: 3 })), 30e-6, 1e-6);
  const closer = withCosts(swept, { cpuSend: 2 });
  near(gaps.at(closer, closer), 10e-6, 1e-6);
  near(gaps.worstRatio(), 1.5, 1e-6);
});

test("six requests suffice if they agree within 0.1%, and many messages shorten the average", () => {
  const requestsFor = (extra: number, changes: Partial<Screened> = {}): number => {
    let last = 0;
    const subject = subjectFor(
      scripted((i) => {
        last = i;
        return { compute: 0.00097 + (i === 4 ? extra : 0) };
      }),
    );
    idleLatencyAt(screenedFor(subject, changes), subject.at, 0.001);
    return last - 2;
  };
  assert.deepEqual(
    [requestsFor(0.9e-6), requestsFor(1.1e-6), requestsFor(0, { behavior: "mixed", messages: 399 })],
    [6, 400, 140],
  );
});

test("if there are more swept points than probes, they are drawn from all of them", () => {
  const situations = Array.from({ length: 40 }, (_, index) => withInputs(situationFor(), { index }));
  const visited = nearby(subjectFor(), situations, 10).map(({ swept }) => swept.inputs["index"]);
  holds(Math.max(...visited) >= 20, `visited ${visited}`);
});
