/**
 * One independent estimate of a day.
 *
 * A run first simulates the required pieces in order, and follows each backlog until it has drained. It starts with
 * the first piece of the day and goes on until the caches are warm. It then samples one piece from each stratum.
 */
import { clockMeasures } from "../../simulation/timed/clock-judge.ts";
import type { SteppedRun } from "../../simulation/timed/stepped-run.ts";
import type { DayPiece } from "./day-parts.ts";
import type { DayPlan } from "./day-plan.ts";
import { cacheWatchOf, type DaySystemTask, type WithSession, withSessions } from "./day-session.ts";
import { type BacklogPeriod, newTally, type OpenTally, Stretch, type Tally } from "./day-stretch.ts";

export interface DayTask extends DaySystemTask {
  readonly pieces: readonly DayPiece[];
  /** Index of the part of each piece. */
  readonly partOf: readonly number[];
  readonly plan: DayPlan;
  /** A random number from 0 to 1 for each stratum. Run r samples the piece at position (r + offset) / runs. */
  readonly offsets: readonly number[];
  /** Seconds simulated before a piece. */
  readonly lead: number;
  /** Seconds by which a lead-in is shortened at random, so that pieces do not depend on when cached entries expire. */
  readonly jitter: number;
  readonly normalBacklog: number;
  /** Requests after which a run stops simulating without gaps, unless it is following a backlog. */
  readonly limit: number;
  readonly within: number | null;
}

/** Where and why a run stopped simulating without gaps before it should have. */
export interface Cut {
  readonly reason: "flood" | "cold caches" | "limit";
  /** Seconds from the start of the day. */
  readonly at: number;
}

export interface DayRun {
  /** Pieces that were simulated without gaps, by part. */
  readonly followed: readonly Tally[];
  /** By stratum: the sampled piece, and the number of pieces that it represents, which is 0 if none were left. */
  readonly sampled: readonly (Tally & { readonly weight: number })[];
  readonly backlogs: readonly BacklogPeriod[];
  readonly cuts: readonly Cut[];
  /** Sampled pieces with a backlog that outlasted a lead-in. */
  readonly surprises: readonly number[];
  /** Metrics of the nodes' clocks. They do not add up over pieces, so they come from the first stretch. */
  readonly clocks: Readonly<Record<string, number>>;
  readonly simulated: number;
}

const closed = (tally: OpenTally): Tally => ({ ...tally, latencies: tally.latencies.toJSON() });

class DayRunner {
  readonly followed: readonly OpenTally[];
  readonly backlogs: BacklogPeriod[] = [];
  readonly cuts: Cut[] = [];
  readonly surprises: number[] = [];
  simulated = 0;
  /** Requests that count toward the limit. Those during a backlog do not. */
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

  /** Simulates one of a stratum's remaining pieces. `position`, from 0 to 1, selects it. */
  sample(stratum: readonly number[], position: number): Tally & { readonly weight: number } {
    const { pieces, lead } = this.task;
    const left = stratum.filter((index) => !this.done.has(index));
    const tally = newTally();
    if (left.length === 0) return { ...closed(tally), weight: 0 };
    const piece = pieces[left[Math.floor(position * left.length)]];
    this.inStretch(piece, (stretch) => {
      stretch.measure(piece, tally);
      if (stretch.backloggedAt >= stretch.time && stretch.backlogs.length > 0)
        stretch.advance(piece.to + lead);
      const lasts = ({ from, to }: BacklogPeriod): boolean => from < piece.to && to - from >= lead;
      if (stretch.backlogs.some(lasts)) this.surprises.push(piece.index);
    });
    return { ...closed(tally), weight: left.length };
  }

  /** Simulates from a required piece on, until the system has been calm for a lead-in. */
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
        if (mustGoOn && this.isCut(stretch, isBacklogged, isCold)) break;
        const next = plan.required.find((index) => index > piece.index);
        if (!mustGoOn && (next === undefined || pieces[next].from > piece.to + lead)) break;
      }
      this.backlogs.push(...stretch.backlogs);
    });
  }

  /** Records a cut and returns true if a stretch that should go on cannot. */
  private isCut(stretch: Stretch, isBacklogged: boolean, isCold: boolean): boolean {
    const { pieces, limit } = this.task;
    if (stretch.floodedAt !== null) {
      this.cuts.push({ reason: "flood", at: stretch.floodedAt });
      if (isCold) this.cuts.push({ reason: "cold caches", at: stretch.floodedAt });
      return true;
    }
    if (this.spent <= limit || isBacklogged || this.done.size === pieces.length) return false;
    this.cuts.push({ reason: isCold ? "cold caches" : "limit", at: stretch.time });
    // After cold caches, the required pieces get a limit of their own.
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
    return { followed: followed.map(closed), sampled, backlogs, cuts, surprises, simulated };
  });
  const clocks = Object.entries(own).filter(
    ([name, value]) => name in clockMeasures && Number.isFinite(value),
  );
  return { ...value, clocks: Object.fromEntries(clocks) };
}
