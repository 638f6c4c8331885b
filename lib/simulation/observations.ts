/**
 * What a protocol measures one by one: times between two marks, or values that it observes.
 *
 * Marks are set at any nodes and by the true clock, which no handler can read. What began before measuring did is left out, and so is what
 * has not ended when the run does: the study says how much that was.
 */
import { UsageError, unknownName } from "../core/errors.ts";
import type { RoleSpec } from "../core/system.ts";
import type { OwnMeasure } from "./own-measures.ts";
import { roleLatencies, roleLatency } from "./role-names.ts";

/** Gets every measured value as it is observed: seconds, or what the measure is in. */
export type Observation = (name: string, value: number) => void;

/** Gets the latency of each measured operation that ended ok, with the role of its client. */
export type RoleObserver = (role: string, latency: number) => void;

/** Places for what is under way; ids mostly follow one another, so that each has its own. A power of two. */
const PLACES = 1024;

/** When each thing began that has not ended, by id. What finds its place taken goes into a map, which takes five times as long. */
class OpenTimes {
  private readonly ids = new Float64Array(PLACES).fill(Number.NaN);
  private readonly since = new Float64Array(PLACES);
  private readonly others = new Map<number, number>();
  size = 0;

  /** Notes a beginning, unless there is one. */
  begin(id: number, time: number): void {
    const place = id & (PLACES - 1);
    const known = this.ids[place];
    if (known === id || (this.others.size > 0 && this.others.has(id))) return;
    this.size++;
    if (Number.isNaN(known)) {
      this.ids[place] = id;
      this.since[place] = time;
    } else this.others.set(id, time);
  }

  /** When it began, and forgets it; NaN where it did not. */
  end(id: number): number {
    const place = id & (PLACES - 1);
    if (this.ids[place] === id) {
      this.ids[place] = Number.NaN;
      this.size--;
      return this.since[place];
    }
    const since = this.others.size > 0 ? this.others.get(id) : undefined;
    if (since === undefined) return Number.NaN;
    this.others.delete(id);
    this.size--;
    return since;
  }
}

/** One measure: how many values, their sum, and what has begun and not ended. */
interface Seen {
  count: number;
  sum: number;
  readonly open: OpenTimes;
}

/** The observed measures of one run. */
export class Observations {
  private readonly protocol: string;
  private readonly take: Observation | null;
  private readonly seen = new Map<string, Seen>();
  /** The measure asked for last, which mostly is the next one, too. */
  private lastName: string | null = null;
  private last: Seen | null = null;
  private isMeasuring: boolean;

  constructor(protocol: string, names: readonly string[], isMeasuring: boolean, take: Observation | null) {
    this.protocol = protocol;
    this.take = take;
    this.isMeasuring = isMeasuring;
    for (const name of names) this.seen.set(name, { count: 0, sum: 0, open: new OpenTimes() });
  }

  /** Measuring begins. */
  begin(): void {
    this.isMeasuring = true;
  }

  /** Something begins; of several marks with one id the first counts. */
  began(name: string, id: number, time: number): void {
    const { open } = this.of(name);
    if (this.isMeasuring) open.begin(id, time);
  }

  /** It ends. Without a beginning that was measured nothing happens. */
  ended(name: string, id: number, time: number): void {
    const since = this.of(name).open.end(id);
    if (since <= time) this.observed(name, time - since);
  }

  /** Discards a mark whose work will never end. It yields no value and does not count as unfinished. */
  abandon(name: string, id: number): void {
    this.of(name).open.end(id);
  }

  observed(name: string, value: number): void {
    const seen = this.of(name);
    if (!this.isMeasuring) return;
    seen.count++;
    seen.sum += value;
    this.take?.(name, value);
  }

  /** The mean of each measure; NaN where there was no value. */
  get means(): Record<string, number> {
    return Object.fromEntries([...this.seen].map(([name, { count, sum }]) => [name, sum / count]));
  }

  /** How many have begun and not ended, by measure. */
  get unfinished(): Record<string, number> {
    return Object.fromEntries([...this.seen].map(([name, { open }]) => [name, open.size]));
  }

  private of(name: string): Seen {
    if (name === this.lastName) return this.last as Seen;
    const seen = this.seen.get(name);
    if (seen === undefined) throw this.undeclared(name);
    this.lastName = name;
    this.last = seen;
    return seen;
  }

  private undeclared(name: string): UsageError {
    if (this.seen.size > 0)
      return unknownName(this.protocol, "observed measure", name, [...this.seen.keys()]);
    return new UsageError(
      `${this.protocol}: unknown observed measure "${name}" (declare it under measures, with observed())`,
    );
  }
}

/**
 * Creates the recorder for a run's observed metrics and the latencies of client roles. It exists even if there
 * are none, so that marking an undeclared metric is an error. Without clients, measuring begins at once.
 */
export function observationsOf(
  { name, measures }: { readonly name: string; readonly measures?: Readonly<Record<string, OwnMeasure>> },
  clients: { readonly roles: readonly RoleSpec[]; ofRole: RoleObserver | null } | null,
  take: Observation | null,
): Observations {
  const roles = clients?.roles ?? [];
  const names = [...observedNames(measures), ...roleLatencies(roles)];
  const observations = new Observations(name, names, clients === null, take);
  if (clients !== null && roles.length > 0)
    clients.ofRole = (role, latency) => observations.observed(roleLatency(role), latency);
  return observations;
}

/** Names of the measures that a protocol observes one by one. */
export const observedNames = (measures: Readonly<Record<string, OwnMeasure>> = {}): string[] =>
  Object.entries(measures).flatMap(([name, { isObserved }]) => (isObserved ? [name] : []));
