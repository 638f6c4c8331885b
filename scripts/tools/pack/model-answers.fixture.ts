/**
 * Evaluates every built-in model at sample inputs, so that the sources can be compared with the built
 * package.
 */

import { randomStreams } from "../../../lib/core/random/random.ts";
import type { AnyModel, ModelInput, NumberInput } from "../../../lib/formula/model.ts";
import { modelIndex, models } from "../../../lib/models/index.ts";

/** A typical value for each dimension. Most models are stable near these values. */
const TYPICAL = { rate: 4, time: 0.05, bandwidth: 1e7, size: 1000, one: 0.5, timePerByte: 1e-9 } as const;
const LAW = "exponential(mean=100 ms)";
/** Maximum number of points to sample when looking for three stable ones. */
const TRIES = 40;
const LINKS = [
  { out: 0.005, back: 0.006 },
  { out: 0.01, back: 0.02 },
];

/**
 * Sample values for structured inputs, keyed by type and unit. They describe three nodes, stations, or
 * classes.
 */
const STRUCTURED: Readonly<Record<string, unknown>> = {
  "rates 1/s": [2, 3, 1],
  "times s": [0.05, 0.02, 0.1],
  "scvs 1": [1, 0.5, 2],
  "distribution s": LAW,
  "distributions s": [LAW, "exponential(mean=10 ms)"],
  "counts 1": [1, 2, 3],
  "shares 1": [0.1, 0.02, 0.3],
  "matrix 1": [
    [0, 0.5, 0.2],
    [0, 0, 0.3],
    [0.1, 0, 0],
  ],
  "matrix s": [
    [0, 0.03, 0.08],
    [0.03, 0, 0.05],
    [0.08, 0.05, 0],
  ],
  "links s, s": LINKS,
  "disk s, bit/s": { fsync: LAW, bandwidth: 1e9 },
  "slotWaits 1, s": [],
  "delays s": [
    [0, 0.015, 0.04],
    [0.015, 0, 0.025],
    [0.04, 0.025, 0],
  ],
  "places 1, 1, s": [{ replica: 0, share: 1, roundTrip: 0.002 }],
  "keys 1, 1": [{ share: 1, keys: 100 }],
  "quorums sets": [
    [0, 1],
    [1, 2],
    [0, 2],
  ],
  "mix share": 0.5,
  "leader as there": { links: LINKS, arrivalRate: 100 },
};

type Point = Readonly<Record<string, unknown>>;

/** Returns deterministic sample points within each input's domain. */
function samplePoints(model: AnyModel, count: number): Point[] {
  const random = randomStreams(7).stream(model.id);
  const value = (input: ModelInput): unknown => {
    if (input.kind === "structured") {
      const { type, unit } = input as { readonly type: string; readonly unit: string };
      return STRUCTURED[`${type} ${unit}`];
    }
    if (input.kind === "choice") return input.choices[random.integer(input.choices.length)];
    const p = input as NumberInput;
    const lowest = p.min ?? p.above ?? 0;
    const typical = p.integer ? random.integer(6) : TYPICAL[p.dimension] * 0.2 * 20 ** random.uniform();
    const highest = p.max ?? p.below ?? Number.POSITIVE_INFINITY;
    return lowest + typical < highest ? lowest + typical : lowest + (highest - lowest) * random.uniform();
  };
  return Array.from({ length: count }, () =>
    Object.fromEntries(
      Object.entries(model.inputs)
        .filter(([, input]) => input.default === undefined || random.integer(3) === 0)
        .map(([name, input]) => [name, value(input)]),
    ),
  );
}

/** Returns the function's result, or its error as a string. */
function tried(ask: () => unknown): unknown {
  try {
    return ask();
  } catch (error) {
    return String(error);
  }
}

/**
 * Collects a model's results at up to three stable points and at the rejected ones, plus its LaTeX, source,
 * and grids.
 */
function answersOf(model: AnyModel): object {
  const stable: { readonly point: Point; readonly answer: unknown }[] = [];
  const refused: unknown[] = [];
  for (const point of samplePoints(model, TRIES)) {
    const answer = tried(() => model.evaluate(point));
    const isStable = typeof answer === "object" && (answer as { readonly stable: boolean }).stable;
    if (isStable) stable.push({ point, answer });
    else refused.push(answer);
    if (stable.length === 3) break;
  }
  // A few models are stable at none of the sampled points. For those, use the first sample.
  const [{ point }] = [...stable, { point: samplePoints(model, 1)[0] }];
  return {
    stable: stable.map(({ answer }) => answer),
    refused,
    latex: model.latex(),
    source: model.source,
    grids: gridsOf(model, point),
  };
}

/**
 * Evaluates a grid over the first numeric input: by default, skipping unstable points, and for one output
 * only.
 */
function gridsOf(model: AnyModel, point: Point): unknown {
  const column = Object.keys(point).find((name) => typeof point[name] === "number");
  if (column === undefined) return null;
  const middle = point[column] as number;
  const whole = (model.inputs[column] as NumberInput).integer === true;
  const values = [0, 1, 2, 3, 4].map((i) => (whole ? middle + i : middle * (1 + i / 4)));
  const [output] = Object.keys(model.outputs);
  const options = [{}, { unstable: "skip" }, { outputs: [output] }] as const;
  return options.map((option) => tried(() => model.table({ ...point, [column]: values }, option)));
}

/** Returns the results by model ID, plus the dimensional analysis verdicts of the textbook formulas. */
export function modelAnswers(): Readonly<Record<string, unknown>> {
  const { textbookDelay, textbookLoad } = models;
  return {
    ...Object.fromEntries([...modelIndex.values()].map((model) => [model.id, answersOf(model)])),
    verdicts: [textbookDelay.dimensionalVerdict, textbookLoad.dimensionalVerdict],
  };
}
