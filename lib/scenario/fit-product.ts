/**
 * `protolab fit PRODUCT FILES`: calibrates a product's CPU time, delays, and stalls from the user's benchmark
 * results.
 */

import { checkNames, DataError, DomainError, show, UsageError } from "../core/errors.ts";
import { readSettings } from "../core/settings/setting-texts.ts";
import { quoted } from "../core/shell-word.ts";
import { columns } from "../core/terminal-text.ts";
import { formatInline, formatQuantity, parseQuantity } from "../core/units.ts";
import {
  benchmarkFailures,
  benchmarkSetup,
  measuredThroughput,
  typicalLatency,
  typicalWrite,
} from "../input/benchmarks/benchmark-output.ts";
import { stallsInTrace } from "../input/latency/trace.ts";
import { type Calibration, inSecondsPerByte } from "../products/calibration.ts";
import type { Assignments, Product } from "../products/product.ts";
import { fileExists } from "./files.ts";

const READERS = { latency: typicalLatency, write: typicalWrite, throughput: measuredThroughput } as const;

/** Allowance for rounding when the number of requests in flight is estimated from a tool's output. */
const IN_FLIGHT_SLACK = 1.5;
/** A latency gets a warning if the tool's rounding step is more than this fraction of it. */
const COARSE = 0.1;

/** One part of a calibration: its settings, the rows of measured values, and its warnings. */
interface Part {
  readonly settings: Assignments;
  readonly rows: readonly (readonly string[])[];
  readonly warnings: readonly string[];
}
const NOTHING: Part = { settings: {}, rows: [], warnings: [] };

const time = (seconds: number): string => formatQuantity(seconds, "time");

/**
 * Checks that a file holds the kind of benchmark that was asked for, and returns warnings about it.
 *
 * @throws DataError if the run had the wrong number of clients, pipelined requests, or many errors
 */
function checkRun(file: string, what: keyof typeof READERS, value: number): string[] {
  const warnings = benchmarkFailures(file);
  if (what === "write") return warnings.map((warning) => `${file}: ${warning}`);
  const { clients, inFlight, resolution = 0 } = benchmarkSetup(file);
  const many = Math.round(inFlight ?? 0);
  if (what === "latency" && (clients ?? 1) !== 1)
    throw new DataError(`${file}: latency benchmark must have 1 client, got ${clients}`);
  if (what === "throughput" && clients === 1)
    throw new DataError(
      `${file}: throughput benchmark must have enough clients to saturate the server, got 1`,
    );
  const allowed = what === "latency" ? 1 : (clients ?? Number.POSITIVE_INFINITY);
  // A latency that was rounded up must not count as a second client.
  const rounding = what === "latency" && value > 0 ? Math.max(0, 1 - resolution / 2 / value) : 1;
  if ((inFlight ?? 0) * rounding > IN_FLIGHT_SLACK * allowed)
    throw new DataError(
      `${file}: benchmark must have at most ${allowed} ${allowed === 1 ? "request" : "requests"} in flight, got about ${many} (throughput × latency); use ${what === "latency" ? "1 client and " : ""}no pipelining`,
    );
  if (what === "throughput" && inFlight !== undefined && inFlight < IN_FLIGHT_SLACK)
    warnings.push("only about 1 request was in flight, so the server was probably not saturated");
  if (what === "latency" && resolution > COARSE * value)
    warnings.push(`the tool rounds to steps of ${time(resolution)}, so ${time(value)} is imprecise`);
  return warnings.map((warning) => `${file}: ${warning}`);
}

