import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import type { CompareSpec } from "../../measure/comparison/comparison.ts";
import { lan, PLAIN, SCHEDULED } from "../../measure/diagnosis/runs.fixture.ts";
import { station } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import { formulasFor, guessForSchedule, sizeWithModel } from "./formula.ts";
import { MEAN, model, P90, source, targets, upTo } from "./sizing.fixture.ts";

const predictors = (specs: CompareSpec[], texts: string[], isColocated = false) =>
  formulasFor(specs, PLAIN.protocol, targets(...texts), isColocated);
const sized = (spec: CompareSpec, ...texts: string[]) =>
  sizeWithModel(predictors([spec], texts)[0], targets(...texts), source(), upTo(200), "servers");
const mean = model("mean", ["clientLatency"], ({ servers }) => 20 / servers);
const quantile = model(
  "quantile",
  ["clientLatency", "clientLatencyQuantile"],
  ({ servers, probability = 0 }) => (100 * probability) / servers,
);

test("models must predict every target, and exact ones come first", () => {
  const mapped = {
    ...model("mapped", ["tail"]),
    map: [{ reference: targets(P90)[0].reference, output: "tail", tolerance: 0 }],
  };
  const specs = [mean, quantile, model("named", ["clientLatencyP90"]), mapped];
  const ranked = (...texts: string[]) =>
    predictors(specs, texts).map(({ spec, isExact }) => `${isExact ? "" : "~"}${spec.model.id}`);
  assert.deepEqual(ranked(P90), ["quantile", "named", "mapped", "~mean"]);
  assert.deepEqual(ranked(P90, MEAN), ["quantile", "~mean"]);
  assert.deepEqual(ranked(P90, "clientLatency.p50 <= 1 s"), ["~mean", "~quantile"]);
  assert.deepEqual(ranked("commitLatency.p90 <= 1 s"), []);
});

test("a protocol's built-in models follow the study's own, and all can read the system", () => {
  const [own, ...builtIn] = formulasFor([mean], "raft", targets(MEAN), true);
  assert.deepEqual(own.spec, mean);
  assert.ok(builtIn.length > 0 && builtIn.every(({ spec }) => spec.model.fromSystem !== undefined));
});

test("commit latency stands in for client latency only if the clients are at the leader", () => {
  const count = (target: string, isColocated: boolean) =>
    predictors([model("commit", ["commitLatency"])], [target], isColocated).length;
  assert.deepEqual([count(MEAN, true), count(MEAN, false), count("throughput >= 1/s", true)], [1, 0, 0]);
});

test("the result is the first candidate that reaches every limit", async () => {
  assert.deepEqual(await sized(mean, MEAN, "clientLatency <= 2 s"), {
    model: "mean",
    title: "mean",
    index: 19,
    isExact: true,
    value: 20,
    note: null,
    ignores: [],
  });
  assert.deepEqual(
    (
      await sized(
        model("rate", ["throughput"], ({ servers }) => 10 * servers),
        "throughput >= 70/s",
      )
    ).value,
    7,
  );
  assert.deepEqual(
    (
      await sized(
        model("stable", ["clientLatency"], ({ servers }) => (servers > 5 ? 0 : null)),
        MEAN,
      )
    ).value,
    6,
  );
  assert.deepEqual((await sized(quantile, P90)).value, 90);
});

test("a p99 is approximated as 4.6 times the mean, which leaves mean targets as they are", async () => {
  assert.deepEqual((await sized(mean, "clientLatency.p99 <= 1.001 s", "clientLatency <= 0.5 s")).value, 92);
});

test("a model without a result gives the reason", async () => {
  const { value, note } = await sized(mean, "clientLatency <= 1 ms");
  assert.deepEqual([value, note], [null, "no value meets the targets"]);
  assert.match(String((await sized({ ...mean, protocols: ["raft"] }, MEAN)).note), /^mean does not model/);
});

slow(
  "over a schedule, means are averaged over the requests, and percentiles through the late fraction",
  async () => {
    const spec = model(
      "linear",
      ["clientLatency", "clientLatencyP90"],
      ({ servers, rate }) => rate / servers,
    );
    const guess = (target: string, load = SCHEDULED.workload) =>
      guessForSchedule(predictors([spec], [target])[0], targets(target), source(undefined, load), upTo(200));
    // On a ramp from 50/s to 150/s, a request sees a mean rate of 108.3/s.
    assert.deepEqual(await guess(MEAN), 109 - 1);
    const rates = Array.from({ length: 100 }, (_, i) => 50.5 + i);
    const late = (servers: number) =>
      rates.reduce((sum, rate) => sum + (rate / 10_000) * 0.1 ** (servers / rate), 0);
    assert.deepEqual(
      await guess(P90),
      upTo(200).findIndex(({ servers }) => late(Number(servers)) <= 0.1),
    );
    assert.deepEqual(await guess(MEAN, workload.poisson(100)), null);
  },
);

test("a model that is unstable for every candidate finds no value", async () => {
  assert.deepEqual(
    (
      await sized(
        model("unstable", ["clientLatency"], () => null),
        MEAN,
      )
    ).note,
    "no value meets the targets",
  );
});

test("a result lists the settings that its model does not read", async () => {
  const from = source((servers) => station({ network: lan(1), servers, serviceTime: 0.001, places: 500 }));
  const reading = { ...mean, inputs: null, model: { ...mean.model, fromSystem: () => ({ servers: 20 }) } };
  const { ignores } = await sizeWithModel(
    predictors([reading], [MEAN])[0],
    targets(MEAN),
    from,
    upTo(30),
    "servers",
  );
  assert.match(ignores.join(), /places/);
});
