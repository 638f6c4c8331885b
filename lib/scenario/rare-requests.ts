/**
 * Shortens runs whose request rate is so low that nearly all events are heartbeats. Requests do not queue at
 * such rates, so fewer samples are enough.
 */
import { UsageError } from "../core/errors.ts";
import { changes } from "../core/features.ts";
import { hasClients } from "../core/no-clients.ts";
import { formatQuantity } from "../core/units.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import type { SimulateInput } from "./input.ts";

/** Event budget for all runs together, which takes about ten seconds to simulate. */
const MOST_EVENTS = 5e7;
/** Number of runs that a study starts with. */
const REPLICATIONS = 5;
/** Warm-up requests per measured request. */
const WARM_UP = 0.2;
/** Default number of requests per run, including warm-up. */
const USUAL = 6000;
const LEAST = 50;
/** Length in seconds of the client-free probe run that counts background events. */
const TRIED = 10;

/**
 * Reduces the number of requests per run if the default would take minutes to simulate.
 *
 * @throws UsageError if even the minimum number of requests exceeds the event budget
 */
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
  const why = `the nodes handle ${Number(between.toPrecision(2))} background messages and timers per request`;
  const most = MOST_EVENTS / REPLICATIONS / (1 + WARM_UP);
  const fewer = Math.floor(most / between);
  if (fewer < LEAST)
    throw new UsageError(
      `simulate ${protocol.name}: rate must be >= ${formatQuantity((LEAST * own) / most, "rate")}, ` +
        `got ${formatQuantity(arrivals.rate, "rate")}: ${why}; set operations to run it anyway`,
    );
  return {
    ...input,
    operations: fewer,
    warmUp: input.warmUp ?? { rule: "fixed", operations: Math.ceil(WARM_UP * fewer) },
    notes: [...notes, `operations=${fewer} (chosen): ${why}`],
  };
}
