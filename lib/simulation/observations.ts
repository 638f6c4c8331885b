/**
 * Collects the samples of `observed` metrics: durations from `began` to `ended`, or values that a protocol
 * reports directly.
 *
 * A duration can start and end on different nodes. It is measured in true time, which handlers cannot read.
 * Durations that start during warm-up are ignored. Durations that have not ended when the run ends are also
 * ignored, but the study reports their number.
 */

import { UsageError, unknownName } from "../core/errors.ts";
import type { RoleSpec } from "../core/spec/system.ts";
import type { OwnMeasure } from "./custom-metrics.ts";
import type { AnyProtocol } from "./protocol.ts";
import { metricsOfGroup, type RequestGroup } from "./request-groups.ts";
import { roleLatencies, roleLatency } from "./role-names.ts";

/** Receives each sample of an `observed` metric, in the metric's SI unit. */
export type Observation = (name: string, value: number) => void;

/** Receives the latencies of each successful measured operation. `group` is an index into `groupsByLocation`. */
export type GroupObserver = (role: string | undefined, group: number, client: number, commit: number) => void;

interface ObservedClients {
  readonly roles: readonly RoleSpec[];
  readonly groups: readonly (RequestGroup | null)[];
  ofGroup: GroupObserver | null;
}

/**
 * Size of the hash table that holds the start times of unfinished durations. Must be a power of two. The
 * table is keyed by ID, and collisions are rare because IDs are mostly consecutive.
 */
const TABLE_SIZE = 1024;

/**
 * Start times of unfinished durations, in a hash table keyed by ID. An entry that collides goes into a `Map`
 * instead, which is five times slower.
 */
class OpenTimes {
  private readonly ids = new Float64Array(TABLE_SIZE).fill(Number.NaN);
  private readonly since = new Float64Array(TABLE_SIZE);
  private readonly overflow = new Map<number, number>();
  size = 0;

  /** Records a start time, unless the ID already has one. */
  begin(id: number, time: number): void {
    const place = id & (TABLE_SIZE - 1);
    const known = this.ids[place];
    if (known === id || (this.overflow.size > 0 && this.overflow.has(id))) return;
    this.size++;
    if (Number.isNaN(known)) {
      this.ids[place] = id;
      this.since[place] = time;
    } else this.overflow.set(id, time);
  }

  /** Removes and returns the start time of an ID, or NaN if it has none. */
  end(id: number): number {
    const place = id & (TABLE_SIZE - 1);
    if (this.ids[place] === id) {
      this.ids[place] = Number.NaN;
      this.size--;
      return this.since[place];
    }
    const since = this.overflow.size > 0 ? this.overflow.get(id) : undefined;
    if (since === undefined) return Number.NaN;
    this.overflow.delete(id);
    this.size--;
    return since;
  }
}

/** Running totals and open durations for one metric. */
interface MetricState {
  count: number;
  sum: number;
  readonly open: OpenTimes;
}

/** Records the `observed` metrics of one run. */
export class Observations {
  private readonly protocol: string;
  private readonly onSample: Observation | null;
  private readonly seen = new Map<string, MetricState>();
  /** The names whose samples are dropped if they are not declared. Any other undeclared name is an error. */
  private readonly optional: readonly string[];
  /** Cache of the last lookup, because consecutive samples usually belong to the same metric. */
  private lastName: string | null = null;
  private last: MetricState | undefined = undefined;
  private isMeasuring: boolean;

  constructor(
    protocol: string,
    names: readonly string[],
    isMeasuring: boolean,
    onSample: Observation | null,
    optional: readonly string[] = [],
  ) {
    this.optional = optional;
    this.protocol = protocol;
    this.onSample = onSample;
    this.isMeasuring = isMeasuring;
    for (const name of names) this.seen.set(name, { count: 0, sum: 0, open: new OpenTimes() });
  }

  /** Ends the warm-up and starts measuring. */
  begin(): void {
    this.isMeasuring = true;
  }

  /** Takes no further samples. */
  stop(): void {
    this.isMeasuring = false;
  }

  /** Starts a duration. If the ID is already open, the earlier start time is kept. */
  began(name: string, id: number, time: number): void {
    const seen = this.stateOf(name);
    if (this.isMeasuring) seen?.open.begin(id, time);
  }

  /** Ends a duration. Does nothing if no start was recorded. */
  ended(name: string, id: number, time: number): void {
    const since = this.stateOf(name)?.open.end(id) ?? Number.NaN;
    if (since <= time) this.observed(name, time - since);
  }

  /** Discards a duration that will never end. It yields no sample and does not count as unfinished. */
  abandon(name: string, id: number): void {
    this.stateOf(name)?.open.end(id);
  }

  observed(name: string, value: number): void {
    const seen = this.stateOf(name);
    if (!this.isMeasuring || seen === undefined) return;
    seen.count++;
    seen.sum += value;
    this.onSample?.(name, value);
  }

  /** The mean of each metric, or NaN if it has no samples. */
  get means(): Record<string, number> {
    return Object.fromEntries([...this.seen].map(([name, { count, sum }]) => [name, sum / count]));
  }

  /** Number of open durations, by metric. */
  get unfinished(): Record<string, number> {
    return Object.fromEntries([...this.seen].map(([name, { open }]) => [name, open.size]));
  }

  private stateOf(name: string): MetricState | undefined {
    if (name === this.lastName) return this.last;
    const seen = this.seen.get(name);
    if (seen === undefined && !this.optional.includes(name)) throw this.undeclared(name);
    this.lastName = name;
    this.last = seen;
    return seen;
  }

  private undeclared(name: string): UsageError {
    if (this.seen.size > 0) return unknownName(this.protocol, "observed metric", name, [...this.seen.keys()]);
    return new UsageError(
      `${this.protocol}: unknown observed metric "${name}" (declare it under measures, with observed())`,
    );
  }
}

/**
 * Creates the recorder for a run's `observed` metrics and split latencies. The recorder is created even if
 * the run has no such metrics, so that it can reject samples of an undeclared metric. Without clients,
 * measuring starts immediately.
 */
export function observationsOf(
  { name, measures, observedByParts }: Pick<AnyProtocol, "name" | "measures" | "observedByParts">,
  clients: ObservedClients | null,
  take: Observation | null,
): Observations {
  const roles = clients?.roles ?? [];
  const groups = (clients?.groups ?? []).map((group) => (group === null ? [] : metricsOfGroup(group)));
  const split = [...roleLatencies(roles), ...groups.flat()];
  const names = [...observedNames(measures), ...split];
  const observations = new Observations(name, names, clients === null, take, observedByParts);
  if (clients !== null && split.length > 0)
    clients.ofGroup = (role, group, client, commit) => {
      if (role !== undefined) observations.observed(roleLatency(role), client);
      if (!groups[group]?.length) return;
      observations.observed(groups[group][0], client);
      observations.observed(groups[group][1], commit);
    };
  return observations;
}

/** Returns the names of a protocol's `observed` metrics. */
export const observedNames = (measures: Readonly<Record<string, OwnMeasure>> = {}): string[] =>
  Object.entries(measures).flatMap(([name, { isObserved }]) => (isObserved ? [name] : []));
