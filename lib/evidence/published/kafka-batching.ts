/**
 * Kafka producer batching, which amortizes a fixed cost. The table has only two rows, so any two-parameter
 * model fits it. The real test is to predict one row from the other, using independent constants.
 */
import { DataError } from "../../core/errors.ts";
import { nicBound } from "../../models/textbook/delay-readings.ts";
import { Cases, type Reproduction } from "./case.ts";

/**
 * The experiment's message size in bytes and link bandwidth in bit/s (Kreps, Narkhede, and Rao, NetDB 2011,
 * §5).
 */
const MESSAGE = 200;
const LINK = 1e9;

/** Returns messages per second, given a fixed time per batch and a time per message. */
export function batchedRate(batch: number, fixed: number, each: number): number {
  return batch / (fixed + batch * each);
}

/** Solves for the per-batch and per-message times from two measured rates. */
export function batchCosts(
  small: { readonly batch: number; readonly rate: number },
  large: { readonly batch: number; readonly rate: number },
): { readonly fixed: number; readonly each: number } {
  const a = small.batch / small.rate;
  const b = large.batch / large.rate;
  const each = (b - a) / (large.batch - small.batch);
  return { fixed: a - small.batch * each, each };
}

/** Parses the per-batch and per-message times, in microseconds, from the table's header comment. */
function printedCosts(comment: string): { readonly fixed: number; readonly each: number } {
  const text = /a=([\d.]+) us, b=([\d.]+) us/.exec(comment);
  if (text === null) throw new DataError('kafka_batching: header comment must contain "a=… us, b=… us"');
  return { fixed: Number(text[1]), each: Number(text[2]) };
}

export const kafkaBatching: Reproduction = {
  table: "kafka_batching",
  tried:
    "the cost per batch and the cost per message are fitted to both rows; the rate at batch size 50 is also predicted from only the rate at batch size 1 and the link bandwidth",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10%");
    const [small, large] = cases.table.rows.map((row) => ({
      batch: Number(row.batch),
      rate: Number(row.producer_msgs_per_s),
    }));
    const costs = batchCosts(small, large);
    const printed = printedCosts(cases.table.comment);
    cases.calibrated("both rows", "fixed cost of a batch [us]", printed.fixed, costs.fixed * 1e6, tolerance);
    cases.calibrated("both rows", "cost of a message [us]", printed.each, costs.each * 1e6, tolerance);
    // A message costs at least its transmission time. In the row with batch size 1, treat the remaining time
    // per message as the fixed cost of a batch.
    const wire = (MESSAGE * 8) / LINK;
    const predicted = batchedRate(large.batch, small.batch / small.rate - small.batch * wire, wire);
    cases.formula(
      `batch ${large.batch}`,
      `producer rate from batch size ${small.batch} plus transmission, formula [1/s]`,
      large.rate,
      predicted,
      tolerance,
      `a message costs ${(costs.each * 1e6).toFixed(2)} us, of which ${(wire * 1e6).toFixed(2)} us is transmission time; the rest is copying and headers, which the paper does not itemize`,
    );
    const { maxRate } = nicBound({ nodes: 2, messageSize: MESSAGE, bandwidth: LINK });
    cases.formula(
      `batch ${large.batch}`,
      "producer rate if limited by the link, formula [1/s]",
      large.rate,
      maxRate,
      tolerance,
      `the payload uses only ${((100 * large.rate) / maxRate).toFixed(0)}% of the link, so the link is not the bottleneck`,
    );
    return cases.list;
  },
};
