/** A chart never lets a prediction or an empty slot pass for a simulated value. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { captionOf } from "../../charts/caption.ts";
import type { Figure } from "../../charts/figure.ts";
import { viewOf } from "../../charts/svg/view.ts";
import { models } from "../../models/index.ts";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";
import type { StudyResult } from "../../study/study-result.ts";
import { defaultFigures } from "./result-figure-set.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 200, warmUp: 50 } as const;

const signsIn = (figure: Figure): string[] =>
  viewOf(figure).traces.flatMap(({ mode, text }) => (mode === "text" ? text : []));
const diamondsIn = (figure: Figure): number =>
  viewOf(figure).traces.flatMap(({ marker, x }) => (marker.symbol === "diamond" ? x : [])).length;

test("a category that was not measured gets a sign instead of its prediction", async () => {
  const result = await study(scenario("failure-detector", { crashAt: "none" }))
    .sweep({ detector: ["fixed-timeout", "phi-accrual"] })
    .run({ seed: 1, workers: 1, progress: false, runs: 5 });
  const { mistakeRate, ...others } = defaultFigures(result as unknown as StudyResult);
  assert.deepEqual([signsIn(mistakeRate), diamondsIn(mistakeRate)], [["n/a"], 1]);
  assert.match(captionOf(mistakeRate), /None occurred in any run/);
  assert.doesNotMatch(captionOf(mistakeRate), /--fault/);
  assert.match(captionOf(Object.values(others)[0]), /No simulated value at phi accrual/);
});

test("a sweep that is overloaded everywhere marks each point, on an axis without values", async () => {
  const result = await study(scenario("station", { serviceTime: "10 ms" }))
    .sweep({ rate: [200, 300, 400] })
    .run(RUN);
  const marks = viewOf(result.plot()).traces.filter(({ marker }) => /^triangle/.test(`${marker.symbol}`));
  assert.deepEqual(
    marks.flatMap(({ x }) => x),
    [200, 300, 400],
  );
  assert.deepEqual(result.plot().layout.yaxis?.tickvals, []);
});

test("a series keeps its slot where it was not simulated", async () => {
  const result = await study(scenario(["raft", "zab"]))
    .sweep({ nodes: [3, 5, 7] })
    .filter(({ system, nodes }) => system === "raft" || nodes < 7)
    .run(RUN);
  assert.deepEqual(signsIn(result.plot({ bars: true })), ["n/a"]);
  assert.deepEqual(signsIn(result.plot({ bars: true, at: { nodes: [3, 5] } })), []);
});

test("coinciding errors stand side by side, and a caption states the mix of requests", async () => {
  const result = await study(scenario("quorum-store", { nodes: 5, readShare: 0.5 }))
    .sweep({ read: [1, 2, 3], write: [1, 3] })
    .run(RUN);
  assert.match(captionOf(result.plot()), /Reads are 50% of the operations/);
  const [one, other] = viewOf(result.comparisonPlot()).traces.filter(({ error_y }) => error_y);
  assert.ok(Number(one.x[0]) < 1 && Number(other.x[0]) > 1 && Number(other.x[0]) < 1.05);
  const { system, workload } = result.rows.find(({ point }) => point.read === 3 && point.write === 1) ?? {};
  assert.throws(
    () => models.consistencyPrice.fromSystem?.(system as never, workload as never),
    /read must equal write/,
  );
});

thorough("a p99 that would hide the mean is left out, and a model's miss is stated", async () => {
  const plotted = async (rate: number[], factor: number): Promise<Figure> => {
    const raft = study(scenario("raft")).sweep({ rate });
    const subject = factor === 1 ? raft : raft.compareWith({ commitLatency: () => factor * 0.000_54 });
    return (await subject.run({ ...RUN, operations: 2000 })).plot();
  };
  const hasTail = (figure: Figure): boolean => figure.data.some(({ name }) => name?.includes("p99"));
  assert.equal(hasTail(await plotted([1, 2, 3], 1)), false);
  assert.equal(hasTail(await plotted([1, 2, 20_000], 1)), true);
  assert.match(captionOf(await plotted([1, 2, 3], 2)), /The simulation is up to 5\d% off the model/);
  assert.doesNotMatch(captionOf(await plotted([1, 2, 3], 1)), /off the model/);
});
