/**
 * Measures recovery times: how long after a fault it takes until there is a leader, until all clients are
 * served, and so on.
 *
 * Each metric starts at the first fault of the kind that the metric names. From then on, the metric's
 * recovery condition is evaluated on the live nodes after every handler, until the condition holds. At other
 * times the overhead is negligible. A condition that already holds at the fault gives 0 s. Conditions on
 * requests are evaluated once, after the run.
 */
import type { NodeId } from "../../../core/spec/system.ts";
import { aroundHandlers } from "../../around-handlers.ts";
import type { AnyProtocol } from "../../protocol.ts";
import {
  isClientCondition,
  type RecoveryMetricName,
  readRecoveryMetric,
} from "../../recovery-metric-names.ts";
import type { Clients } from "../clients/clients.ts";
import { FaultEngine } from "./fault-engine.ts";
import { type EndedRequest, firstSuccess, outageEnd, recordRequests } from "./outage-end.ts";
import { Recovery } from "./recovery.ts";

/** Given the current time, returns when the condition was met, or Infinity if it has not been. */
type Until = (now: number) => number;

/** A recovery condition whose fault has occurred. */
interface PendingCondition {
  readonly name: string;
  readonly begun: number;
  readonly until: Until;
}

type Metric = RecoveryMetricName & { readonly name: string };

/** Measures the recovery metrics of one run. */
export class RecoveryTimes {
  /**
   * Seconds from the fault to each condition. Infinity if it was not met, and NaN if the fault never
   * occurred.
   */
  readonly times: Record<string, number> = {};
  private readonly protocol: AnyProtocol;
  /** Metrics whose fault has not occurred yet. */
  private notStarted: readonly Metric[];
  /** The started metrics whose condition is on requests. */
  private readonly ofClients: (Metric & { readonly begun: number })[] = [];
  private requests: readonly (readonly EndedRequest[])[] = [];
  /** The starts and ends of all faults so far. */
  private readonly changes: { readonly fault: Metric["fault"]; readonly time: number }[] = [];
  private awaited: readonly PendingCondition[] = [];
  /**
   * Time of the earliest state change that the recovery conditions have not been evaluated for. Only changes
   * made outside a handler count. NaN if there is no such change.
   */
  private changed = Number.NaN;
  private engine: FaultEngine | null = null;
  private clients: Clients | null = null;
  private recovery: Recovery | null = null;
  private onLast: () => void = () => {};

  constructor(protocol: AnyProtocol, names: readonly string[]) {
    this.protocol = protocol;
    this.notStarted = names.map((name) => ({ name, ...(readRecoveryMetric(name) as RecoveryMetricName) }));
    for (const name of names) this.times[name] = Number.NaN;
  }

  /** Returns the protocol with every handler wrapped, or unchanged if no recovery metric was requested. */
  watched(protocol: AnyProtocol): AnyProtocol {
    if (this.notStarted.length === 0) return protocol;
    const after = (): void => {
      const { isUp, self, reached } = this.engine as FaultEngine;
      // A restarting node is not marked as up until its `boot` returns, so defer the check.
      if (isUp[self]) this.evaluate(reached);
      else this.markChanged();
    };
    return aroundHandlers(protocol, () => this.catchUp(), after);
  }

  /**
   * Attaches to an engine and intercepts the start and end of each fault.
   *
   * @param onLast called once every condition has been met
   */
  listenTo(engine: object, clients: Clients | null, onLast: () => void): void {
    if (this.notStarted.length === 0 || !(engine instanceof FaultEngine)) return;
    this.engine = engine;
    this.clients = clients;
    this.onLast = onLast;
    if (clients !== null && this.notStarted.some(({ until }) => until === "recovered"))
      this.recovery = new Recovery(clients);
    if (
      clients !== null &&
      this.notStarted.some(({ until }) => until === "someoneServed" || until === "everyoneServed")
    )
      this.requests = recordRequests(clients);
    const note = engine.note.bind(engine);
    const noteEnd = engine.noteEnd.bind(engine);
    engine.note = (spec, node) => {
      this.onFault(spec.fault, false);
      return note(spec, node);
    };
    engine.noteEnd = (span) => {
      this.onFault(span.spec.fault, true);
      noteEnd(span);
    };
    const order = engine.order.bind(engine);
    engine.order = (node, command, argument) => {
      order(node, command, argument);
      this.onFault("command", false);
    };
  }

