/**
 * `protolab fit latency|usl|PRODUCT FILE`: fits a distribution or model to measurements and reports the
 * error.
 */

import type { DistributionSpec } from "../core/distributions.ts";
import { DataError, UsageError, unknownName } from "../core/errors.ts";
import { quoted } from "../core/shell-word.ts";
import { columns, significant } from "../core/terminal-text.ts";
import { formatQuantity } from "../core/units.ts";
import { measuredLatency } from "../input/latency/file.ts";
import { fittedLaws } from "../input/latency/fit.ts";
import { scalingOfOne } from "../input/scaling-file.ts";
import { fitUsl, type UslInterval, type UslPoint } from "../models/queueing/usl-fit.ts";
import { productIndex } from "../products/index.ts";
import { findProtocol } from "../protocols/index.ts";
import { signedPercent } from "../views/tables/text-table.ts";
import { fitProduct } from "./fit-product.ts";
import { fitVllm } from "./fit-vllm.ts";

type Fitted = readonly [data: object, lines: readonly string[]];

/**
 * Fits a latency distribution, the universal scalability law, or a product's costs to measurements. Returns
 * the result both as data and as lines of text.
 */
export function fitFiles(what: string, paths: readonly string[]): Fitted {
  if (what === "kafka")
    throw new UsageError(
      "fit kafka: Kafka's benchmarks cannot be read; set cpuReceive, cpuSend, and cpuPerByte",
    );
  if (what === "vllm") return fitVllm(paths);
  const product = productIndex.get(what);
  if (product !== undefined) return fitProduct(product, paths);
  if (findProtocol(what) !== undefined)
    throw new UsageError(
      `fit ${what}: name costs and a target, as in fit ${what} cpuSend,cpuReceive --to capacity=40000/s`,
    );
  if (what !== "latency" && what !== "usl")
    throw unknownName("fit", "kind or product", what, ["latency", "usl", ...productIndex.keys()]);
  if (paths.length > 1) throw new UsageError(`fit ${what}: needs exactly one file, got ${paths.length}`);
  return what === "latency" ? fitLatency(paths[0]) : fitScaling(paths[0]);
}

const QUANTILES = { p50: 0.5, p90: 0.9, p99: 0.99, p999: 0.999 } as const;

/** Number of best-fitting distributions in the text table. The JSON output has all of them. */
const FITS_SHOWN = 4;
/** Minimum sample size for showing fits. Smaller samples cannot distinguish the distributions. */
const MIN_SAMPLES = 10;

function fitLatency(path: string): Fitted {
  const { distribution, count, notes } = measuredLatency(path);
  const quantiles = Object.fromEntries(
    Object.entries(QUANTILES).map(([name, p]) => [name, distribution.quantile(p)]),
  );
  const laws = fittedLaws(distribution).map(({ law, distribution: fitted, distance, p99Error }) => ({
    law,
    distance,
    p99Error,
    setting: settingOf(fitted.spec),
  }));
  const { mean, maximum } = distribution;
  const shown = Object.entries({ mean, ...quantiles, greatest: maximum });
  return [
    { count, mean, ...quantiles, greatest: maximum, laws, notes },
    [
      `${path}: ${count ?? "unknown number of"} latencies`,
      ...notes.map((note) => `  ${note}`),
      "",
      ...columns([shown.map(([name]) => name), shown.map(([, time]) => formatQuantity(time, "time"))]),
      "",
      ...(count !== null && count < MIN_SAMPLES
        ? [`Fitting a distribution needs at least ${MIN_SAMPLES} latencies.`]
        : [
            ...columns([
              ["distribution", "distance", "p99 error", "value for --set"],
              ...laws
                .slice(0, FITS_SHOWN)
                .map((law) => [law.law, law.distance.toFixed(3), signedPercent(law.p99Error), law.setting]),
            ]),
            "",
            "distance is the Kolmogorov-Smirnov statistic: the largest gap between the two CDFs, from 0 to 1.",
          ]),
      `To use the measured latencies directly: --set rtt=${quoted(path)}`,
    ],
  ];
}

/** Formats a distribution in the syntax of `--set`. */
function settingOf({ distribution, ...fields }: DistributionSpec): string {
  const parts = Object.entries(fields).map(([name, value]) => {
    if (typeof value !== "number") return `${name}=${settingOf(value as DistributionSpec)}`;
    return `${name}=${["scv", "shape"].includes(name) ? significant(value, 4) : `${significant(value * 1000, 4)} ms`}`;
  });
  return `${distribution}(${parts.join(", ")})`;
}

function fitScaling(path: string): Fitted {
  const { points: measured, notes } = scalingOfOne(path);
  const sizes = new Set(measured.map(({ nodes }) => nodes)).size;
  if (measured.length < 4 || sizes < 3)
    throw new DataError(
      `${path}: a fit needs at least 4 measurements at 3 different node counts, got ${measured.length} at ${sizes}`,
    );
  const { single, contention, coherency, peakNodes, intervals, atBound } = fitUsl(measured);
  const points = measured.map(({ nodes, throughput }) => {
    const fitted = (single * nodes) / (1 + contention * (nodes - 1) + coherency * nodes * (nodes - 1));
    return { nodes, throughput, fitted, error: fitted / throughput - 1 };
  });
  const row = (name: string, value: number | null, { low, high }: UslInterval): string[] => [
    name,
    value === null ? "none" : significant(value, 4),
    `${significant(low, 4)} to ${high === null ? "unbounded" : significant(high, 4)}`,
  ];
  return [
    { single, contention, coherency, peakNodes, intervals, atBound, points, notes },
    [
      `${path}: ${measured.length} measurements, universal scalability law`,
      ...notes.map((note) => `  ${note}`),
      "",
      ...columns([
        ["constant", "value", "95% confidence interval"],
        row("single", single, intervals.single),
        row("contention", contention, intervals.contention),
        row("coherency", coherency, intervals.coherency),
        row("peakNodes", peakNodes, intervals.peakNodes),
      ]),
      "",
      ...columns(
        [
          ["nodes", "throughput", "fitted", "error"],
          ...points.map((point) => [
            String(point.nodes),
            significant(point.throughput, 4),
            significant(point.fitted, 4),
            signedPercent(point.error),
          ]),
        ],
        [0, 1, 2, 3],
      ),
      ...(atBound.length === 0 ? [] : ["", ...boundNotes(atBound, measured)]),
    ],
  ];
}

/** Throughput per node must rise by this factor to count as more than rounding. */
const SUPERLINEAR = 1.01;

function boundNotes(atBound: readonly string[], measured: readonly UslPoint[]): string[] {
  const fewest = Math.min(...measured.map(({ nodes }) => nodes));
  const bestPerNode = (points: readonly UslPoint[]): number =>
    Math.max(...points.map(({ nodes, throughput }) => throughput / nodes));
  const gain = bestPerNode(measured) / bestPerNode(measured.filter(({ nodes }) => nodes === fewest));
  const notes = [`The fit held ${atBound.join(" and ")} at 0, and the intervals assume no negative values.`];
  if (atBound.includes("contention") && gain > SUPERLINEAR)
    notes.push(
      `The data scale better than linearly: throughput per node rises by up to ${significant(100 * (gain - 1), 2)}%. The fit cannot follow that, so its constants and its peak may be wrong.`,
    );
  return notes;
}
