/** The service times that settings describe: a mean with a squared coefficient of variation, or any distribution. */
import { type Distribution, deterministic, exponential, lognormal } from "./distributions.ts";
import { lawOfSetting } from "./parameters.ts";

/** Of a mean: constant for a coefficient (or a mean) of 0, exponential for 1, else lognormal. */
export function serviceLaw(mean: number, scv: number): Distribution {
  if (scv === 0 || mean === 0) return deterministic(mean);
  return scv === 1 ? exponential(mean) : lognormal({ mean, scv });
}

/** The law of the settings `serviceTime` and `serviceScv`. */
export const serviceOf = (settings: object): Distribution => {
  const { serviceTime, serviceScv = 0 } = settings as Readonly<Record<string, unknown>>;
  return (
    lawOfSetting(settings as never, "serviceTime") ?? serviceLaw(Number(serviceTime), Number(serviceScv))
  );
};

/**
 * Seconds that stand for a service time when choosing the length of a run. A warm-up of three such times outlasts
 * nearly all of the first requests, also if the distribution has a long tail.
 */
export const stayOf = (service: Distribution): number => Math.max(service.mean, service.quantile(0.99) / 2);
