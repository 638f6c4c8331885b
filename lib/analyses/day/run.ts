/**
 * Simulates one independent run of a day.
 *
 * A run first simulates the required pieces (time slices) in order, and continues after each until any
 * backlog has drained. The first piece of the day is always required, and is extended until the caches are
 * warm. The run then samples one piece from each stratum.
 */
import { clockMeasures } from "../../simulation/timed/clock-checker.ts";
import type { SteppedRun } from "../../simulation/timed/stepped-run.ts";
import type { DayPiece } from "./parts.ts";
import type { DayPlan } from "./plan.ts";
import { cacheWatchOf, type DaySystemTask, type WithSession, withSessions } from "./session.ts";
import { type BacklogPeriod, newTally, type OpenTally, Stretch, type Tally } from "./stretch.ts";

export interface DayTask extends DaySystemTask {
  readonly pieces: readonly DayPiece[];
  /** For each piece, the index of the `DayPart` that contains it. */
  readonly partOf: readonly number[];
  readonly plan: DayPlan;
  /**
   * One random offset from 0 to 1 for each stratum (group of similar pieces). Run r samples the piece at
   * relative position `(r + offset) / runs` within the stratum.
   */
  readonly offsets: readonly number[];
  /** Warm-up before each piece, in seconds. */
  readonly lead: number;
  /**
   * Each warm-up is shortened by a random time of up to this many seconds, so that cache expiry is not
   * synchronized with the start of the piece.
   */
  readonly jitter: number;
  readonly normalBacklog: number;
  /**
   * Maximum number of requests that a run may simulate in continuous stretches of the day. Requests that
   * arrive during a backlog do not count.
   */
  readonly limit: number;
  readonly within: number | null;
}

/** Records when and why a run had to stop continuous simulation early. */
export interface Cut {
  readonly reason: "flood" | "cold caches" | "limit";
  /** Time of the stop, in seconds from the start of the day. */
  readonly at: number;
}

export interface DayRun {
  /**
   * Measurements from the time slices that were simulated continuously, with one tally for each load level
   * (`DayPart`).
   */
  readonly followed: readonly Tally[];
  /**
   * Measurements from the time slice that was sampled from each group of similar slices. `weight` is the
   * number of slices that the sample represents, or 0 if the group had no slices left to sample.
   */
  readonly sampled: readonly (Tally & { readonly weight: number })[];
  readonly backlogs: readonly BacklogPeriod[];
  readonly cuts: readonly Cut[];
  /** Indexes of sampled pieces that had an unexpected backlog lasting at least one warm-up period. */
  readonly surprises: readonly number[];
  /**
   * Clock metrics, such as `clockError`. They cannot be summed over pieces (time slices), so they are taken
   * from the first simulator session of the run only.
   */
  readonly clocks: Readonly<Record<string, number>>;
  readonly simulated: number;
}

const serializeTally = ({ samples, ...tally }: OpenTally): Tally => ({
  ...tally,
  latencies: tally.latencies.toJSON(),
  ...(samples && { samples: samples.toJSON() }),
});

class DayRunner {
  readonly followed: readonly OpenTally[];
  readonly backlogs: BacklogPeriod[] = [];
  readonly cuts: Cut[] = [];
  readonly surprises: number[] = [];
  simulated = 0;
  /** Number of requests counted toward `task.limit`. Requests during a backlog are exempt. */
  private spent = 0;
  private readonly done = new Set<number>();
  private readonly task: DayTask;
  private readonly withSession: WithSession;

  constructor(task: DayTask, withSession: WithSession) {
    this.task = task;
    this.withSession = withSession;
    this.followed = Array.from({ length: Math.max(...task.partOf) + 1 }, newTally);
  }

  followRequired(): void {
    for (const index of this.task.plan.required) {
      if (this.done.has(index)) continue;
      if (this.cuts.some(({ reason }) => reason !== "cold caches")) return;
      this.follow(index);
    }
  }