  /** Finalizes the metrics at the end of the run. */
  end(): void {
    this.catchUp();
    for (const { begun, ...metric } of this.ofClients)
      this.times[metric.name] = Math.max(0, this.servedAt(metric, begun) - begun);
  }

  /** Returns the time at which a condition on requests was met. */
  private servedAt({ until, fault }: Metric, begun: number): number {
    if (until === "recovered") return (this.recovery as Recovery).at((this.engine as FaultEngine).end);
    const clients = this.clients as Clients;
    const facts = {
      begun,
      healthyUntil: this.changes.find((one) => one.fault === fault)?.time ?? begun,
      changes: this.changes.map(({ time }) => time),
      pending: [...clients.openSince()],
      hasRetries: (this.engine as FaultEngine).retries.on,
    };
    if (until === "someoneServed") return firstSuccess(this.requests.flat(), facts);
    return Math.max(...clients.source.activePlaces.map((place) => outageEnd(this.requests[place], facts)));
  }

  /** Handles the start or end of a fault. Its effects are checked just before the next handler runs. */
  private onFault(fault: RecoveryMetricName["fault"], ends: boolean): void {
    this.catchUp();
    const begun = (this.engine as FaultEngine).eventTime;
    this.recovery?.onFault(this.protocol.name, begun);
    if (this.requests.length > 0) this.changes.push({ fault, time: begun });
    const isDue = (one: RecoveryMetricName): boolean => one.fault === fault && one.ends === ends;
    const due = this.notStarted.filter(isDue);
    this.notStarted = this.notStarted.filter((one) => !isDue(one));
    for (const metric of due) {
      const { name, until } = metric;
      this.times[name] = Number.POSITIVE_INFINITY;
      if (isClientCondition(until)) this.ofClients.push({ begun, ...metric });
      else this.awaited = [...this.awaited, { name, begun, until: this.untilOf(until, begun) }];
    }
    this.markChanged();
  }

  private markChanged(): void {
    if (this.awaited.length > 0 && Number.isNaN(this.changed))
      this.changed = (this.engine as FaultEngine).eventTime;
  }

  private catchUp(): void {
    if (Number.isNaN(this.changed)) return;
    const since = this.changed;
    this.changed = Number.NaN;
    this.evaluate(since);
  }

  private evaluate(now: number): void {
    if (this.awaited.length === 0) return;
    const left = this.awaited.filter(({ name, begun, until }) => {
      const reachedAt = until(now);
      if (reachedAt === Number.POSITIVE_INFINITY) return true;
      this.times[name] = Math.max(0, reachedAt - begun);
      return false;
    });
    if (left.length === this.awaited.length) return;
    this.awaited = left;
    if (left.length === 0 && this.notStarted.length === 0) this.onLast();
  }

  private untilOf(name: string, begun: number): Until {
    const engine = this.engine as FaultEngine;
    if (name === "leaderElected") return (now) => leaderSince(engine, begun, now);
    if (name === "leaderServes")
      return (now) => Math.max(leaderSince(engine, begun, now), engine.log.leaders.at(-1)?.serves ?? now);
    const { recoveryConditions: own = {}, sometimes } = this.protocol;
    const holds = Object.hasOwn(own, name) ? own[name](engine.up) : sometimes[name];
    return (now) => (holds(engine.up) ? now : Number.POSITIVE_INFINITY);
  }
}

/**
 * Returns the time at which the current leader claimed leadership, or `now` if it has made no such claim
 * since `begun`. Returns Infinity if there is no live leader that can reach a majority.
 */
function leaderSince(engine: FaultEngine, begun: number, now: number): number {
  const leader = engine.leader();
  if (leader < 0 || !reachesMajority(engine, leader)) return Number.POSITIVE_INFINITY;
  // Prefer the time of the claim, which excludes CPU time that the handler used afterward.
  const claim = engine.log.leaders.at(-1);
  return claim?.node === leader && claim.from >= begun ? claim.from : now;
}

function reachesMajority(engine: FaultEngine, node: NodeId): boolean {
  let reached = 0;
  for (let other = 0; other < engine.nodes; other++)
    if (
      other === node ||
      (engine.isUp[other] && !engine.isCutNow(node, other) && !engine.isCutNow(other, node))
    )
      reached++;
  return 2 * reached > engine.nodes;
}
