/** Watches the long timers of a user's code, which show the slowest time scale of its system. */
import { average } from "../../core/math/sum.ts";

/** The longest kind of wait in a run, apart from those of requests and those that were withdrawn. Times are in seconds. */
export interface SlowWait {
  /** Names the wait, such as "a sleep" or "the timer flush". */
  readonly what: string;
  /** The length of the longest, and the mean length of such waits. */
  readonly longest: number;
  readonly seconds: number;
  /** The mean time from one end to the next by the same process or timer, or 0 if it started only once. */
  readonly period: number;
  /** Whether such a wait had not ended when the run did, and few processes have seen one end. */
  readonly isPending: boolean;
  /** Whether it has the form of a timeout, as for an idle worker. Only its end would show whether it starts any work. */
  readonly mayBeIdle: boolean;
  /** If so, the longest of the other waits. */
  readonly otherwise?: SlowWait | undefined;
  /** If so, whether no wait of its length was withdrawn. It then acts like a sleep. */
  readonly runsOut?: boolean;
}

interface Entry {
  readonly what: string;
  /** The process or timer that waits. */
  readonly owner: unknown;
  readonly from: number;
  readonly seconds: number;
  readonly mayBeIdle: boolean;
  /** Whether its end would have no effect. */
  isVoid?(): boolean;
}

/** A wait is long if a run has room for fewer than this many. */
const PER_RUN = 64;
/** Number of the longest waits that a run keeps. */
const KEPT = 500;
/** Number of processes from which their waits, such as think times, are no rare events. */
const MANY_OWNERS = 10;
/** Fractions of the longest wait from which another is of the same kind, and from which it repeats that wait. */
const SIMILAR = 0.125;
const REPEATED = 0.5;

/** The timer handlers of the shipped protocols, which declare their cycles. A user's variant that inherits one is judged alike. */
export const shippedTimers = new WeakSet<object>();

export class LongWaits {
  private entries: Entry[] = [];
  private shortest = 0;
  private readonly withdrawn = new WeakSet<Entry>();
  private latest = new Map<unknown, Entry>();

  isLong(seconds: number, now: number): boolean {
    return PER_RUN * seconds > now && seconds > this.shortest && seconds < Number.POSITIVE_INFINITY;
  }

  /** @param key identifies the wait for `withdraw` */
  add(key: unknown, entry: Entry): void {
    this.latest.set(key, entry);
    if (this.entries.push(entry) < 2 * KEPT) return;
    this.entries = this.longestFirst().slice(0, KEPT);
    this.shortest = this.entries[KEPT - 1]?.seconds ?? this.shortest;
    const kept = new Set(this.entries);
    this.latest = new Map([...this.latest].filter(([, one]) => kept.has(one)));
  }

  /** Returns whether a wait was still running. */
  withdraw(key: unknown, now: number): boolean {
    const entry = this.latest.get(key);
    if (entry === undefined || entry.from + entry.seconds <= now) return false;
    this.withdrawn.add(entry);
    return true;
  }

  private longestFirst(): Entry[] {
    return this.entries
      .filter((one) => !this.withdrawn.has(one) && !one.isVoid?.())
      .sort((a, b) => b.seconds - a.seconds);
  }

  slowest(now: number): SlowWait | undefined {
    const all = this.longestFirst();
    const [sure, idle] = [false, true].map((mayBeIdle) => all.filter((one) => one.mayBeIdle === mayBeIdle));
    const first = slowestOf(sure, now);
    const second = slowestOf(idle, now);
    if (!second || second.longest < Number(first?.longest)) return first;
    const runsOut = this.entries.every((one) => one.seconds !== second.longest || all.includes(one));
    return { ...second, otherwise: first, runsOut };
  }
}

const endOf = ({ from, seconds }: Entry): number => from + seconds;

/** @param all the waits of a run, longest first */
function slowestOf(all: readonly Entry[], now: number): SlowWait | undefined {
  // A wait that has only just begun may be a timeout that is about to be withdrawn.
  const longest = all.find(({ from, seconds }) => PER_RUN * Math.min(seconds, SIMILAR * (now - from)) > now);
  if (longest === undefined) return undefined;
  const { what, owner, seconds, mayBeIdle } = longest;
  const similar = all.filter((one) => one.seconds >= SIMILAR * seconds && one.seconds <= seconds);
  const finished = new Set(similar.filter((one) => endOf(one) <= now).map((one) => one.owner));
  return {
    what,
    mayBeIdle,
    longest: seconds,
    period: periodOf(longest, all),
    seconds: average(similar.map((one) => one.seconds)),
    isPending:
      finished.size < MANY_OWNERS &&
      [...similar, ...all.filter((one) => one.owner === owner)].some((one) => endOf(one) > now),
  };
}

function periodOf({ owner, seconds }: Entry, all: readonly Entry[]): number {
  const equal = all.filter((one) => one.seconds === seconds);
  const alike = (equal.length > 1 ? equal : all.filter((one) => one.seconds > REPEATED * seconds)).sort(
    (a, b) => a.from - b.from,
  );
  // A process may spawn its own successor.
  const isChain = alike.slice(1).every((one, i) => one.from >= endOf(alike[i]));
  const ends = alike.filter((one) => isChain || one.owner === owner).map(endOf);
  // The first wait may only set the phase.
  const later = ends.slice(Number(ends.length > 2));
  return (later[later.length - 1] - later[0]) / Math.max(1, later.length - 1);
}
