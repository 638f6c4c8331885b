/**
 * Mean wait at one queueing station, modeled as M/M/1, M/D/1, M/G/1, or G/G/1.
 *
 * These are the four models that Ailijiang, Charapko, and Demirbas compare in "Dissecting the Performance of
 * Strongly-Consistent Replication Protocols" (SIGMOD 2019, §3.3). As in their code, G/G/1 uses Marchal's
 * approximation (1985), which is exact for M/G/1. Multiple cores use the Allen–Cunneen approximation (Allen
 * 1990, §5.3.4), which scales the M/M/c wait by the variability and adds no error for one server.
 */
import { DomainError } from "../../core/errors.ts";

/** The queueing models available for computing waits. */
export const WAITING = ["mm1", "md1", "mg1", "gg1"] as const;
export type Waiting = (typeof WAITING)[number];

/**
 * Returns Erlang C, the probability that all c servers are busy at an offered load a < c. Uses the
 * numerically stable Erlang B recursion.
 */
export function erlangC(servers: number, load: number): number {
  let blocked = 1;
  for (let n = 1; n <= servers && blocked > 0; n++) blocked = (load * blocked) / (n + load * blocked);
  const rho = load / servers;
  return blocked / (1 - rho * (1 - blocked));
}

/**
 * Returns the mean wait of a job at a station, in seconds.
 *
 * @param waiting queueing model. `mm1` and `md1` ignore `secondMoment`.
 * @param rate jobs per second
 * @param mean mean service time, in seconds
 * @param secondMoment second moment of the service time, in s²
 * @param arrivalScv squared coefficient of variation of interarrival times. Only `gg1` uses it.
 * @param peak for on-off Poisson arrivals, the rate during a burst divided by the mean rate. Defaults to 1.
 *   `gg1` caps the wait at that of an endless burst, if the station could sustain one.
 * @throws DomainError if the station is overloaded
 */
export function stationWait(
  waiting: Waiting,
  rate: number,
  mean: number,
  secondMoment: number,
  arrivalScv: number,
  servers: number,
  peak = 1,
): number {
  if (rate === 0 || mean === 0) return 0;
  const load = rate * mean;
  const rho = load / servers;
  if (!(rho < 1)) throw new DomainError(`stationWait: utilisation must be < 1, got ${rho}`);
  const exponential = (erlangC(servers, load) * mean) / (servers * (1 - rho));
  // The square of a very small mean may underflow to 0.
  const scv = mean * mean > 0 ? Math.max(0, secondMoment / (mean * mean) - 1) : 0;
  switch (waiting) {
    case "mm1":
      return exponential;
    case "md1":
      return exponential / 2;
    case "mg1":
      return (exponential * (1 + scv)) / 2;
    case "gg1": {
      const marchal =
        (exponential * (1 + scv) * (arrivalScv + scv * rho * rho)) / (2 * (1 + scv * rho * rho));
      if (peak <= 1 || peak * rho >= 1) return marchal;
      return Math.min(marchal, stationWait("mg1", rate * peak, mean, secondMoment, 1, servers));
    }
  }
}
