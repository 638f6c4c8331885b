import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { clockSync } from "../builders.ts";
import { protocolNamed } from "../index.ts";
import { bestOverlap, clockRules, narrower } from "./time-bounds.ts";

type Given = Omit<Parameters<typeof clockSync>[0], "network">;

/** Runs with 1 ms links, and samples the clocks at random times, once per second on average. */
function run(nodes: number, given: Given = {}, operations = 2000): RunResult {
  const system = clockSync({ network: networks.lan({ nodes, oneWay: ms(1) }), ...given });
  return simulateRun(protocolNamed("clock-sync"), system, workload.poisson(1), { seed: 1, operations });
}

const near = (value: number, expected: number, tolerance = 1e-9): void =>
  assert.ok(Math.abs(value - expected) <= tolerance, `${value} is not ${expected}`);

slow(
  "with a server 1 ms away, the error is the actual drift, and the uncertainty is 1 ms plus the maximum drift",
  () => {
    const drifting = fault.clock({ node: 1, at: 0, drift: 1e-4 });
    const { own, messages, seconds } = run(2, { faults: [drifting] });
    // Polls are 30 s apart, and a reply is already 1 ms old when it arrives.
    near(own.clockErrorMax, 30 * 1e-4, 2e-5);
    near(own.uncertaintyP99, 0.001 + 0.99 * 30 * 200e-6, 7e-5);
    assert.equal(own.clockRight, 1);
    // Each poll is one request and one reply.
    near(messages.sent / seconds, 2 / 30, 2 / seconds + 1e-9);
  },
);

test("a clock that exceeds maxDrift is outside its interval part of the time", () => {
  // The uncertainty is 1 ms + t·200 µs/s and the error is t·500 µs/s, so the interval is wrong from t = 1/0.3
  // s to 30 s.
  const { own } = run(2, { faults: [fault.clock({ node: 1, at: 0, drift: 500e-6 })] });
  near(own.clockRight, 1 / 0.3 / 30, 0.02);
});

test("a known minimum delay reduces the uncertainty by that amount", () => {
  const { own } = run(2, { maxDrift: 0, leastDelay: ms(0.75) });
  near(own.uncertainty, ms(0.25));
});

slow(
  "TrueTime outvotes one of three servers that is far off, whereas a node that polls only that server inherits its error",
  () => {
    const wrong = fault.clock({ node: 1, at: 0, offset: 10 });
    const agreed = run(6, { method: "truetime", servers: 3, faults: [wrong] }).own;
    assert.equal(agreed.clockRight, 1);
    assert.ok(agreed.clockErrorMax < 0.001);
    // Nodes 3 and 5 poll servers 0 and 2. Node 4 polls the faulty one.
    const { own } = run(6, { servers: 3, faults: [wrong] });
    near(own.clockErrorMax, 10, 0.001);
    near(own.clockRight, 2 / 3);
  },
);

test("an interval contains the true time for any message delays and any drift within the bound", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let i = 0; i < 1000; i++) {
    const maxDrift = random.uniform() * 0.3;
    const leastDelay = random.uniform();
    const rate = 1 + (2 * random.uniform() - 1) * maxDrift;
    const [there, held, back, age] = Array.from({ length: 4 }, () => leastDelay + random.exponential());
    const exchange = { sent: 0, received: there, answered: there + held, back: rate * (there + held + back) };
    const interval = clockRules.bounds(exchange, { maxDrift, leastDelay });
    const later = clockRules.aged({ at: exchange.back, interval }, exchange.back + rate * age, maxDrift);
    const time = there + held + back + age;
    assert.ok(later.earliest <= time + 1e-9 && later.latest >= time - 1e-9);
  }
});

test("bestOverlap agrees with a brute-force search", () => {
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
});

test("the clock filter prefers the narrower interval, and the first of two equally wide ones", () => {
  const wide = { earliest: 0, latest: 4 };
  const narrow = { earliest: 1, latest: 2 };
  const alike = { earliest: 2, latest: 3 };
  assert.equal(narrower(null, wide), wide);
  assert.equal(narrower(wide, narrow), narrow);
  assert.equal(narrower(narrow, wide), narrow);
  assert.equal(narrower(narrow, alike), narrow);
});

test("a system with only servers is rejected", () => {
  assert.throws(() => run(3, { servers: 3 }), {
    name: "DomainError",
    message: "clock-sync: nodes must be > servers 3, got 3",
  });
});