/** Derives the CPU time per byte from the latencies of a small and a large request. */
function fitBytes(where: string, { large }: Calibration, small: string, named: Assignments): Part {
  const { large: file, sizes } = named;
  if (file === undefined && sizes === undefined) return NOTHING;
  if (file === undefined) throw new UsageError(`${where}: sizes has no effect without large=FILE`);
  if (large === undefined)
    throw new UsageError(`${where}: large has no effect, because this product has no cost per byte to fit`);
  const given = sizes?.split(",").map((size) => parseQuantity(`${where}: sizes`, size.trim(), "size"));
  const bytes = given ?? [small, file].map((one, i) => benchmarkSetup(one).bytes ?? large.sizes[i]);
  if (bytes.length !== 2 || !(bytes[0] >= 0 && bytes[1] > bytes[0]))
    throw new UsageError(
      `${where}: sizes must be a small and a larger size, such as 100B,100kB, got ${show(sizes ?? bytes.join())}`,
    );
  const [fast, slow] = [small, file].map(typicalLatency);
  const warnings = checkRun(file, "latency", slow);
  if (slow <= fast)
    throw new DataError(
      `${file}: latency must be above the ${time(fast)} of the small request, got ${time(slow)}; use a larger value`,
    );
  const [from, to] = bytes.map((size) => formatQuantity(size, "size"));
  return {
    settings: { cpuPerByte: inSecondsPerByte((slow - fast) / (bytes[1] - bytes[0])), loopback: "true" },
    rows: [[`  values of ${to} instead of ${from}`, time(slow)]],
    warnings,
  };
}

/** Finds the stalls in a trace. The setting names the file, so that their whole distribution is used. */
function fitStalls(file: string | undefined): Part {
  if (file === undefined) return NOTHING;
  const stalls = stallsInTrace(file);
  if (stalls === null) return { ...NOTHING, warnings: [`${file}: no stall was found; record longer`] };
  const [summary, ...others] = stalls.notes;
  return {
    settings: { stalls: file },
    rows: [["  stalls", summary]],
    warnings: others.map((note) => `${file}: ${note}`),
  };
}

/**
 * Derives settings from benchmark files, which must be in the order that `protolab products` lists. The words
 * `large=FILE`, `sizes=SMALL,LARGE`, and `stalls=FILE` add the cost per byte and the stalls.
 */
export function fitProduct(
  { name, calibration }: Product,
  words: readonly string[],
): readonly [data: object, lines: readonly string[]] {
  const where = `fit ${name}`;
  if (calibration === undefined)
    throw new UsageError(
      `${where}: no calibration exists for this product yet; see npx protolab products ${name}`,
    );
  const isNamed = (word: string): boolean => /^\w+=/.test(word) && !fileExists(word);
  const named = readSettings(where, "each option", words.filter(isNamed));
  checkNames(where, "option", Object.keys(named), ["large", "sizes", "stalls"]);
  const files = words.filter((word) => !isNamed(word));
  const { measurements } = calibration;
  const needed = measurements.filter(({ isOptional }) => isOptional !== true).length;
  if (files.length < needed || files.length > measurements.length) {
    const wanted = measurements.map(({ of, isOptional }) => `${of}${isOptional ? " (optional)" : ""}`);
    throw new UsageError(
      `${where}: needs one file for each benchmark (${wanted.join("; ")}), got ${files.length}. See npx protolab products ${name}`,
    );
  }
  const measured = files.map((file, i) => READERS[measurements[i].what](file));
  const checked = files.flatMap((file, i) => checkRun(file, measurements[i].what, measured[i]));
  let basic: Assignments;
  try {
    basic = calibration.settings(...measured);
  } catch (error) {
    throw error instanceof DomainError ? new DomainError(`${where}: ${error.message}`) : error;
  }
  const bytes = fitBytes(where, calibration, files[0], named);
  const stalls = fitStalls(named["stalls"]);
  const settings = { ...basic, ...bytes.settings, ...stalls.settings };
  const warnings = [
    ...new Set([
      ...checked,
      ...(calibration.warnings?.(...measured) ?? []),
      ...bytes.warnings,
      ...stalls.warnings,
    ]),
  ];
  const rows = measured.map((value, i) => [
    `  ${measurements[i].of}`,
    formatInline(value, measurements[i].what === "throughput" ? "rate" : "time"),
  ]);
  const options = Object.entries(settings).map(([key, text]) => `--set ${key}=${quoted(text)}`);
  return [
    { product: name, measured, settings, warnings },
    [
      `${name} on your machine`,
      ...columns([...rows, ...bytes.rows, ...stalls.rows]),
      ...warnings.map((warning) => `  warning: ${warning}`),
      "",
      `npx protolab simulate ${name} \\`,
      `  ${options.join(" ")}`,
    ],
  ];
}
