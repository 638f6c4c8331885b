/**
 * Tests alerting: delays against the model's bounds, duplicate notifications from two managers, and the
 * effect of `for`.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential, uniform } from "../../../core/distributions.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { models } from "../../../models/index.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { systemBuilder } from "../../system.ts";
import { monitoring } from "./monitoring.ts";

const build = systemBuilder(monitoring);
type Given = Omit<Parameters<typeof build>[0], "network">;
const HOUR = 3600;
const RTT = 0.001;

/** Runs a simulation and adds the alert delays to its result. */
function run(
  nodes: number,
  hours: number,
  given: Given,
  protocol = monitoring,
): RunResult & { readonly delays: readonly number[] } {
  const delays: number[] = [];
  const system = build({ network: networks.lan({ nodes, rtt: RTT }), ...given });
  const result = simulateRun(erased(protocol), system, null, {
    seed: 3,
    maxSeconds: hours * HOUR,
    observation: (name, value) => name === "alertDelay" && delays.push(value),
  });
  return { ...result, delays };
}

slow("alert delays stay within the model's bounds, and their mean is within 3% of the model's", () => {
  for (const given of [{}, { hold: 90, scrapeInterval: 30 }]) {
    const { delays } = run(203, 2, { ...given, problemLength: uniform(600, 1800) });
    const law = models.alertDelay(given);
    assert.ok(delays.length > 250);
    assert.ok(Math.min(...delays) > law.alertDelayMin && Math.max(...delays) < law.alertDelayMax + 4 * RTT);
    const mean = delays.reduce((sum, delay) => sum + delay, 0) / delays.length;
    assert.ok(Math.abs(mean / law.alertDelay - 1) < 0.03, `${mean} s, model ${law.alertDelay} s`);
  }
});

slow("two managers rarely send duplicates while connected, and always do while partitioned", () => {
  const apart = fault.cut({ links: [[2, 3], [3, 2]], at: 0 }); // biome-ignore format: two directions of one link
  assert.equal(run(24, 24, { managers: 2 }).own.repeatedPages, 0);
  // The second manager sends its state from 15 s earlier. If the group interval is shorter than that, the
  // first may have resolved the alert in the meantime (Alertmanager issue 2447).
  assert.ok(run(24, 2, { managers: 2, groupInterval: 10 }).own.repeatedPages > 0);
  // When partitioned, both managers notify the start and the end of each problem.
  const { repeatedPages } = run(24, 24, { managers: 2, faults: [apart] }).own;
  assert.ok(repeatedPages > 1.8 && repeatedPages < 2.2, `${repeatedPages}`);
  // Managers that ignore the notification log duplicate each other.
  const deaf = { ...monitoring, rules: { isNews: () => true } };
  assert.ok(run(24, 24, { managers: 2 }, deaf).own.repeatedPages > 1);
});

slow("a single manager never sends duplicates, however much alerts flap", () => {
  for (const oneGroup of [false, true])
    assert.equal(run(23, 12, { falseReadings: 0.05, oneGroup }).own.repeatedPages, 0);
});

test("reminders after the repeat interval are not duplicates, even while other groups notify", () => {
  const given = { problemLength: 3 * HOUR, repeatInterval: HOUR };
  assert.equal(run(13, 12, given).own.repeatedPages, 0);
});

slow("a restarted manager recovers the notification log from its peer", () => {
  const faults = [fault.crash({ node: 2, at: 4 * HOUR, lasts: 600 })];
  assert.ok(run(24, 24, { managers: 2, faults }).own.repeatedPages < 0.05);
});

slow("an alert that joins an already notified group waits for the next group interval", () => {
  const given = { problemLength: 20 * HOUR, betweenProblems: uniform(0, HOUR) };
  const [alone, together] = [false, true].map((oneGroup) => run(103, 2, { ...given, oneGroup }).delays);
  const mean = (delays: readonly number[]): number => delays.reduce((a, b) => a + b, 0) / delays.length;
  // Scraping and evaluation add 60 s on average. Then comes either the 30 s group wait or half of the 300 s
  // group interval.
  assert.ok(Math.abs(mean(alone) - 90) < 8, `${mean(alone)}`);
  assert.ok(Math.abs(mean(together) - 210) < 20, `${mean(together)}`);
});

slow("`for` suppresses false alerts, but misses more problems when scrapes are lost", () => {
  const noisy = { falseReadings: 0.1, betweenProblems: exponential(HOUR) };
  const [at0, at120] = [0, 120].map((hold) => run(53, 12, { ...noisy, hold }).own.falseAlertShare);
  assert.ok(at0 > 0.8 && at120 < 0.3, `${at0}, ${at120}`);
  const lossy = { faults: [fault.loss({ probability: 0.1 })], problemLength: 900 };
  const [quick, patient] = [0, 300].map((hold) => run(53, 12, { ...lossy, hold }).own.missedShare);
  assert.ok(quick > 0 && patient > 2 * quick, `${quick}, ${patient}`);
});

test("invalid settings are rejected", () => {
  assert.throws(() => run(3, 1, { managers: 2 }), {
    message:
      "monitoring: nodes must be >= 4 and < 1000 (a monitor, a receiver, 2 managers, and the targets), got 3",
  });
  assert.throws(() => run(9, 1, { scrapeInterval: 5 }), {
    message: "monitoring: scrapeTimeout must be <= scrapeInterval 5 s, got 10 s",
  });
});
