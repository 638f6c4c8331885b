/** Decides what kind of course a point's runs have, and so which rules apply to them. */
import { changes } from "../../core/spec/features.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { momentsAmong } from "../metrics/metrics.ts";
import { allRecur, isPermanent, neverEnds, startOf } from "../planning/fault-cycles.ts";
import { MIN_STEADY_OPERATIONS } from "../planning/options.ts";
import type { Runs } from "./state.ts";

/** The facts besides the runs that decide a regime. */
interface Course extends Runs {
  readonly limit: string | null;
  /** The time at which the last measured request was sent. */
  readonly end: number;
  /** Whether a slow event of the user's code falls within the runs. */
  readonly hasSlowWait: boolean;
}

const isCalm = ({ system: { faults = [] }, hasSlowWait }: Course): boolean =>
  !hasSlowWait && faults.every(isPermanent);

/** Whether a replayed trace is served in full, and mostly after its last arrival. Its backlog is then no overload. */
function isBatch({ summaries, workload: { arrivals } }: Runs): boolean {
  const { instants = [] } = arrivals as { readonly instants?: readonly number[] };
  return summaries.every(
    ({ cut, ok, unknown, failed, scalars }) =>
      !cut &&
      unknown === 0 &&
      ok + failed <= instants.length &&
      ok / scalars.throughput > 2 * Number(instants.at(-1)),
  );
}

/** The first regime whose test holds applies. */
const TESTS = {
  /** A run hit a limit, or there are too few runs. */
  aborted: ({ limit, summaries }) => limit !== null || summaries.length < 2,
  /** There are no clients, and the runs end by themselves. */
  ending: ({ workload, summaries }) => !hasClients(workload) && summaries.some(({ load }) => !load),
  /** Processes make their own load for a declared duration, without or with faults and slow events. */
  loop: (course) => !hasClients(course.workload) && isCalm(course),
  "disturbed loop": ({ workload }) => !hasClients(workload),
  /** A few requests, or a trace that is a batch of work. */
  finite: (course) => course.operations < MIN_STEADY_OPERATIONS || isBatch(course),
  /** A schedule or a trace, which begins with an empty system on purpose. */
  changing: ({ workload }) => changes(workload),
  constant: isCalm,
  /** Faults or slow events recur, so they are a part of the steady state. */
  recurring: ({ system }) => allRecur(system),
  /** All faults have begun and never end. Runs that measure a recovery end too soon to judge what follows. */
  degraded: ({ system: { faults = [] }, measures, end }) =>
    momentsAmong(measures).length === 0 && faults.every((fault) => neverEnds(fault) && startOf(fault) < end),
  disturbed: () => true,
} satisfies Record<string, (course: Course) => boolean>;

export type Regime = keyof typeof TESTS;

export const ANY = Object.keys(TESTS) as readonly Regime[];
export const regimeOf = (course: Course): Regime => ANY.find((name) => TESTS[name](course)) as Regime;

export const LOOPS: readonly Regime[] = ["loop", "disturbed loop"];
export const FAULTY: readonly Regime[] = ["recurring", "degraded", "disturbed"];
/** Clients send a constant load, or any stream of requests, or any requests. */
export const LOADED: readonly Regime[] = ["constant", ...FAULTY];
export const STREAMS: readonly Regime[] = [...LOADED, "changing"];
export const CLIENTS: readonly Regime[] = [...STREAMS, "finite"];
export const COMPLETE: readonly Regime[] = [...CLIENTS, ...LOOPS, "ending"];
