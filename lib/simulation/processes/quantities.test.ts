import assert from "node:assert/strict";
import { test } from "node:test";
import { runOnce, simulation } from "../../index.ts";
import { runProcesses } from "../../scenario/processes.fixture.ts";
import { slow } from "../../slow.fixture.ts";

slow("each kind of quantity has its value by hand, as a whole and by label", () => {
  const { own, tallies } = runProcesses(function* (sim) {
    sim.ratio("perJob", "tries", "jobs");
    sim.record("offset", -3, { side: "a" });
    sim.record("offset", 1, { side: "b" });
    for (const isHit of [true, false, false, false]) sim.record("hit", isHit);
    sim.count("jobs", { side: "a" });
    sim.count("jobs", 3, { side: "b" });
    sim.count("tries", 6, { side: "a" });
    sim.count("sent [kB]", 5);
    yield* sim.sleep(2);
    sim.level("depth", 5, { side: "a" });
    sim.level("depth", 1, { side: "b" });
    yield* sim.sleep(4);
    sim.level("depth", 0, { side: "a" });
    yield* sim.sleep(4);
    sim.result("end", () => sim.now);
    if (sim.now < 0) sim.count("never");
    return { answer: 42 };
  });
  const expected = {
    offset: -1,
    "offset(side=a)": -3,
    hit: 0.25,
    jobs: 4,
    "jobs.rate": 0.4,
    "jobs.rate(side=b)": 0.3,
    perJob: 1.5,
    "perJob(side=a)": 6,
    "perJob(side=b)": 0,
    sent: 5000,
    "sent.rate": 4000,
    never: 0,
    depth: 1.4,
    "depth(side=a)": 2,
    "depth(side=b)": 0.8,
    end: 10,
    answer: 42,
  };
  for (const [name, value] of Object.entries(expected)) assert.equal(own[name], value, name);
  assert.deepEqual(tallies.hit, { events: 1, among: 4, isShare: true });
  assert.deepEqual(tallies["jobs.rate"], { events: 4, among: 10, isShare: false });
  assert.equal(tallies.sent, undefined, "bytes are not independent events");
});

test("a difference of clock readings is a time, and other values are plain numbers unless they name a unit", () => {
  const { quantities = {} } = runProcesses(function* (sim) {
    for (let i = 1; i < 20; i++) {
      const start = sim.now;
      yield* sim.sleep(sim.random.exponential());
      const took = sim.now - start;
      sim.record("took", took);
      sim.record("attempts", i);
      sim.record("size [kB]", i);
    }
  });
  assert.deepEqual(
    Object.values(quantities).map(({ dimension }) => dimension),
    ["time", "one", "size"],
  );
});

test("a difference that is recorded after another wait is a time only if its name has the unit", () => {
  const { quantities = {} } = runProcesses(function* (sim) {
    for (let i = 1; i < 20; i++) {
      const start = sim.now;
      yield* sim.sleep(sim.random.exponential());
      const stay = sim.now - start;
      yield* sim.sleep(sim.random.exponential());
      sim.record("plain", stay);
      sim.record("stay [s]", stay);
    }
  });
  assert.deepEqual([quantities.plain.dimension, quantities.stay.dimension], ["one", "time"]);
});

slow("a warm-up is not measured, and the duration starts after it", () => {
  const stepped = simulation("stepped", { warmUp: "4.5 s" }, function* (sim) {
    for (;;) {
      sim.level("second", sim.now);
      sim.count("ticks");
      yield* sim.sleep(1);
    }
  });
  const { own, seconds } = runOnce(stepped, { seed: 1, maxSeconds: 2 });
  assert.deepEqual([own.second, own.ticks, seconds], [(0.5 * 4 + 5 + 0.5 * 6) / 2, 2, 6.5]);
});

slow("draws have the means that their arguments give, and samples are distinct and uniform", () => {
  const { own } = runProcesses((sim) => {
    const { random } = sim;
    for (let i = 0; i < 20_000; i++) {
      const [first, second] = random.sample([0, 1, 2, 3], 2);
      sim.record("same", first === second);
      sim.record("second", second);
      sim.record("uniform", random.uniform(2, 6));
      sim.record("exponential", random.exponential(3));
      sim.record("square", (random.normal(1, 2) - 1) ** 2);
      sim.record("picked", random.pick([0, 1, 10], [5, 3, 2]));
      sim.record("heads", random.bernoulli(0.3));
      sim.record("drawn", sim.draw("uniform(min=1 kB, max=3 kB)"));
    }
  });
  const means = {
    same: 0,
    second: 1.5,
    uniform: 4,
    exponential: 3,
    square: 4,
    picked: 2.3,
    heads: 0.3,
    drawn: 2000,
  };
  for (const [name, mean] of Object.entries(means))
    assert.ok(Math.abs(own[name] - mean) <= 0.04 * mean, name);
});
