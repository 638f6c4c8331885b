/** Compares a product's simulated latency with one measured run. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { Cases, ReproduceContext } from "./case.ts";
import { clientLatency, runRanges } from "./client-latency.ts";

export type Row = Readonly<Record<string, string | number>>;

/** The measured bandwidth limits applied to IP packets, which have 52 B of headers. */
export const IP_PACKETS = { payload: 1448, overhead: 52 } as const;

const TAIL_NOTE =
  "where it differs: the p99 of a run of a few seconds depends on the few stalls that it met, and no stalls are simulated";

/** Builds the load of a row from its `mode` and `clients_or_rate` columns. */
export const loadOf = (row: Row, options: Parameters<typeof workload.closed>[1]): WorkloadSpec =>
  row["mode"] === "open"
    ? workload.poisson(Number(row["clients_or_rate"]), options)
    : workload.closed(Number(row["clients_or_rate"]), options);

/** Describes a row's load, such as `50/s` or `8 clients`. */
export const loadText = ({ mode, clients_or_rate: count }: Row): string =>
  mode === "open" ? `${count}/s` : `${count} ${count === 1 ? "client" : "clients"}`;

/** One measured run and the simulation that predicts it. */
interface Point {
  readonly name: string;
  readonly row: Row;
  readonly system: SystemSpec;
  readonly load: WorkloadSpec;
  /** Whether the product's costs were derived from this row. */
  readonly isCalibrated: boolean;
  /** An explanation of the median. */
  readonly note?: string | undefined;
}

/** Records the median and the p99 of a row that has the columns `p50_ms`, `p99_ms`, and `n`. */
export async function compareLatency(cases: Cases, point: Point, context: ReproduceContext): Promise<void> {
  const { name, row, system, load } = point;
  const latency = await clientLatency(system, load, context, 4000);
  const ranges = await runRanges(system, load, context, Number(row["n"]));
  for (const [statistic, column, words, note] of [
    ["median", "p50_ms", "10% of the median", point.note],
    ["p99", "p99_ms", "10% of p99", TAIL_NOTE],
  ] as const) {
    const measure = `${statistic} [ms]`;
    const published = Number(row[column]);
    const tolerance = cases.tolerance(words);
    const ours = { ...latency[statistic], runRange: ranges?.[statistic] };
    if (point.isCalibrated) cases.calibrated(name, measure, published, ours, tolerance);
    else cases.simulated(name, measure, published, ours, tolerance, note);
  }
}
