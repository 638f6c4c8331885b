/** Says how far a description that was imported from traces can be trusted. */

import type { ServiceGraph } from "../core/services/graph.ts";
import { significant } from "../core/terminal-text.ts";
import { counted, percent } from "../core/words.ts";
import type { TracedDeployment } from "../input/traces/read-traces.ts";
import type { ServiceCapacity } from "../models/services/service-capacity.ts";
import { samplingError } from "../protocols/services/trace-sampling.ts";
import type { Interval } from "../statistics/interval.ts";
import { signedPercent } from "../views/tables/text-table.ts";

/** With this many traces, an endpoint's p99 rests on its 5 slowest requests. */
const ENOUGH_TRACES = 500;
/** Fraction of latency spent in queues, and utilization, from which traces count as taken under load. */
const NOTABLE_WAITING = 0.1;
const NOTABLE_UTILIZATION = 0.5;
/** Fraction of the calls that must be skewed for a warning. */
const NOTABLE_SKEW = 0.01;
/** Utilization from which waits that cannot be assigned to a replica distort the times of work. */
const NOTABLE_UNASSIGNED = 0.3;
/** Relative error of a simulated mean, beyond its confidence interval, from which it counts as a mismatch. */
const NOTABLE_ERROR = 0.1;
/** Sampling error of the capacity from which the import reports it. */
const NOTABLE_SAMPLING = 0.05;
const MAX_NAMED = 3;

const only = (holds: boolean, message: string): string[] => (holds ? [message] : []);

/** Lists the first few items, and counts the rest. */
function some(items: readonly string[], noun: string): string {
  const more = items.length > MAX_NAMED ? `, and ${counted(items.length - MAX_NAMED, `more ${noun}`)}` : "";
  return `${items.slice(0, MAX_NAMED).join(", ")}${more}`;
}

interface ComparedEndpoint {
  readonly endpoint: string;
  readonly tracedMean: number;
  readonly simulatedMean: Interval | null;
}

/** Warns about the endpoints whose traced latency the simulation does not reproduce. */
export function mismatchWarnings(rows: readonly ComparedEndpoint[]): string[] {
  const missed = rows.flatMap(({ endpoint, tracedMean: traced, simulatedMean: one }) =>
    one !== null && traced > 0 && Math.abs(one.mean - traced) > NOTABLE_ERROR * traced + one.halfWidth
      ? `${endpoint} ${signedPercent(one.mean / traced - 1)}`
      : [],
  );
  return only(
    missed.length > 0,
    `the simulation does not reproduce the traced mean latency (${some(missed, "endpoint")}), so predictions may be as far off; check the facts and the rate`,
  );
}

/** Warns about traced behavior that the description does not capture. */
function behaviorWarnings({ counts, timeouts, capped, merged }: TracedDeployment): string[] {
  const routes = timeouts.map(({ from, to }) => `${from} to ${to}`);
  const [setting] = timeouts.map(
    ({ from, to, duration }) => `${from}.timeout.${to}=${Number((duration / 1000).toPrecision(2))}ms`,
  );
  return [
    ...only(
      counts.consumers > 0,
      `message consumers without a link to a traced producer start ${counts.consumers} of ${counted(counts.traces, "trace")}; they count as client requests, so they take a part of the rate and do not follow their producer's load`,
    ),
    ...only(
      counts.failed > 0,
      `${counts.failed} of ${counted(counts.traces, "traced request")} failed (${percent(counts.failed / counts.traces)}); they are replayed as successes, so latencies include them and error rates do not`,
    ),
    ...only(
      timeouts.length > 0,
      `calls from ${some(routes, "caller")} timed out in the traces; they are replayed as fixed delays, so load causes no further timeouts unless you add a setting such as ${setting}`,
    ),
    ...only(
      capped.length > 0,
      `the parallel calls of a request keep reaching ${some(capped, "limit")}; if spans start only once they have a connection, the traced order of calls is replayed and a higher limit shows too little gain`,
    ),
    ...only(
      merged.length > 0,
      `databases at several addresses count as one, because the facts name ${merged.join(", ")}; remove that name from the facts to separate them`,
    ),
  ];
}

