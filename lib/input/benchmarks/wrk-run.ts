/** Works out what the numbers of wrk and wrk2 mean, which is not always what their labels say. */
import { formatQuantity } from "../../core/units.ts";
import { counted } from "../../core/words.ts";
import { DURATION, secondsIn } from "../tables/durations.ts";

/** The part of a run's report that can be trusted. */
export interface WrkRun {
  readonly connections: number;
  /** Connect errors that are connections which never opened, and so no failed requests. */
  readonly unopened: number;
  /** The mean latency in seconds, or undefined if the report does not support one. */
  readonly mean: number | undefined;
  /** Whether the printed latency at a cumulative probability is that of the real requests. */
  readonly supports: (p: number) => boolean;
  /** The reason why the printed latencies are not the distribution of the real requests. */
  readonly flaw: string | undefined;
  readonly notes: readonly string[];
}

/** The factor between two means that wrk's rounding and the ends of a run may explain. */
const MEAN_TOLERANCE = 1.05;
/** A percentile is kept if the missing replies are at most this fraction of the replies above it. */
const MAX_MISSING_TAIL = 0.2;
/** The highest percentile that wrk prints. */
const HIGHEST = 0.99;

/** Matches a line that only wrk2 prints. In its first 10 s, it takes no samples of the rate. */
const WRK2 = /Thread calibration:|HdrHistogram|Req\/Sec +-?nan/;
const MEAN = new RegExp(`^\\W*Latency\\s+(${DURATION})`, "m");

const numberAfter = (text: string, pattern: RegExp): number => Number(pattern.exec(text)?.[1]);

type Latencies = Omit<WrkRun, "connections" | "unopened">;

/**
 * Judges the latencies of wrk, whose connections each wait for a reply.
 *
 * Before it prints, wrk adds samples for the requests that a slow reply held back (`stats_correct` in its `stats.c`).
 * It also leaves out the replies that took longer than its timeout (`response_complete` in `wrk.c`).
 */
function closedLoop(text: string, connections: number, printed: number | undefined, late: number): Latencies {
  // By Little's law, this is the longest mean that the connections allow.
  const cycle = connections / numberAfter(text, /Requests\/sec:\s*([\d.]+)/);
  const requests = numberAfter(text, /(\d+) requests in /);
  const missing = late / requests;
  const percent = Number((100 * missing).toPrecision(2));
  const cut = `wrk's latencies lack the slowest ${percent}% of the replies (${late} of ${requests}), which came after its --timeout`;
  const cutNotes = late > 0 ? [cut] : [];
  if (printed !== undefined && printed > MEAN_TOLERANCE * cycle) {
    const stated = formatQuantity(printed, "time");
    const allowed = formatQuantity(cycle, "time");
    const flaw = `wrk's mean of ${stated} exceeds connections ÷ throughput, ${allowed}, because it adds samples for coordinated omission`;
    const used =
      "that quotient is the mean unless a script pipelines requests, and the percentiles are left out";
    return { mean: cycle, supports: () => false, flaw, notes: [`${flaw}; ${used}`, ...cutNotes] };
  }
  if (late === 0) return { mean: printed, supports: () => true, flaw: undefined, notes: [] };
  const supports = (p: number): boolean => missing <= MAX_MISSING_TAIL * (1 - p);
  const mean = printed !== undefined && cycle <= MEAN_TOLERANCE * printed ? printed : undefined;
  const isWhole = mean !== undefined && supports(HIGHEST);
  const note = isWhole ? cut : `${cut}; the statistics that they could change are left out`;
  return { mean, supports, flaw: supports(HIGHEST) ? undefined : cut, notes: [note] };
}

/** wrk2 counts a timeout whenever it finds a connection that has long been waiting, and still records the reply. */
function openLoop(printed: number | undefined, timeouts: number): Latencies {
  const note = `wrk2 counted ${counted(timeouts, "timeout")}, which are slow or idle connections and no failed requests`;
  return { mean: printed, supports: () => true, flaw: undefined, notes: timeouts > 0 ? [note] : [] };
}

/**
 * Returns the connections that never opened. wrk gives up on one that fails at once, as at the limit of open files, but
 * retries a refused one (`connect_socket` and `socket_connected` in `wrk.c`). Little's law tells the two apart.
 */
function unopenedIn(text: string, tried: number, printed = 0): number {
  const errors = numberAfter(text, /Socket errors: connect (\d+)/);
  const inFlight = printed * numberAfter(text, /Requests\/sec:\s*([\d.]+)/);
  return errors < tried && inFlight <= MEAN_TOLERANCE * (tried - errors) ? errors : 0;
}

/** Reads the text of one run. Returns undefined unless it has wrk's line of threads and connections. */
export function wrkRunOf(text: string): WrkRun | undefined {
  const found = /(\d+) threads and (\d+) connections/.exec(text);
  if (found === null) return undefined;
  const [threads, requested] = found.slice(1).map(Number);
  const tried = threads * Math.floor(requested / threads);
  const printed = secondsIn(MEAN.exec(text)?.[1] ?? "");
  const unopened = unopenedIn(text, tried, printed);
  const connections = tried - unopened;
  const timeouts = numberAfter(text, /Socket errors:.*timeout (\d+)/) || 0;
  const latencies = WRK2.test(text)
    ? openLoop(printed, timeouts)
    : closedLoop(text, connections, printed, timeouts);
  const reasons = [
    ...(tried < requested ? [`its ${threads} threads get equally many`] : []),
    ...(unopened > 0 ? [`${unopened} could not connect`] : []),
  ];
  const fewer = `wrk opened ${connections} of the ${requested} connections, because ${reasons.join(" and ")}`;
  return {
    ...latencies,
    connections,
    unopened,
    notes: [...(connections < requested ? [fewer] : []), ...latencies.notes],
  };
}
