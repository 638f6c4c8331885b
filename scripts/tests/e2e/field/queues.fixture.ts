/** Queues written as processes, with their exact results. */
import { simulation } from "../../../../lib/index.ts";

/** With `urgent`, that fraction of the jobs has priority. */
export const pool = simulation(
  "pool",
  { servers: 4, rate: "300/s", service: "exponential(mean=10 ms)", limit: 1e9, urgent: 0 },
  (sim) => {
    const servers = sim.resource("servers", sim.settings.servers, { limit: sim.settings.limit });
    sim.arrivals(function* () {
      const start = sim.now;
      const priority = Number(!sim.random.bernoulli(sim.settings.urgent));
      if (yield* servers.use(sim.settings.service, { priority }))
        sim.record("response", sim.now - start, { priority });
    });
  },
);

export const EXACT_QUEUES = {
  /** M/M/4 at 75% load. Erlang's C formula gives a probability of waiting of 27/53. */
  servers: { settings: {}, metric: "response", exact: 0.01 + 27 / 53 / 100 },
  /** M/M/1 at 70% load with two equal classes. By Cobham's formula, the second waits for 7 ms / (0.65 × 0.3). */
  priorities: {
    settings: { servers: 1, rate: 70, urgent: 0.5 },
    metric: "response(priority=1)",
    exact: 0.01 + 0.007 / (0.65 * 0.3),
  },
  /** M/M/1/5 at 120% load. The probability of n jobs is proportional to 1.2^n. */
  finite: {
    settings: { servers: 1, rate: 120, limit: 4 },
    metric: "servers.rejected",
    exact: (1.2 ** 5 * 0.2) / (1.2 ** 6 - 1),
  },
} as const;
