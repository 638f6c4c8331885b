/**
 * Finds the highest arrival rate at which a system reaches a steady state within the warm-up period.
 *
 * A piece of a day can be simulated in isolation only if the system reaches a steady state during the warm-up
 * (lead-in) before it. Each probe applies a constant rate, polls the backlog N, and estimates its relaxation
 * time as 2 var(N) / E[(ΔN)²] polling intervals. For an M/M/1 queue, this is serviceTime / (1 − ρ)². Under
 * overload, it is unbounded.
 */
import { arrivalProcess } from "../../simulation/timed/clients/arrivals.ts";
import { OK } from "../../simulation/timed/history.ts";
import { Moments } from "../../statistics/moments.ts";
import { type DayPiece, requestsOf } from "./parts.ts";
import { cacheWatchOf, type DaySystemTask, type Session, type WithSession, withSessions } from "./session.ts";

export interface ProbeTask extends DaySystemTask {
  readonly pieces: readonly DayPiece[];
  /** Time allowed for queues to reach a steady state, in seconds. */
  readonly settle: number;
  /**
   * Warm-up before each piece, in seconds. Longer than `settle` if the system has autoscaling or cache TTLs.
   */
  readonly lead: number;
  /** Arrival rate at or above which the backlog is known to grow without bound. Null if unknown. */
  readonly overloadRate: number | null;
  /** Arrival rate that saturates the bottleneck, in requests per second. Null if unknown. */
  readonly capacity: number | null;
  /**
   * Number of requests that one run can afford to simulate continuously. If the day needs more requests than
   * this, the probe tries a longer warm-up. Null if the user fixed the warm-up.
   */
  readonly affordable: number | null;
}

export interface Probed {
  /** Highest rate at which a piece can be simulated in isolation, in requests per second. */
  readonly safeRate: number;
  /** Largest backlog, in jobs, that counts as normal fluctuation at or below `safeRate`. */
  readonly normalBacklog: number;
  /** Warm-up before each piece, in seconds. */
  readonly lead: number;
  readonly simulated: number;
}

/** Minimum length of the warm-up, as a multiple of the backlog's relaxation time. */
const MIN_RELAXATION_TIMES = 6;
const POLLS_PER_LEAD = 30;
const MIN_POLLS = 120;
const MAX_POLLS = 600;
/**
 * Maximum number of requests up to which a probe is extended. A probe always polls the backlog a minimum
 * number of times, and polls more often only while it stays within this many requests.
 */
const CHEAP_REQUESTS = 20_000;
/** A probe shortens its polling interval if it would otherwise simulate more than this many requests. */
const COSTLY_REQUESTS = 300_000;
/**
 * A probe fails once the backlog exceeds this many jobs. High arrival rates raise the limit up to tenfold.
 */
const BACKLOG_LIMIT = 50_000;
/**
 * Safety margin against noise in the probes. The rate that is reported as safe is at most this fraction of
 * the lowest rate at which a probe failed to reach a steady state.
 */
const MARGIN = 0.95;
/**
 * Factor by which the warm-up before each piece (time slice) may be extended. A longer warm-up lets busier
 * pieces be sampled in isolation, which can avoid simulating hours of the day continuously.
 */
const LEAD_EXTENSION = 4;
const MAX_WARMING_REQUESTS = 3e6;

/** Returns the fewest requests that a probe at one rate simulates, unless it finds an overload. */
export const probeRequests = (rate: number, { settle, lead }: Pick<ProbeTask, "settle" | "lead">): number =>
  rate * (lead + (MIN_POLLS * settle) / POLLS_PER_LEAD);

class Prober {
  simulated = 0;
  private readonly task: ProbeTask;
  private readonly withSession: WithSession;

  constructor(task: ProbeTask, withSession: WithSession) {
    this.task = task;
    this.withSession = withSession;
  }

  /** Warms the caches at the day's mean rate, so that the probes see realistic load on the backends. */
  warm(): void {
    const watch = cacheWatchOf(this.task);
    if (watch.isWarm) return;
    const { pieces, settle } = this.task;
    const rate = requestsOf(pieces) / pieces[pieces.length - 1].to;
    const most = Math.min(MAX_WARMING_REQUESTS, requestsOf(pieces));
    this.offer(rate, ({ run }) => {
      while (!watch.isWarm && run.issued < most && run.backlog(rate) < 10 * BACKLOG_LIMIT) {
        run.advance(run.now + Math.min(settle, BACKLOG_LIMIT / rate));
        watch.check(run);
      }
    });
  }

