/**
 * An Alertmanager instance. It groups alerts, sends notifications periodically, and deduplicates them using a
 * notification log shared with its peers.
 *
 * Source: Alertmanager, dispatch/dispatch.go and notify/notify.go (DedupStage).
 */
import type { MonitoringContext, MonitoringMessage } from "./monitoring.ts";

type Alert = Extract<MonitoringMessage, { kind: "alert" }>;
type Logged = Extract<MonitoringMessage, { kind: "logged" }>;

/** A received alert and its expiry time. Alerts must expire because a crashed monitor never resolves them. */
interface StoredAlert {
  readonly alert: Alert;
  readonly until: number;
}

/** Alerts that are sent together in one notification. */
interface Group {
  readonly alerts: Map<number, StoredAlert>;
  hasFlushed: boolean;
  /**
   * The group's alerts as of its last flush. They are held here while this Alertmanager waits for its
   * lower-numbered peers, which get the first chance to send the notification.
   */
  waiting: { readonly firing: readonly StoredAlert[]; readonly ended: readonly StoredAlert[] } | null;
  /** True if the next flush came due while this Alertmanager was still waiting for its peers. */
  isLate: boolean;
}

/**
 * Seconds by which a Go timer slips each time that it is reset. In a measurement, 16 consecutive 5 s timers
 * took 80.011 s.
 */
const TIMER_DRIFT = 0.0007;

export class AlertManager {
  readonly role = "manager";
  private readonly groups = new Map<number, Group>();
  private readonly log = new Map<number, Logged>();

  receive(alert: Alert, context: MonitoringContext): void {
    const { oneGroup, groupWait, resendDelay, evaluationInterval } = context.settings;
    const key = oneGroup ? 0 : alert.target;
    let group = this.groups.get(key);
    if (group === undefined) {
      group = { alerts: new Map(), hasFlushed: false, waiting: null, isLate: false };
      this.groups.set(key, group);
      context.setTimer(timer("flush", key), groupWait);
    }
    const until = alert.isFiring
      ? context.localTime() + 4 * Math.max(resendDelay, evaluationInterval)
      : Number.NEGATIVE_INFINITY;
    group.alerts.set(alert.target, { alert, until });
    // An alert that is already older than `groupWait` flushes the group immediately.
    if (!group.hasFlushed && alert.age > groupWait) context.setTimer(timer("flush", key), 0);
  }

  /** Flushes a group and schedules its next flush. */
  flush(key: number, context: MonitoringContext): void {
    const group = this.groups.get(key);
    if (group === undefined) return;
    context.setTimer(timer("flush", key), context.settings.groupInterval + TIMER_DRIFT);
    group.hasFlushed = true;
    if (group.waiting !== null) group.isLate = true;
    else this.prepare(key, group, context);
  }

  private prepare(key: number, group: Group, context: MonitoringContext): void {
    if (group.alerts.size === 0) return;
    const all = [...group.alerts.values()];
    const now = context.localTime();
    group.waiting = {
      firing: all.filter(({ until }) => until > now),
      ended: all.filter(({ until }) => until <= now),
    };
    const wait = (context.self - FIRST_MANAGER) * context.settings.peerWait;
    if (wait > 0) context.setTimer(timer("notify", key), wait);
    else this.notify(key, context);
  }

  /** Sends the pending notification, unless the notification log shows that a peer has already sent it. */
  notify(key: number, context: MonitoringContext): void {
    const group = this.groups.get(key);
    if (group === undefined || group.waiting === null) return;
    const { firing, ended } = group.waiting;
    group.waiting = null;
    const now = context.localTime();
    const problems = (held: readonly StoredAlert[]): number[] => held.map(({ alert }) => alert.problem);
    const entry = this.log.get(key);
    if (context.rules.isNews(entry, targets(firing), targets(ended), now, context.settings.repeatInterval)) {
      context.send(RECEIVER, { kind: "page", group: key, firing: problems(firing), ended: problems(ended) });
      const logged: Logged = { kind: "logged", key, firing: targets(firing), ended: targets(ended), at: now };
      this.log.set(key, logged);
      for (let peer = FIRST_MANAGER; peer < FIRST_MANAGER + context.settings.managers; peer++)
        if (peer !== context.self) context.send(peer, logged);
    }
    for (const held of ended)
      if (group.alerts.get(held.alert.target) === held) group.alerts.delete(held.alert.target);
    if (group.isLate) {
      group.isLate = false;
      this.prepare(key, group, context);
    }
  }

  /** Records a peer's notification in the log. */
  learn(logged: Logged, context: MonitoringContext): void {
    this.log.set(logged.key, { ...logged, at: context.localTime() });
  }

  /** Sends the notification log to a peer that has restarted. */
  sendLog(peer: number, context: MonitoringContext): void {
    for (const logged of this.log.values()) context.send(peer, logged);
  }

  /** Deletes empty groups, so that a group's next alert waits for `groupWait` again. */
  tidy(context: MonitoringContext): void {
    for (const [key, { alerts, waiting }] of this.groups) {
      if (alerts.size > 0 || waiting !== null) continue;
      context.clearTimer(timer("flush", key));
      this.groups.delete(key);
    }
  }
}

/**
 * Node 0 is the monitor and node 1 receives notifications. The Alertmanagers come next, followed by the
 * targets.
 */
export const RECEIVER = 1;
export const FIRST_MANAGER = 2;

/**
 * Returns the name of the timer for one alert group or target, whose index is `set`. Protocols that declare
 * `timerSets` name their timers `name` for set 0 and `name/N` for set N.
 */
export const timer = (name: string, set: number): string => (set === 0 ? name : `${name}/${set}`);

const targets = (held: readonly StoredAlert[]): number[] => held.map(({ alert }) => alert.target);

/** Whether a group needs a new notification. This mirrors `needsUpdate` in Alertmanager's DedupStage. */
export function isNews(
  entry: Logged | undefined,
  firing: readonly number[],
  ended: readonly number[],
  now: number,
  repeatInterval: number,
): boolean {
  if (entry === undefined) return firing.length > 0;
  if (firing.some((target) => !entry.firing.includes(target))) return true;
  if (firing.length === 0) return entry.firing.length > 0;
  if (ended.some((target) => !entry.ended.includes(target))) return true;
  return now - entry.at > repeatInterval;
}
