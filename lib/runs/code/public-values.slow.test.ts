import assert from "node:assert/strict";
import { test } from "node:test";
import { fitAmdahl, models, simulation, study } from "../../index.ts";
import { costly } from "../../slow.fixture.ts";
import { loadProtocol, VALUES } from "./load-protocol.ts";
import { currentCode } from "./protocol-code.ts";
import { libraryVersion } from "./public-values.ts";

const { mm1 } = models;

/** Defines a simulation that records a value which `predict` computes from the rate. */
const recording = (name: string, predict: (rate: number) => number) =>
  simulation(name, { rate: "300/s" }, (sim) => {
    const predicted = predict(sim.settings.rate);
    sim.arrivals(function* () {
      yield* sim.sleep(0.001);
      sim.record("predicted", predicted);
    });
  });

const codeOf = (name: string): string => currentCode(name) ?? assert.fail(`${name} has no code`);

costly(
  "a simulation names the public values that it calls, and gets their results on any thread",
  async () => {
    recording("written-out", (rate) => 0.002 / (1 - rate * 0.002));
    const calls = recording("calls-library", (arrivalRate) => {
      const inputs = { arrivalRate, serviceTime: 0.002 };
      return (models.mm1(inputs).responseTime + mm1(inputs).responseTime) / 2 + 0 * fitAmdahl.length;
    });
    assert.ok(codeOf("calls-library").length < codeOf("written-out").length + 2000);
    assert.doesNotMatch(codeOf("written-out"), /"api"/, "its workers need not load the whole library");
    for (const workers of [1, 2]) {
      const run = { seed: 1, runs: 5, operations: 50, warmUp: 0, workers, progress: false, warn() {} };
      const { rows } = await study(calls)
        .sweep({ rate: [100, 300] })
        .run(run);
      const means = rows.map(({ measures }) => Number(measures["predicted"]?.mean).toPrecision(6));
      assert.deepEqual(means, ["0.00250000", "0.00500000"]);
    }
  },
);

test("a copy that names public values is rejected by another version of the library", (t) => {
  const key = Symbol.for("protolab.version");
  const before = libraryVersion();
  t.after(() => Reflect.set(globalThis, key, before));
  Reflect.set(globalThis, key, "one");
  recording("versioned", (arrivalRate) => mm1({ arrivalRate, serviceTime: 0.001 }).responseTime);
  const code = codeOf("versioned");
  assert.match(code.slice(code.lastIndexOf(VALUES)), /"version":"one"/);
  Reflect.set(globalThis, key, "two");
  assert.throws(() => loadProtocol(`${code}\n// not yet loaded`), /differs from the worker's/);
});

test("a member that the user adds to a public object reaches the workers", async (t) => {
  const own = Object.assign(models, { mine: 7 });
  t.after(() => Reflect.deleteProperty(models, "mine"));
  const reads = recording("reads-added", () => own.mine);
  const run = { seed: 1, runs: 5, operations: 50, warmUp: 0, workers: 2, progress: false, warn() {} };
  const { rows } = await study(reads)
    .sweep({ rate: [100, 300] })
    .run(run);
  assert.equal(rows[1].measures["predicted"]?.mean, 7);
  assert.match(codeOf("reads-added"), /"mine"/);
});
