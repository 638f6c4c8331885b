/**
 * Finds the highest rate at which a system reaches a steady state within the lead-in.
 *
 * A piece of a day can be simulated on its own only if the system reaches a steady state during the lead-in. A probe
 * offers a constant rate and estimates the relaxation time of the backlog N as 2 var(N) / E[(ΔN)²] polls. For an M/M/1
 * queue, that is serviceTime / (1 − ρ)². It is unbounded under overload.
 */
import { arrivalProcess } from "../../simulation/timed/arrivals.ts";
import { OK } from "../../simulation/timed/history.ts";
import { Moments } from "../../statistics/moments.ts";
import { type DayPiece, requestsOf } from "./day-parts.ts";
import {
  cacheWatchOf,
  type DaySystemTask,
  type Session,
  type WithSession,
  withSessions,
} from "./day-session.ts";

export interface ProbeTask extends DaySystemTask {
  readonly pieces: readonly DayPiece[];
  /** Seconds that queues are given to reach a steady state. */
  readonly settle: number;
  /** Seconds simulated before a piece. It exceeds `settle` with an autoscaler or with caches that expire. */
  readonly lead: number;
  /** Rate from which a backlog is known to grow without bound, or null. */
  readonly overloadRate: number | null;
  /** Rate at which demand reaches the capacity of the bottleneck, or null if it is unknown. */
  readonly capacity: number | null;
  /** Requests that one run can afford to simulate without gaps. Null forbids a longer lead-in. */
  readonly affordable: number | null;
}

export interface Probed {
  /** Pieces whose rate exceeds this depend on earlier pieces. In requests per second. */
  readonly safeRate: number;
  /** A backlog of up to this many jobs is ordinary at safe rates. */
  readonly normalBacklog: number;
  /** Seconds to simulate before a piece. */
  readonly lead: number;
  readonly simulated: number;
}

/** The lead-in must last for this many relaxation times. */
const RELAXATIONS = 6;
const POLLS_PER_LEAD = 30;
const [LEAST_POLLS, MOST_POLLS] = [120, 600];
/** A probe takes more than the least number of polls only while it stays below this many requests. */
const CHEAP_REQUESTS = 20_000;
/** A probe polls more often than its lead-in requires if it would otherwise exceed this many requests. */
const COSTLY_REQUESTS = 300_000;
/** A backlog of this many jobs ends a probe, unless a lead-in has more requests. */
const FLOOD = 50_000;
/** Probes are noisy, so rates above this fraction of one that failed are not trusted. */
const MARGIN = 0.95;
/** Factor by which the lead-in is lengthened, if that saves simulating hours without gaps. */
const LONGER = 4;
const MOST_WARMING_REQUESTS = 3e6;

class Prober {
  simulated = 0;
  private readonly task: ProbeTask;
  private readonly withSession: WithSession;

  constructor(task: ProbeTask, withSession: WithSession) {
    this.task = task;
    this.withSession = withSession;
  }

  /** Fills the caches at the day's mean rate, so that probes see the load that reaches the backends later. */
  warm(): void {
    const watch = cacheWatchOf(this.task);
    if (watch.isWarm) return;
    const { pieces, settle } = this.task;
    const rate = requestsOf(pieces) / pieces[pieces.length - 1].to;
    const most = Math.min(MOST_WARMING_REQUESTS, requestsOf(pieces));
    this.offer(rate, ({ run }) => {
      while (!watch.isWarm && run.issued < most && run.backlog(rate) < 10 * FLOOD) {
        run.advance(run.now + Math.min(settle, FLOOD / rate));
        watch.check(run);
      }
    });
  }

  /**
   * Returns the normal backlog at a rate, or null if the system does not settle within `factor` lead-ins.
   *
   * A bounded queue settles quickly far above its capacity, where it is always full, and most slowly at its capacity.
   * A rate above the capacity is therefore safe only if the capacity itself is.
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

  /** Offers a constant rate. The goodput is in requests per second. */
  private observe(
    rate: number,
    factor: number,
  ): { readonly normalBacklog: number | null; readonly goodput: number } {
    const { settle, lead } = this.task;
    const affordableStep = COSTLY_REQUESTS / LEAST_POLLS / rate;
    const step = factor * Math.max(settle / POLLS_PER_LEAD, Math.min(lead / POLLS_PER_LEAD, affordableStep));
    const polls = Math.min(MOST_POLLS, Math.max(LEAST_POLLS, CHEAP_REQUESTS / (rate * step)));
    const flood = Math.max(FLOOD, Math.min(10 * FLOOD, rate * settle));
    return this.offer(rate, (session) => {
      const { run } = session;
      let [ended, answered] = [0, 0];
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

/** Returns an upper bound on ordinary backlogs, or null if the backlogs are correlated for too long. */
function normalBacklogOf(backlogs: readonly number[]): number | null {
  const { mean, variance } = Moments.of(backlogs);
  const squaredStep = Moments.of(backlogs.slice(1).map((backlog, i) => (backlog - backlogs[i]) ** 2)).mean;
  if (2 * variance > (POLLS_PER_LEAD / RELAXATIONS) * squaredStep) return null;
  return mean + 2 * Math.sqrt(variance) + 2;
}

/** Bisects the peak rates of the pieces. */
function searchSafeRate(
  prober: Prober,
  rates: readonly number[],
): Pick<Probed, "safeRate" | "normalBacklog"> {
  let [safe, unsafe, normalBacklog] = [-1, rates.length, 2];
  for (let next = rates.length - 1; unsafe - safe > 1; next = (safe + unsafe) >> 1) {
    const found = prober.probe(rates[next], 1);
    if (found === null) unsafe = next;
    else [safe, normalBacklog] = [next, found];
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
    const normalBacklog = isCostly ? prober.probe(highest, LONGER) : null;
    const { simulated } = prober;
    if (normalBacklog === null) return { ...found, lead, simulated };
    return { safeRate: highest, normalBacklog, lead: LONGER * lead, simulated };
  }).value;
}
