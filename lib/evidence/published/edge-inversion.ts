/**
 * Compares one edge server per site with a distant shared pool of servers, to find when the pool responds
 * faster. The comparison uses both the analytical model and the simulation.
 */

import { simulateQueues } from "../../analyses/experiments/queues.ts";
import { models } from "../../models/index.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const ROUNDING_NOTE = "any difference arises because the table is rounded to four digits";

export const edgeInversion: Reproduction = {
  table: "edge_inversion",
  tried:
    "all rows, computed with the analytical model; the edge servers and the shared pool are also simulated, for up to ten sites at 50% to 80% utilization",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("1e-3");
    const near = cases.tolerance("simulation 2%");
    for (const [i, row] of cases.table.rows.entries()) {
      const sites = Number(row.sites);
      const load = Number(row.utilisation);
      const edge = models.mm1({ arrivalRate: load, serviceTime: 1 }).responseTime;
      const pool = models.mmc({ arrivalRate: load * sites, serviceTime: 1, servers: sites }).responseTime;
      const name = `${sites} sites, load ${load}`;
      cases.formula(
        name,
        "near server, formula [services]",
        Number(row.edge_response),
        edge,
        exact,
        ROUNDING_NOTE,
      );
      cases.formula(
        name,
        "far pool, formula [services]",
        Number(row.pooled_response),
        pool,
        exact,
        ROUNDING_NOTE,
      );
      cases.formula(
        name,
        "break-even, formula [services]",
        Number(row.break_even_rtt),
        edge - pool,
        exact,
        ROUNDING_NOTE,
      );
      if (sites <= 10 && load >= 0.5 && load <= 0.8) {
        const options = { seed, customers: 400_000 * effort, replications: 20 };
        const group = { arrivalRate: load * sites, serviceTime: 1 };
        const apart = simulateQueues({ ...group, servers: sites, policy: "random" }, options).responseTime;
        const together = simulateQueues({ ...group, servers: 1, workers: sites }, options).responseTime;
        cases.simulated(name, "near server, simulated [services]", Number(row.edge_response), apart, near);
        cases.simulated(name, "far pool, simulated [services]", Number(row.pooled_response), together, near);
      }
      progress((i + 1) / cases.table.rows.length);
      await yieldOrAbort(signal);
    }
    return cases.list;
  },
};
