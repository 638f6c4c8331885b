/**
 * `protolab fit PRODUCT FILES`: calibrates a product's CPU time and delays from the user's benchmark results.
 */
import { DomainError, UsageError } from "../core/errors.ts";
import { columns } from "../core/text-table.ts";
import { formatQuantity } from "../core/units.ts";
import {
  benchmarkFailures,
  measuredThroughput,
  typicalLatency,
  typicalWrite,
} from "../input/benchmark-output.ts";
import type { Product } from "../products/product.ts";

const READERS = { latency: typicalLatency, write: typicalWrite, throughput: measuredThroughput } as const;

/** Derives settings from benchmark files, which must be in the order that `protolab products` lists. */
export function fitProduct(
  { name, calibration }: Product,
  files: readonly string[],
): readonly [data: object, lines: readonly string[]] {
  if (calibration === undefined)
    throw new UsageError(
      `fit ${name}: nothing to fit, because this product's processing overhead is negligible`,
    );
  const { measurements } = calibration;
  const needed = measurements.filter(({ isOptional }) => isOptional !== true).length;
  if (files.length < needed || files.length > measurements.length) {
    const wanted = measurements.map(({ of, isOptional }) => `${of}${isOptional ? " (optional)" : ""}`);
    throw new UsageError(
      `fit ${name}: needs one file for each benchmark (${wanted.join("; ")}), got ${files.length}. See npx protolab products ${name}`,
    );
  }
  const measured = files.map((file, i) => READERS[measurements[i].what](file));
  let settings: Readonly<Record<string, string>>;
  try {
    settings = calibration.settings(...measured);
  } catch (error) {
    throw error instanceof DomainError ? new DomainError(`fit ${name}: ${error.message}`) : error;
  }
  const rows = measured.map((value, i) => [
    `  ${measurements[i].of}`,
    formatQuantity(value, measurements[i].what === "throughput" ? "rate" : "time"),
  ]);
  const notes = files.flatMap((file) => benchmarkFailures(file).map((note) => `${file}: ${note}`));
  const options = Object.entries(settings).map(([key, text]) => `--set ${key}="${text}"`);
  return [
    { product: name, measured, settings },
    [
      `${name} on your machine`,
      ...columns(rows),
      ...notes.map((note) => `  ${note}`),
      "",
      `npx protolab simulate ${name} \\`,
      `  ${options.join(" ")}`,
    ],
  ];
}
