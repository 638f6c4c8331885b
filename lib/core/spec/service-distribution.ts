/**
 * Builds service-time distributions from settings. The settings give either a full distribution, or a mean
 * and a squared coefficient of variation (SCV).
 */
import { type Distribution, deterministic, exponential, lognormal } from "../distributions.ts";
import { lawOfSetting } from "../settings/parameters.ts";

/**
 * Returns a constant if the SCV or the mean is 0, an exponential if the SCV is 1, and a lognormal otherwise.
 */
export function serviceDistribution(mean: number, scv: number): Distribution {
  if (scv === 0 || mean === 0) return deterministic(mean);
  return scv === 1 ? exponential(mean) : lognormal({ mean, scv });
}

/** Returns the distribution that the settings `serviceTime` and `serviceScv` describe. */
export const serviceOf = (settings: object): Distribution => {
  const { serviceTime, serviceScv = 0 } = settings as Readonly<Record<string, unknown>>;
  return (
    lawOfSetting(settings as never, "serviceTime") ??
    serviceDistribution(Number(serviceTime), Number(serviceScv))
  );
};

/**
 * Returns a representative service time, in seconds, for choosing the length of a run. A warm-up of three
 * times this value outlasts nearly all initial requests, even if the distribution has a long tail.
 */
export const stayOf = (service: Distribution): number => Math.max(service.mean, service.quantile(0.99) / 2);
