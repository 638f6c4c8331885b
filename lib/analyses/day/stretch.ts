/** Simulates a continuous stretch of a day, and tallies the requests of each piece (time slice) in it. */
import type { ScheduleSpec } from "../../core/spec/system.ts";
import { FAILED, OK } from "../../simulation/timed/history.ts";
import { type HistogramData, LatencyHistogram } from "../../statistics/histogram.ts";
import type { DayPiece } from "./parts.ts";
import { arrivalsFrom, type Session, STUCK_SECONDS } from "./session.ts";

/** Outcomes of the requests sent during one piece. */
export interface PieceTally {
  readonly index: number;
  requests: number;
  answered: number;
  rejected: number;
  timedOut: number;
  /** Number of requests that succeeded within the latency target. */
  inTime: number;
  /** Total latency of the successful requests, in seconds. */
  seconds: number;
  /** The number and the sum of the samples of the main quantity. */
  samples?: readonly [count: number, sum: number];
}

/**
 * One run's measurements for a group of time slices, which is either a load level (`DayPart`) or a sampling
 * stratum.
 */
export interface Tally<Latencies = HistogramData> {
  readonly pieces: PieceTally[];
  readonly latencies: Latencies;
  /** The samples of the system's main quantity, if it is a user-recorded time. */
  samples?: Latencies | undefined;
  /** Whether `samples` lacks some, because it cannot hold a negative time. */
  hasNegative?: boolean;
  /**
   * Running totals, by key:
   * - `expected`: expected number of requests
   * - `count/NODE/NAME`: a protocol counter on one node
   * - `carried/PAIR`: bytes sent between a pair of sites
   * - `observed/NAME` and `observations/NAME`: the sum and the number of observed values
   */
  readonly sums: Record<string, number>;
}

export type OpenTally = Tally<LatencyHistogram>;
export const newTally = (): OpenTally => ({ pieces: [], latencies: new LatencyHistogram(), sums: {} });

/** A period in which the backlog is above normal. Times are in seconds from the start of the day. */
export interface BacklogPeriod {
  readonly from: number;
  to: number;
  /** Peak backlog, in jobs. */
  peak: number;
}

export interface StretchSettings {
  readonly schedule: ScheduleSpec;
  readonly pieceLength: number;
  readonly normalBacklog: number;
  /** Latency target in seconds, or null if there is none. */
  readonly within: number | null;
}

/** Backlog at which arrivals are stopped, because the engine can hold at most a million requests. */
export const MAX_BACKLOG = 900_000;
const POLL_SECONDS = 5;
const MAX_REQUESTS_PER_POLL = 50_000;
/** A backlog that is only slightly above normal is ignored until it has lasted this many seconds. */
const LASTING_SECONDS = 30;

export class Stretch {
  /** Periods with a large backlog, in chronological order. */
  readonly backlogs: BacklogPeriod[] = [];
  /** Most recent time of day at which the backlog was large or long-lasting. */
  backloggedAt = Number.NEGATIVE_INFINITY;
  /** Time of day at which arrivals were stopped because the backlog was too large, or null. */
  floodedAt: number | null = null;
  private period: BacklogPeriod | null = null;
  private readonly measured = new Map<number, readonly [PieceTally, LatencyHistogram]>();
  private current: OpenTally | null = null;
  /** Number of measured requests still in flight. */
  private pending = 0;
  private rate = 0;
  /** Seconds to add to the simulator's clock to get the time of day. */
  private readonly offset: number;
  private readonly session: Session;
  private readonly settings: StretchSettings;

  /** Starts sending the scheduled load, beginning `start` seconds into the day. */
  constructor(session: Session, settings: StretchSettings, start: number) {
    this.session = session;
    this.settings = settings;
    this.offset = start - session.run.now;
    session.run.setArrivals(arrivalsFrom(settings.schedule, start, session.random));
    session.listener = {
      ended: (sentAt, latency, outcome) => this.record(sentAt, latency, outcome),
      observed: (name, value) => {
        if (this.current === null) return;
        if (name === session.main) addSample(this.current, value);
        add(this.current.sums, `observed/${name}`, value);
        add(this.current.sums, `observations/${name}`, 1);
      },
    };
  }

  /** Current time, in seconds from the start of the day. */
  get time(): number {
    return this.session.run.now + this.offset;
  }

