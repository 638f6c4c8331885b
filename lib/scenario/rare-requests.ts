/** Loads so low that a run is nearly all heartbeats: fewer requests say as much, because none of them waits for another. */
import { UsageError } from "../core/errors.ts";
import { changes } from "../core/features.ts";
import { hasClients } from "../core/no-clients.ts";
import { formatQuantity } from "../core/units.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import type { SimulateInput } from "./input.ts";

/** Events of all replications together that take some ten seconds. */
const MOST_EVENTS = 5e7;
/** Replications that a study begins with. */
const REPLICATIONS = 5;
/** Requests dropped at the beginning, for each that is measured. */
const WARM_UP = 0.2;
/** What a study measures where nothing else is asked, warm-up included. */
const USUAL = 6000;
const LEAST = 50;
/** Seconds without clients in which the nodes' own events are counted. */
const TRIED = 10;

/** The same input, with fewer requests where the usual number would take minutes. @throws UsageError where even a few would */
export function withFewerRequests(input: SimulateInput): SimulateInput {
  const { protocol, system, workload, seed, used, decidesOnce, notes } = input;
  const { arrivals } = workload;
  const isStated = used.some(({ key, default: isDefault }) => key === "operations" && !isDefault);
  if (isStated || decidesOnce || !hasClients(workload)) return input;
  if (arrivals.process === "closed" || arrivals.process === "replay" || changes(workload)) return input;
  if (arrivals.rate >= 1) return input;
  const { events } = simulateRun(protocol, { ...system, faults: [] }, null, { seed, maxSeconds: TRIED });
  const own = events / TRIED;
  const between = own / arrivals.rate;
  if (REPLICATIONS * USUAL * between <= MOST_EVENTS) return input;
  const why = `between two requests the nodes handle ${Number(between.toPrecision(2))} messages and timers of their own`;
  const most = MOST_EVENTS / REPLICATIONS / (1 + WARM_UP);
  const fewer = Math.floor(most / between);
  if (fewer < LEAST)
    throw new UsageError(
      `simulate ${protocol.name}: rate must be >= ${formatQuantity((LEAST * own) / most, "rate")}, ` +
        `got ${formatQuantity(arrivals.rate, "rate")}: ${why}; set operations to run it all the same`,
    );
  return {
    ...input,
    operations: fewer,
    warmUp: input.warmUp ?? { rule: "fixed", operations: Math.ceil(WARM_UP * fewer) },
    notes: [...notes, `operations=${fewer} (chosen): ${why}`],
  };
}