/** Returns the warnings that apply to every prediction from these traces. */
export function lastingWarnings(
  traced: TracedDeployment,
  model: ServiceCapacity | null,
  isRateStated: boolean,
): string[] {
  const { endpoints, counts, waiting, paused } = traced;
  const few = endpoints
    .filter(({ latencies }) => latencies.length < ENOUGH_TRACES)
    .map(({ name, latencies }) => `${name} has ${latencies.length}`);
  const gaps = [
    ...only(counts.missing > 0, `${counted(counts.missing, "call")} to a traced service without its span`),
    ...only(counts.orphans > 0, `${counted(counts.orphans, "span")} left out for lack of a parent`),
    ...only(counts.inferred > 0, `${counted(counts.inferred, "server span")} whose caller was inferred`),
    ...only(counts.untimed > 0, `${counted(counts.untimed, "span")} without a start or duration`),
    ...only(counts.tooDeep > 0, `${counted(counts.tooDeep, "trace")} left out as too deeply nested`),
  ];
  const [busiest] = model?.resources ?? [];
  const unidentified = traced.unidentified.filter((name) =>
    model?.resources.some(
      (one) => one.resource.endsWith(` of ${name}`) && one.utilization > NOTABLE_UNASSIGNED,
    ),
  );
  const was = unidentified.length > 0 ? "was at most" : "was";
  const queueing = [
    ...only(
      waiting > NOTABLE_WAITING,
      `waits that add up to ${percent(waiting)} of the latency were removed`,
    ),
    ...only(
      busiest?.utilization > NOTABLE_UTILIZATION,
      `the ${busiest?.resource} ${was} ${percent(busiest?.utilization ?? 0)} busy`,
    ),
  ];
  return [
    ...only(
      few.length > 0,
      `too few traces for a reliable p99, which needs ${ENOUGH_TRACES}: ${some(few, "endpoint")}`,
    ),
    ...only(gaps.length > 0, `spans are missing, so the model may understate the load: ${gaps.join(", ")}`),
    ...only(
      queueing.length > 0,
      `the traces already contain queueing (${queueing.join("; ")}), and any that remains counts as work; trace a quieter period`,
    ),
    ...only(
      unidentified.length > 0,
      `the spans do not tell the replicas of ${some(unidentified, "service")} apart, so waits count as work, utilization is overstated, and capacity is understated; record service.instance.id`,
    ),
    ...only(
      paused > 0 && !isRateStated,
      `the traced rate leaves out ${significant(paused, 3)} s without traces, which look like pauses in the recording; if the traffic came in bursts, give the real rate (--rate)`,
    ),
    ...behaviorWarnings(traced),
  ];
}

/** Returns the warnings that concern only the import. */
export function importWarnings({ counts, rate, unused }: TracedDeployment, isRateStated: boolean): string[] {
  const calls = counts.visits - counts.traces;
  const unknown = counts.unknownRatio < counts.traces ? `${counts.unknownRatio} of them` : "they";
  const assumed =
    rate === null
      ? "the traces span no time, so the rate is assumed to be 1/s; give the real rate"
      : `the traces give a rate of ${significant(rate, 3)}/s, but ${unknown} state no sampling ratio; give the real rate if they were sampled`;
  return [
    ...only(!isRateStated && (rate === null || counts.unknownRatio > 0), `${assumed} (--rate)`),
    ...only(
      counts.polls > 0,
      `left out ${counted(counts.polls, "trace")} with nothing but a poll for messages`,
    ),
    ...only(
      counts.skewed > NOTABLE_SKEW * calls,
      `clock skew: ${counts.skewed} of ${counted(calls, "server span")} lie partly outside their caller's span; the model relies on their durations`,
    ),
    ...only(
      unused.length > 0,
      `the facts about ${unused.join(", ")} have no effect, because no trace shows their use`,
    ),
  ];
}

/** Says how uncertain the analytical capacity is, or gives the reason `unmodeled` why there is none. */
export function modelWarnings(
  graph: ServiceGraph,
  model: ServiceCapacity | null,
  unmodeled: string | null,
): string[] {
  const { traces = 0, error = 0 } =
    (model?.bottleneck == null ? null : samplingError(graph, model.bottleneck)) ?? {};
  return [
    ...only(unmodeled !== null, `no analytical estimate of the capacity: ${unmodeled}`),
    ...only(
      error > NOTABLE_SAMPLING,
      `with ${counted(traces, "trace")}, the capacity is uncertain by ±${Math.round(100 * error)}%; four times as many traces halve this`,
    ),
  ];
}
