/**
 * The power of d choices: Mitzenmacher's predictions for infinitely many servers, and simulations of 100
 * servers.
 */
import { models } from "../../models/index.ts";
import { callTask } from "../../runs/call-task.ts";
import { runCalls } from "../../runs/run-calls.ts";
import { Cases, type ReproduceContext, type Reproduction } from "./case.ts";
import { type ChoicesRun, choicesRuns, controlledInterval } from "./supermarket-simulation.ts";

/** Number of queues in the published simulations. */
const SERVERS = 100;
const REPLICATIONS = 20;
const LOW_CERTAINTY = "the file marks this published value as recalled with low certainty";
const FIRST_ORDER =
  "the correction for a finite number of servers n is only first order in 1/n, and at lambda 0.99, the mean number of idle servers, n(1 - rho), is only 1";

interface Row {
  readonly choices: number;
  readonly lambda: number;
}

/** Events per run. The relaxation time is about (1 − λ)^−2 service times (Whitt 1989). */
const eventsFor = (lambda: number): number => (lambda <= 0.8 ? 1e6 : lambda <= 0.95 ? 3e6 : 6e6);

export const supermarketMitzenmacher: Reproduction = {
  table: "supermarket_mitzenmacher",
  tried:
    "all 12 rows. The predictions for infinitely many servers are compared with the analytical model. The published simulations are compared with a simulation of 100 queues, and with the model corrected for a finite number of servers",
  async run(context) {
    const cases = new Cases(this.table);
    const prediction = cases.tolerance("prediction 1e-3");
    const rows = cases.table.rows.map((row) => ({ choices: Number(row.d), lambda: Number(row.lambda) }));
    const runs = await simulated(rows, context);
    for (const [i, { choices, lambda }] of rows.entries()) {
      const row = cases.table.rows[i];
      const name = `d ${choices}, lambda ${lambda}`;
      const simulation = cases.tolerance(lambda === 0.99 ? "(1.5% at 0.99)" : "simulation 0.5%");
      const model = models.supermarket({
        arrivalRate: SERVERS * lambda,
        serviceTime: 1,
        servers: SERVERS,
        choices,
      });
      const note = choices === 3 && lambda >= 0.95 ? LOW_CERTAINTY : undefined;
      const published = Number(row.simulation_published);
      const limit = "time in system, many servers, formula";
      const sim = "time in system, 100 servers, ";
      cases.formula(name, limit, Number(row.prediction), model.limitResponseTime, prediction);
      cases.formula(
        name,
        `${sim}formula`,
        published,
        model.responseTime,
        simulation,
        lambda === 0.99 ? FIRST_ORDER : note,
      );
      cases.simulated(name, `${sim}simulated`, published, controlledInterval(runs[i]), simulation, note);
    }
    return cases.list;
  },
};

/** Simulates all runs of each row on the workers. */
async function simulated(rows: readonly Row[], context: ReproduceContext): Promise<ChoicesRun[][]> {
  const pieces = rows.flatMap((row) =>
    Array.from({ length: REPLICATIONS }, (_, replication) =>
      callTask("replication", `${row.choices} ${row.lambda}`, replication, {
        servers: SERVERS,
        ...row,
        distinct: true,
        events: eventsFor(row.lambda) * context.effort,
        seed: context.seed,
        replication,
      }),
    ),
  );
  let done = 0;
  const { workers, on, signal } = context;
  const finished = (): void => context.progress(++done / pieces.length);
  const runs = await runCalls(choicesRuns, pieces, { workers, on, signal, finished });
  signal.throwIfAborted();
  return rows.map((_, i) => runs.slice(i * REPLICATIONS, (i + 1) * REPLICATIONS) as ChoicesRun[]);
}
