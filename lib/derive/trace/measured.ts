/** Counts that were measured in probes, with their sampling error. */
import { mean, sampleStandardDeviation } from "simple-statistics";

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
