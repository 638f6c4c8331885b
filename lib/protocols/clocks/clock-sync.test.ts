import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/faults.ts";
import { networks } from "../../core/networks.ts";
import { RandomStream } from "../../core/random.ts";
import { ms } from "../../core/units.ts";
import { workload } from "../../core/workloads.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { clockSync } from "../builders.ts";
import { protocolNamed } from "../index.ts";
import { bestOverlap, clockRules, narrowest } from "./time-bounds.ts";

type Given = Omit<Parameters<typeof clockSync>[0], "network">;

/** Links of 1 ms; clocks are looked at once a second, at random. */
function run(nodes: number, given: Given = {}, operations = 2000): RunResult {
  const system = clockSync({ network: networks.lan({ nodes, oneWay: ms(1) }), ...given });
  return simulateRun(protocolNamed("clock-sync"), system, workload.poisson(1), { seed: 1, operations });
}

const near = (value: number, expected: number, tolerance = 1e-9): void =>
  assert.ok(Math.abs(value - expected) <= tolerance, `${value} is not ${expected}`);

test("a node that asks a server 1 ms away is off by what it drifts, and unsure by 1 ms and the worst drift", () => {
  const drifting = fault.clock({ node: 1, at: 0, drift: 1e-4 });
  const { own, messages, seconds } = run(2, { faults: [drifting] });
  // 30 s from one exchange to the next; the answer is as old as its way when it comes.
  near(own.clockErrorMax, 30 * 1e-4, 2e-5);
  near(own.uncertaintyP99, 0.001 + 0.99 * 30 * 200e-6, 7e-5);
  assert.equal(own.clockRight, 1);
  // One question and one answer a poll.
  near(messages.sent / seconds, 2 / 30, 2 / seconds + 1e-9);
});

test("a clock that drifts more than it should is wrong for part of the time", () => {
  // Unsure by 1 ms + t·200 µs/s and off by t·500 µs/s: wrong from t = 1/0.3 s on, of 30 s.
  const { own } = run(2, { faults: [fault.clock({ node: 1, at: 0, drift: 500e-6 })] });
  near(own.clockRight, 1 / 0.3 / 30, 0.02);
});

test("what a message takes at the least is known, and the uncertainty is less by it", () => {
  const { own } = run(2, { maxDrift: 0, leastDelay: ms(0.75) });
  near(own.uncertainty, ms(0.25));
});

test("of three servers one may show any time under TrueTime; who asks that one alone is as wrong", () => {
  const wrong = fault.clock({ node: 1, at: 0, offset: 10 });
  const agreed = run(6, { method: "truetime", servers: 3, faults: [wrong] }).own;
  assert.equal(agreed.clockRight, 1);
  assert.ok(agreed.clockErrorMax < 0.001);
  // Nodes 3 and 5 ask servers 0 and 2, node 4 the one that is wrong.
  const { own } = run(6, { servers: 3, faults: [wrong] });
  near(own.clockErrorMax, 10, 0.001);
  near(own.clockRight, 2 / 3);
});

test("an interval holds the true time whatever the two ways take, on clocks as wrong as they may be", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let i = 0; i < 1000; i++) {
    const [maxDrift, leastDelay] = [random.uniform() * 0.3, random.uniform()];
    const rate = 1 + (2 * random.uniform() - 1) * maxDrift;
    const [there, held, back, age] = Array.from({ length: 4 }, () => leastDelay + random.exponential());
    const exchange = { sent: 0, received: there, answered: there + held, back: rate * (there + held + back) };
    const interval = clockRules.bounds(exchange, { maxDrift, leastDelay });
    const later = clockRules.aged({ at: exchange.back, interval }, exchange.back + rate * age, maxDrift);
    const time = there + held + back + age;
    assert.ok(later.earliest <= time + 1e-9 && later.latest >= time - 1e-9);
  }
});

test("the interval that the most share is that of brute force", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let i = 0; i < 300; i++) {
    const intervals = Array.from({ length: 1 + random.integer(6) }, () => {
      const earliest = random.integer(10);
      return { earliest, latest: earliest + random.integer(5) };
    });
    const sharing = (time: number): number =>
      intervals.filter(({ earliest, latest }) => earliest <= time && latest >= time).length;
    const times = Array.from({ length: 60 }, (_, quarter) => quarter / 4);
    const most = Math.max(...times.map(sharing));
    const earliest = times.find((time) => sharing(time) === most) as number;
    const end = times.find((time) => time > earliest && sharing(time) < most) as number;
    assert.deepEqual(bestOverlap(intervals), { earliest, latest: end - 0.25 });
  }
  assert.equal(bestOverlap([]), null);
  assert.equal(narrowest([]), null);
});

test("nodes that are all servers are refused", () => {
  assert.throws(() => run(3, { servers: 3 }), {
    name: "DomainError",
    message: "clock-sync: nodes must be > servers 3, got 3",
  });
});
