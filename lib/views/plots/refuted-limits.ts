/** Keeps a chart from marking a model's saturation point where the simulated points contradict it. */
import { limitsOf, type ModelPoint } from "../../charts/figures/series-input.ts";
import { DEFAULT_TOLERANCE } from "../../measure/comparison/comparison.ts";

/** A simulated point of a line. */
export interface Witness {
  readonly x: number;
  /** True if the simulation was overloaded, and false if it was steady. */
  readonly isOverloaded: boolean;
  /** The requests per second that it served, if x is the offered rate. */
  readonly served?: number | undefined;
}

function contradicts(
  { x, isOverloaded, served }: Witness,
  model: readonly ModelPoint[],
  limit: number,
): boolean {
  const isFar = (value: number): boolean => Math.abs(value / limit - 1) > DEFAULT_TOLERANCE;
  const own = model.find((point) => point.x === x);
  if (own === undefined) return false;
  if ("unstable" in own !== isOverloaded) return isFar(x);
  return isOverloaded && served !== undefined && isFar(served);
}

/**
 * Returns a model's curve without the points that locate a contradicted limit. The model is then drawn as unstable only
 * from a swept value on.
 *
 * @param swept the x values of all simulated points
 */
export function withoutRefutedLimits(
  model: readonly ModelPoint[],
  witnesses: readonly Witness[],
  swept: readonly number[],
): ModelPoint[] {
  const isRefuted = limitsOf(model).some((limit) => witnesses.some((one) => contradicts(one, model, limit)));
  return model.filter((point) => !isRefuted || "y" in point || swept.includes(point.x));
}