  /**
   * Simulates one time slice from a group of similar slices. `position`, from 0 to 1, selects the slice among
   * those not yet simulated.
   */
  sample(stratum: readonly number[], position: number): Tally & { readonly weight: number } {
    const { pieces, lead } = this.task;
    const left = stratum.filter((index) => !this.done.has(index));
    const tally = newTally();
    if (left.length === 0) return { ...serializeTally(tally), weight: 0 };
    const piece = pieces[left[Math.floor(position * left.length)]];
    this.inStretch(piece, (stretch) => {
      stretch.measure(piece, tally);
      if (stretch.backloggedAt >= stretch.time && stretch.backlogs.length > 0)
        stretch.advance(piece.to + lead);
      const lasts = ({ from, to }: BacklogPeriod): boolean => from < piece.to && to - from >= lead;
      if (stretch.backlogs.some(lasts)) this.surprises.push(piece.index);
    });
    return { ...serializeTally(tally), weight: left.length };
  }

  /**
   * Simulates the day continuously from the piece with index `first`. Stops once the caches are warm and a
   * full warm-up period has passed with neither a backlog nor a high-load piece.
   */
  private follow(first: number): void {
    const { pieces, partOf, plan, lead } = this.task;
    const stressed = new Set(plan.stressed);
    const caches = first === 0 ? cacheWatchOf(this.task) : null;
    this.inStretch(pieces[first], (stretch, run) => {
      let stressedAt = first === 0 ? 0 : Number.NEGATIVE_INFINITY;
      for (const piece of pieces.slice(first)) {
        stretch.measure(piece, this.followed[partOf[piece.index]]);
        this.done.add(piece.index);
        caches?.check(run);
        if (stressed.has(piece.index)) stressedAt = piece.to;
        const isCold = caches?.isWarm === false;
        const isBacklogged = piece.to < stretch.backloggedAt + lead;
        const mustGoOn = isCold || isBacklogged || piece.to < stressedAt + lead;
        if (!isBacklogged) this.spent += piece.requests;
        if (mustGoOn && this.mustStopEarly(stretch, isBacklogged, isCold)) break;
        const next = plan.required.find((index) => index > piece.index);
        if (!mustGoOn && (next === undefined || pieces[next].from > piece.to + lead)) break;
      }
      this.backlogs.push(...stretch.backlogs);
    });
  }

  /** Returns true if continuous simulation must stop early, and records the reason in `cuts`. */
  private mustStopEarly(stretch: Stretch, isBacklogged: boolean, isCold: boolean): boolean {
    const { pieces, limit } = this.task;
    if (stretch.floodedAt !== null) {
      this.cuts.push({ reason: "flood", at: stretch.floodedAt });
      if (isCold) this.cuts.push({ reason: "cold caches", at: stretch.floodedAt });
      return true;
    }
    if (this.spent <= limit || isBacklogged || this.done.size === pieces.length) return false;
    this.cuts.push({ reason: isCold ? "cold caches" : "limit", at: stretch.time });
    // Reset the count of simulated requests, so that the requests spent on filling the caches do not count
    // against `task.limit` for the remaining time slices.
    this.spent = 0;
    return true;
  }

  private inStretch(piece: DayPiece, use: (stretch: Stretch, run: SteppedRun) => void): void {
    const { pieces, load, lead, jitter, normalBacklog, within } = this.task;
    const earliest = piece.from - lead;
    this.withSession({ time: Math.max(0, earliest) }, (session) => {
      const start = earliest <= 0 ? 0 : earliest + jitter * session.random.uniform();
      const settings = { schedule: load.arrivals, pieceLength: pieces[0].to, normalBacklog, within };
      const issued = session.run.issued;
      const stretch = new Stretch(session, settings, start);
      use(stretch, session.run);
      stretch.finish();
      this.simulated += session.run.issued - issued;
    });
  }
}

/** Simulates run number `index` of a day. */
export function runDay(task: DayTask, index: number, seed: number): DayRun {
  const { plan, offsets } = task;
  const { value, own } = withSessions(task, seed, (withSession) => {
    const runner = new DayRunner(task, withSession);
    runner.followRequired();
    const sampled = plan.strata.map((stratum, i) => runner.sample(stratum, (index + offsets[i]) / plan.runs));
    const { followed, backlogs, cuts, surprises, simulated } = runner;
    return { followed: followed.map(serializeTally), sampled, backlogs, cuts, surprises, simulated };
  });
  const clocks = Object.entries(own).filter(
    ([name, value]) => name in clockMeasures && Number.isFinite(value),
  );
  return { ...value, clocks: Object.fromEntries(clocks) };
}
