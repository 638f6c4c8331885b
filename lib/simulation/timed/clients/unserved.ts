/**
 * Finds the clients that a run stopped serving.
 *
 * Latencies cover only the requests that succeed. A closed-loop user whose request began in the warm-up and never
 * ends is in no count at all. A client here is one closed-loop user, or the open-loop load of one location.
 */
import type { WorkloadSpec } from "../../../core/spec/system.ts";

/** The clients at one location that waited in vain until the end of a run. */
export interface Unserved {
  /** The location, such as `Tokyo` or `node 2`, followed by the clients' role if they have one. */
  readonly at: string;
  /** Number of closed-loop users, or 0 for an open-loop load. */
  readonly users: number;
  /** Their fraction of all users, or of the open-loop load. */
  readonly fraction: number;
  /** Seconds since the oldest of their requests that did not succeed. */
  readonly seconds: number;
  /** That time as a multiple of the longest that a request is known to need. */
  readonly overdue: number;
  /** Number of their requests that began in the warm-up and are still in flight. */
  readonly fromWarmUp: number;
}

/** A request that is still in flight. */
export interface PendingRequest {
  readonly id: number;
  readonly client: number;
  readonly place: number;
  readonly invoked: number;
  readonly isWarmUp: boolean;
}

/** A wait counts as starvation only beyond this multiple of the longest time that a request is known to need. */
export const OVERDUE = 5;
/** The same multiple for a wait that is too long to be an outlier of a heavy-tailed distribution. */
export const FAR_OVERDUE = 100;
/**
 * A negligible fraction of the measured window. Successes in this first part do not count, because starvation can take
 * time to set in. Neither does a wait that is confined to this last part.
 */
const BRIEF = 0.1;
/** Consecutive failures single out a client if random losses are this unlikely to cause them. */
const SIGNIFICANCE = 0.001;

/** A client's requests since its last success. */
interface Wait {
  readonly client: number;
  readonly since: number;
  readonly failures: number;
  /** Seconds that these requests took, or have taken so far. Unlike the time since the first, it omits think times. */
  readonly waited: number;
  readonly fromWarmUp: number;
}

export class ClientWaits {
  private readonly workload: WorkloadSpec;
  private readonly users: number;
  /** By client: its latest location, its last success, and the number, the first, and the total time of its failures since then. */
  private readonly place: Int32Array;
  private readonly servedAt: Float64Array;
  private readonly failures: Int32Array;
  private readonly failingSince: Float64Array;
  private readonly waited: Float64Array;
  /** Numbers of successes, and of the failures that a success of the same client followed. */
  private successes = 0;
  private overcome = 0;
  /** The longest time that a request is known to need, in seconds. */
  longest = 0;

  /** @param expected seconds that a request may need according to the system's description */
  constructor(workload: WorkloadSpec, users: number, expected: number) {
    const clients = users + workload.clients.length;
    this.workload = workload;
    this.users = users;
    this.longest = expected;
    this.place = new Int32Array(clients);
    this.servedAt = new Float64Array(clients).fill(Number.NEGATIVE_INFINITY);
    this.failures = new Int32Array(clients);
    this.failingSince = new Float64Array(clients);
    this.waited = new Float64Array(clients);
  }

  /** Records the end of a request. */
  end(client: number, place: number, invoked: number, time: number, isSuccess: boolean): void {
    this.place[client] = place;
    if (isSuccess) {
      this.servedAt[client] = time;
      this.successes++;
      this.overcome += this.failures[client];
      this.failures[client] = 0;
      this.waited[client] = 0;
      if (time - invoked > this.longest) this.longest = time - invoked;
      return;
    }
    this.waited[client] += time - invoked;
    if (this.failures[client]++ === 0) this.failingSince[client] = invoked;
  }

  /**
   * Lists the clients whose wait is overdue, or began in the warm-up. An outage of all clients singles out none.
   *
   * By Little's law, latencies omit a closed-loop user for as long as it waits without a reply, however few
   * requests it loses. So a user counts even if it was served earlier in the measured window.
   */
  unserved(pending: readonly PendingRequest[], from: number, to: number): Unserved[] {
    const brief = BRIEF * (to - from);
    const overdue = OVERDUE * this.longest;
    const isServed = (client: number): boolean => this.servedAt[client] >= from + brief;
    const served = new Set(this.place.filter((_, client) => isServed(client)));
    if (served.size === 0) return [];
    const lastSuccess = this.servedAt.reduce((last, time) => Math.max(last, time));
    const randomLoss = this.overcome / (this.overcome + this.successes);
    const isTelling = (failures: number): boolean =>
      randomLoss ** Math.max(1, failures) * this.place.length < SIGNIFICANCE;
    return this.waitsByPlace(pending, to).flatMap((all, place) => {
      const isCutOff = !served.has(place) && isTelling(sum(all, "failures"));
      const late = all.filter(({ client, since, failures, waited, fromWarmUp }) => {
        const isOverdue = Math.min(waited, to - since) > overdue;
        if (!isServed(client))
          return (isOverdue || fromWarmUp > 0) && (failures === 0 || isCutOff || isTelling(failures));
        const isLeftBehind = client < this.users && waited > brief && lastSuccess - since > overdue;
        return isLeftBehind && isOverdue && isTelling(failures);
      });
      return late.length === 0 ? [] : [this.describe(place, late, to)];
    });
  }

  private waitsByPlace(pending: readonly PendingRequest[], to: number): Wait[][] {
    const waits = new Map<number, Wait>();
    this.failures.forEach((failures, client) => {
      const since = this.failingSince[client];
      const waited = this.waited[client];
      if (failures > 0) waits.set(client, { client, since, failures, waited, fromWarmUp: 0 });
    });
    for (const { client, place, invoked, isWarmUp } of pending) {
      const { since = invoked, failures = 0, waited = 0, fromWarmUp = 0 } = waits.get(client) ?? {};
      this.place[client] = place;
      waits.set(client, {
        client,
        since: Math.min(since, invoked),
        failures,
        waited: waited + to - invoked,
        fromWarmUp: fromWarmUp + Number(isWarmUp),
      });
    }
    const byPlace = this.workload.clients.map((): Wait[] => []);
    for (const wait of waits.values()) byPlace[this.place[wait.client]].push(wait);
    return byPlace;
  }

  private describe(place: number, waits: readonly Wait[], to: number): Unserved {
    const { clients, roles = [] } = this.workload;
    const role = roles.flatMap(({ name, load }) => load.clients.map(() => ` (${name})`))[place] ?? "";
    const users = waits.filter(({ client }) => client < this.users).length;
    const seconds = waits.reduce((most, { since }) => Math.max(most, to - since), 0);
    return {
      at: `${clients[place].at}${role}`,
      users,
      fraction: users > 0 ? users / this.users : clients[place].share,
      seconds,
      overdue: Math.min(seconds / this.longest, Number.MAX_VALUE),
      fromWarmUp: sum(waits, "fromWarmUp"),
    };
  }
}

const sum = (waits: readonly Wait[], field: "failures" | "fromWarmUp"): number =>
  waits.reduce((total, wait) => total + wait[field], 0);
