/**
 * Estimates the size of an autoscaled fleet after hours of changing load, without simulating individual
 * requests.
 *
 * An autoscaler does nothing while utilization is within its tolerance, so the fleet size depends on past
 * load and past noise in the metrics. This module applies the scaling rule to a series of utilization samples
 * that include the noise of Poisson arrivals. The estimate ignores queueing and all delays. To include those
 * effects, run a short simulation that starts from the estimated size.
 */
import { serviceOf } from "../../core/spec/service-distribution.ts";
import type { LoadHistory } from "../../simulation/settling.ts";
import type { BalancerSettings } from "./balancer-settings.ts";

export function fleetAfter(settings: BalancerSettings, { rateAt, seconds, random }: LoadHistory): number {
  const { scaleInterval, scaleTarget, scaleTolerance, scaleWindow, servers, workers, fanOut } = settings;
  const { mean, variance } = serviceOf(settings);
  const kept =
    settings.autoscaler === "kubernetes" ? Math.max(1, Math.round(scaleWindow / scaleInterval)) : 1;
  let fleet = settings.scaleFrom || servers;
  let recommendations = [fleet];
  for (let time = scaleInterval; time <= seconds; time += scaleInterval) {
    const jobs = rateAt(time - scaleInterval / 2) * fanOut * scaleInterval;
    const work = jobs * mean + Math.sqrt(jobs * (mean ** 2 + variance)) * random.normal();
    const needed = Math.min(fleet, work / scaleInterval / workers) / scaleTarget;
    const wanted = Math.abs(needed / fleet - 1) <= scaleTolerance ? fleet : Math.ceil(needed);
    recommendations = [...recommendations, wanted].slice(-kept);
    fleet = Math.min(servers, Math.max(1, ...recommendations));
  }
  return fleet;
}