  /**
   * Probes the system at a constant `rate` and returns the largest backlog that is normal at that rate.
   * Returns null if the system does not reach a steady state within `factor` warm-up periods.
   *
   * A bounded queue settles quickly under heavy overload, because the queue is always full. The queue settles
   * most slowly when the load equals the system's capacity. A rate above capacity therefore passes only if a
   * probe at capacity also passes.
   */
  probe(rate: number, factor: number): number | null {
    const { overloadRate, capacity } = this.task;
    if (overloadRate !== null && rate >= overloadRate) return null;
    const { normalBacklog, goodput } = this.observe(rate, factor);
    if (normalBacklog === null) return null;
    const critical = goodput < MARGIN * rate ? goodput : (capacity ?? rate);
    if (critical === 0 || critical >= rate) return normalBacklog;
    return this.observe(critical, factor).normalBacklog === null ? null : normalBacklog;
  }

  /** Applies a constant rate, and returns the normal backlog and the goodput in requests per second. */
  private observe(
    rate: number,
    factor: number,
  ): { readonly normalBacklog: number | null; readonly goodput: number } {
    const { settle, lead } = this.task;
    const affordableStep = COSTLY_REQUESTS / MIN_POLLS / rate;
    const step = factor * Math.max(settle / POLLS_PER_LEAD, Math.min(lead / POLLS_PER_LEAD, affordableStep));
    const polls = Math.min(MAX_POLLS, Math.max(MIN_POLLS, CHEAP_REQUESTS / (rate * step)));
    const flood = Math.max(BACKLOG_LIMIT, Math.min(10 * BACKLOG_LIMIT, rate * settle));
    return this.offer(rate, (session) => {
      const { run } = session;
      let ended = 0;
      let answered = 0;
      session.listener = {
        ended(_sentAt, _latency, outcome) {
          ended++;
          if (outcome === OK) answered++;
        },
        observed() {},
      };
      const backlogs: number[] = [];
      const start = run.now + factor * lead;
      while (backlogs.length < polls) {
        run.advance(run.now + Math.min(step, flood / rate));
        const backlog = run.backlog(rate);
        if (backlog > flood) return { normalBacklog: null, goodput: 0 };
        if (run.now >= start) backlogs.push(backlog);
      }
      return { normalBacklog: normalBacklogOf(backlogs), goodput: (rate * answered) / Math.max(1, ended) };
    });
  }

  private offer<Value>(rate: number, use: (session: Session) => Value): Value {
    return this.withSession({ rate }, (session) => {
      const { run, random } = session;
      const before = run.issued;
      run.setArrivals(arrivalProcess({ process: "poisson", rate }, random));
      const value = use(session);
      this.simulated += run.issued - before;
      return value;
    });
  }
}

/** Returns an upper bound on normal backlog sizes, or null if the backlog relaxes too slowly. */
function normalBacklogOf(backlogs: readonly number[]): number | null {
  const { mean, variance } = Moments.of(backlogs);
  const squaredStep = Moments.of(backlogs.slice(1).map((backlog, i) => (backlog - backlogs[i]) ** 2)).mean;
  if (2 * variance > (POLLS_PER_LEAD / MIN_RELAXATION_TIMES) * squaredStep) return null;
  return mean + 2 * Math.sqrt(variance) + 2;
}

/**
 * Finds the highest arrival rate at which the system reaches a steady state in time, by binary search over
 * the sorted peak rates of the day's time slices.
 */
function searchSafeRate(
  prober: Prober,
  rates: readonly number[],
): Pick<Probed, "safeRate" | "normalBacklog"> {
  let safe = -1;
  let unsafe = rates.length;
  let normalBacklog = 2;
  for (let next = rates.length - 1; unsafe - safe > 1; next = (safe + unsafe) >> 1) {
    const found = prober.probe(rates[next], 1);
    if (found === null) unsafe = next;
    else {
      safe = next;
      normalBacklog = found;
    }
    if (rates[safe] > MARGIN * rates[unsafe]) break;
  }
  const safeRate = Math.min(rates[safe] ?? 0, MARGIN * (rates[unsafe] ?? Number.POSITIVE_INFINITY));
  return { safeRate, normalBacklog };
}

export function probeDay(task: ProbeTask, seed: number): Probed {
  const { pieces, lead, affordable } = task;
  const rates = [...new Set(pieces.map(({ peak }) => peak))].filter((rate) => rate > 0).sort((a, b) => a - b);
  const highest = rates[rates.length - 1];
  return withSessions(task, seed, (withSession): Probed => {
    const prober = new Prober(task, withSession);
    prober.warm();
    const found = searchSafeRate(prober, rates);
    const unsafeRequests = requestsOf(pieces.filter(({ peak }) => peak > found.safeRate));
    const isCostly = affordable !== null && unsafeRequests > affordable;
    const normalBacklog = isCostly ? prober.probe(highest, LEAD_EXTENSION) : null;
    const { simulated } = prober;
    if (normalBacklog === null) return { ...found, lead, simulated };
    return { safeRate: highest, normalBacklog, lead: LEAD_EXTENSION * lead, simulated };
  }).value;
}