  /** Simulates up to the start of a piece as warm-up, then simulates the piece and adds it to `tally`. */
  measure(piece: DayPiece, tally: OpenTally): void {
    const { run } = this.session;
    this.rate = piece.peak;
    this.advance(piece.from);
    const { index } = piece;
    const counted = { index, requests: 0, answered: 0, rejected: 0, timedOut: 0, inTime: 0, seconds: 0 };
    this.measured.set(index, [counted, tally.latencies]);
    tally.pieces.push(counted);
    const issued = run.issued;
    this.addCounters(tally, -1);
    this.current = tally;
    this.advance(piece.to);
    this.current = null;
    this.addCounters(tally, 1);
    add(tally.sums, "expected", piece.requests);
    counted.requests = run.issued - issued;
    this.pending += counted.requests;
  }

  /** Keeps simulating until all measured requests have ended, or none has ended for `STUCK_SECONDS`. */
  finish(): void {
    let pending = this.pending;
    let endedAt = this.time;
    while (this.pending > 0 && this.time - endedAt < STUCK_SECONDS) {
      this.advance(this.time + 1);
      if (this.pending < pending) {
        pending = this.pending;
        endedAt = this.time;
      }
    }
    this.session.listener = null;
  }

  /** Simulates up to the given time of day, polling the backlog at regular intervals. */
  advance(time: number): void {
    const { run } = this.session;
    const end = time - this.offset;
    const step = Math.min(POLL_SECONDS, MAX_REQUESTS_PER_POLL / this.rate);
    while (run.now < end) {
      run.advance(Math.min(end, run.now + step));
      this.poll(run.backlog(this.rate));
    }
  }

  private poll(backlog: number): void {
    const { time, settings } = this;
    if (backlog <= settings.normalBacklog) {
      this.period = null;
      return;
    }
    this.period ??= { from: time, to: time, peak: 0 };
    const { period } = this;
    period.to = time;
    period.peak = Math.max(period.peak, backlog);
    const isLarge = period.peak > 4 * settings.normalBacklog + 50;
    if (isLarge && this.backlogs.at(-1) !== period) this.backlogs.push(period);
    if (isLarge || time - period.from >= LASTING_SECONDS) this.backloggedAt = time;
    if (backlog > MAX_BACKLOG && this.floodedAt === null) {
      this.floodedAt = time;
      this.session.run.setArrivals(null);
    }
  }

  private record(sentAt: number, latency: number, outcome: number): void {
    const { pieceLength, within } = this.settings;
    const found = this.measured.get(Math.floor((sentAt + this.offset) / pieceLength));
    if (found === undefined) return;
    const [piece, latencies] = found;
    this.pending--;
    if (outcome === OK) {
      piece.answered++;
      piece.seconds += latency;
      if (within !== null && latency <= within) piece.inTime++;
      latencies.record(latency);
    } else if (outcome === FAILED) piece.rejected++;
    else piece.timedOut++;
  }

  private addCounters({ sums }: OpenTally, sign: number): void {
    const { run } = this.session;
    for (const [node, counts] of run.counts().entries())
      for (const [name, count] of Object.entries(counts)) add(sums, `count/${node}/${name}`, sign * count);
    for (const [pair, bytes] of run.carried.entries()) add(sums, `carried/${pair}`, sign * bytes);
  }
}

function addSample(tally: OpenTally, value: number): void {
  const piece = tally.pieces[tally.pieces.length - 1];
  const [count, sum] = piece.samples ?? [0, 0];
  piece.samples = [count + 1, sum + value];
  tally.samples ??= new LatencyHistogram();
  if (value >= 0) tally.samples.record(value);
  else tally.hasNegative = true;
}

/** Returns a tally in which the samples of the main quantity stand in for the latencies. */
export const ofSamples = <Given extends Tally>(tally: Given): Given => ({
  ...tally,
  latencies: tally.samples ?? new LatencyHistogram().toJSON(),
  pieces: tally.pieces.map(({ samples: [answered, seconds] = [0, 0], ...piece }) => ({
    ...piece,
    answered,
    seconds,
  })),
});

function add(sums: Record<string, number>, key: string, value: number): void {
  sums[key] = (sums[key] ?? 0) + value;
}
