/** Counts that were measured in probes, with their sampling error. */
import { chunk, mean, sampleStandardDeviation } from "simple-statistics";

/** A count at one shape. `error` is its standard error, or 0 if nothing is random. */
export interface Measured {
  readonly value: number;
  readonly error: number;
}

/** Returns the mean of some values, with its standard error if they differ at random. */
export const meanOf = (values: readonly number[], varies: boolean): Measured => ({
  value: mean([...values]),
  error: varies && values.length > 1 ? sampleStandardDeviation([...values]) / Math.sqrt(values.length) : 0,
});

const BLOCKS = 8;
/** A shorter list gives blocks too few values to span the turns of a role. */
const LEAST_FOR_BLOCKS = 100;

/** Like `meanOf`, with the error of the means of consecutive blocks. Turns then cancel out, and chance does not. */
export function blockMean(values: readonly number[], varies: boolean): Measured {
  if (values.length < LEAST_FOR_BLOCKS) return meanOf(values, varies);
  const blocks = chunk([...values], Math.ceil(values.length / BLOCKS));
  return { value: mean([...values]), error: meanOf(blocks.map(mean), varies).error };
}
