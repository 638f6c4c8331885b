/**
 * A Prometheus and Alertmanager pipeline, for measuring time to alert, missed incidents, and false alerts.
 *
 * Source: Prometheus, rules/alerting.go and config/config.go; Alertmanager, dispatch/dispatch.go and
 * notify/notify.go.
 *
 * Promises: While the monitor and the Alertmanagers are up, a problem that outlasts the sum of all delays
 * triggers a notification, unless an earlier alert for the same target is still unresolved.
 *
 * Assumes: Each target has one rule, which is true while its latest sample shows a problem. The scrape and
 * evaluation loops have independent offsets.
 *
 * Leaves out: Range queries such as rate[5m], silences and inhibition, email and pager delivery time, and
 * peer discovery.
 *
 * Node 0 is the monitor and node 1 receives notifications. The Alertmanagers come next, and all other nodes
 * are targets.
 */

import { exponential, uniform } from "../../../core/distributions.ts";
import { DomainError } from "../../../core/errors.ts";
import { drawFrom } from "../../../core/settings/data-settings.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { type Counts, observed, partOf, perOther } from "../../../simulation/custom-metrics.ts";
import type { Context, Protocol } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, flagged, type SettingWithDefault, timeSetting } from "../../setting-shapes.ts";
import { AlertManager, FIRST_MANAGER, isNews, RECEIVER, timer } from "./alert-manager.ts";
import { AlertRules } from "./alert-rules.ts";

const PROMETHEUS = "Prometheus, config/config.go and cmd/prometheus/main.go";
const ALERTMANAGER = "Alertmanager, dispatch/route.go and cmd/alertmanager/main.go";

/** Defines a setting for a positive time interval. */
const period = (meaning: string, fallback: number, source: string): SettingWithDefault => ({
  dimension: "time",
  above: 0,
  default: fallback,
  meaning,
  source,
});

const parameters = {
  scrapeInterval: period("time between scrapes of a target (scrape_interval)", 60, PROMETHEUS),
  scrapeTimeout: flagged(
    ["isTimeout"],
    period(
      "time after which a scrape fails; the target then has no sample, so its alert resolves (scrape_timeout)",
      10,
      PROMETHEUS,
    ),
  ),
  evaluationInterval: period(
    "time between evaluations of an alerting rule (evaluation_interval)",
    60,
    PROMETHEUS,
  ),
  hold: timeSetting(
    "time that a rule's condition must hold before its alert fires (`for` in Prometheus)",
    0,
    PROMETHEUS,
  ),
  resendDelay: timeSetting(
    "interval at which Prometheus resends a firing alert to the Alertmanagers",
    60,
    PROMETHEUS,
  ),
  managers: countSetting(
    "number of Alertmanager replicas; each receives every alert, and they share a notification log",
    1,
    1,
  ),
  oneGroup: {
    kind: "boolean",
    default: false,
    meaning: "whether the alerts of all targets form one notification group, instead of one group per target",
  },
  groupWait: timeSetting(
    "time from a group's first alert until its first notification (group_wait)",
    30,
    ALERTMANAGER,
  ),
  groupInterval: period(
    "minimum time between notifications for a group whose alerts have changed (group_interval)",
    300,
    ALERTMANAGER,
  ),
  repeatInterval: period(
    "time after which an unchanged notification is sent again (repeat_interval)",
    14_400,
    ALERTMANAGER,
  ),
  peerWait: timeSetting(
    "time that an Alertmanager waits for each lower-numbered peer to notify first (cluster.peer-timeout)",
    15,
    ALERTMANAGER,
  ),
  betweenProblems: {
    kind: "distribution",
    dimension: "time",
    default: exponential(3600),
    meaning: "time between incidents at a target, from the end of one to the start of the next",
  },
  problemLength: {
    kind: "distribution",
    dimension: "time",
    default: uniform(600, 1800),
    meaning: "duration of a problem (incident)",
  },
  falseReadings: {
    dimension: "one",
    min: 0,
    max: 1,
    default: 0,
    meaning: "false positive rate: fraction of a healthy target's samples that show a problem",
  },
  headerBytes: headerBytesSetting,
} as const;

export type MonitoringSettings = ValuesOf<typeof parameters>;

/** A notification for one group, listing the problems whose alerts are firing or resolved. */
interface Page {
  readonly kind: "page";
  readonly group: number;
  readonly firing: readonly number[];
  readonly ended: readonly number[];
}

export type MonitoringMessage =
  | { readonly kind: "scrape" }
  /** A scrape result: a problem ID, 0 if the target is healthy, or a negative ID for a false positive. */
  | { readonly kind: "reading"; readonly problem: number }
  | {
      readonly kind: "alert";
      readonly target: number;
      readonly problem: number;
      readonly isFiring: boolean;
      /** Seconds since the alert started firing. */
      readonly age: number;
    }
  | Page
  | {
      readonly kind: "logged";
      readonly key: number;
      readonly firing: readonly number[];
      readonly ended: readonly number[];
      readonly at: number;
    }
  | { readonly kind: "joined" }
  /**
   * Informs a target that a notification about its problem has reached the receiver. Used only for metrics.
   */
  | { readonly kind: "seen"; readonly problem: number };

const rules = { isNews };
export type MonitoringContext = Context<MonitoringSettings, MonitoringMessage, typeof rules>;

/** A monitored target. */
interface Target {
  readonly role: "target";
  /** ID of the current problem (0 if healthy), and whether the receiver has been notified of it. */
  problem: number;
  isSeen: boolean;
  problems: number;
  falseOnes: number;
  missed: number;
}

/** The receiver of notifications. `known` maps each notified problem to whether it is still firing. */
interface Receiver {
  readonly role: "receiver";
  readonly known: Map<number, boolean>;
  /** Time of the last notification for each group. */
  readonly lastPage: Map<number, number>;
  pages: number;
  repeated: number;
  alerts: number;
  falseAlerts: number;
}

export type MonitoringNode = AlertRules | Receiver | AlertManager | Target;

/** Number of problem IDs reserved for each target, so that an ID identifies its target. */
const PROBLEM_IDS_PER_TARGET = 1e8;
const targetOf = (problem: number): number => Math.floor(Math.abs(problem) / PROBLEM_IDS_PER_TARGET);
const targetCount = (context: MonitoringContext): number =>
  context.nodes - FIRST_MANAGER - context.settings.managers;

function changeHealth(node: Target, context: MonitoringContext): void {
  const { betweenProblems, problemLength } = context.settings;
  if (node.problem === 0) {
    Object.assign(node, { problem: context.self * PROBLEM_IDS_PER_TARGET + ++node.problems, isSeen: false });
    context.began("alertDelay", node.problem);
    context.setTimer("health", drawFrom(problemLength, context.random));
  } else {
    if (node.isSeen) context.began("endDelay", node.problem);
    else node.missed++;
    node.problem = 0;
    context.setTimer("health", drawFrom(betweenProblems, context.random));
  }
}

/**
 * Records a notification. It counts as a duplicate if nothing has changed and `repeatInterval` has not
 * elapsed.
 */
function handleNotification(node: Receiver, page: Page, context: MonitoringContext): void {
  const now = context.localTime();
  const last = node.lastPage.get(page.group) ?? Number.NEGATIVE_INFINITY;
  let news = 0;
  for (const problem of page.firing) {
    if (node.known.has(problem)) continue;
    news++;
    node.known.set(problem, true);
    node.alerts++;
    if (problem < 0) node.falseAlerts++;
    else {
      context.ended("alertDelay", problem);
      context.send(targetOf(problem), { kind: "seen", problem });
    }
  }
  for (const problem of page.ended) {
    const wasFiring = node.known.get(problem);
    if (wasFiring === false) continue;
    // Suppose that an alert resolves and fires again between two notifications. When the alert finally
    // resolves, it carries a problem ID that the receiver has never seen. That also counts as a change.
    news++;
    node.known.set(problem, false);
    if (wasFiring) context.ended("endDelay", problem);
  }
  node.pages++;
  if (news === 0 && now - last < context.settings.repeatInterval) node.repeated++;
  node.lastPage.set(page.group, now);
}

/**
 * A Prometheus and Alertmanager alerting pipeline. Runs measure time to alert, missed incidents, false
 * alerts, and duplicate pages.
 *
 * @example monitoring({ network: network.lan({ nodes: 4, rtt: 0 }) }).settings.groupWait; // => 30
 */
export const monitoring: Protocol<
  typeof parameters,
  MonitoringNode,
  MonitoringMessage,
  object,
  typeof rules
> = {
  name: "monitoring",
  title: "Monitoring and alerts",
  source: PROMETHEUS,
  promises:
    "while the monitor and Alertmanagers are up, a problem that lasts longer than the sum of the pipeline's delays triggers a notification, unless an earlier alert for its target is still unresolved",
  assumes: "each target has one rule, which is true while its latest sample shows a problem",
  leavesOut: "range queries, silences and inhibition, email and pager delivery time",
  parameters,
  defaults: { nodes: 23, clients: "none", horizon: "7 d" },
  rules,
  entry: "any",
  answers: "none",
  commits: false,
  durable: { empty: () => ({}), store: () => {} },
  timerSets: () => MOST_TARGETS,
  check({ managers, scrapeTimeout, scrapeInterval }, nodes) {
    const least = FIRST_MANAGER + managers;
    if (nodes < least || nodes >= MOST_TARGETS)
      throw new DomainError(
        `monitoring: nodes must be >= ${least} and < ${MOST_TARGETS} (a monitor, a receiver, ${managers} manager${managers === 1 ? "" : "s"}, and the targets), got ${nodes}`,
      );
    if (scrapeTimeout > scrapeInterval)
      throw new DomainError(
        `monitoring: scrapeTimeout must be <= scrapeInterval ${scrapeInterval} s, got ${scrapeTimeout} s`,
      );
  },
  boot(context, durable) {
    const { self, settings } = context;
    if (self === 0) return new AlertRules(context, FIRST_MANAGER + settings.managers, targetCount(context));
    if (self === RECEIVER)
      return {
        role: "receiver",
        known: new Map(),
        lastPage: new Map(),
        pages: 0,
        repeated: 0,
        alerts: 0,
        falseAlerts: 0,
      };
    if (self < FIRST_MANAGER + settings.managers) {
      context.setTimer("tidy", SWEEP_INTERVAL);
      if (durable !== null)
        for (let peer = FIRST_MANAGER; peer < FIRST_MANAGER + settings.managers; peer++)
          if (peer !== self) context.send(peer, { kind: "joined" });
      return new AlertManager();
    }
    context.setTimer("health", drawFrom(settings.betweenProblems, context.random));
    return { role: "target", problem: 0, isSeen: false, problems: 0, falseOnes: 0, missed: 0 };
  },
  ready: () => true,
  /** There is no client workload. A reply only shows that the node is up. */
  request: (_node, operation, context) =>
    context.reply(operation, operation.kind === "write" ? operation.id : -1),
  timers: {
    scrape: (node, context, set = 0) => node instanceof AlertRules && node.scrape(set, context),
    late: (node, _context, set = 0) => node instanceof AlertRules && node.read(set, 0),
    evaluate: (node, context, set = 0) => node instanceof AlertRules && node.evaluate(set, context),
    flush: (node, context, set = 0) => node instanceof AlertManager && node.flush(set, context),
    notify: (node, context, set = 0) => node instanceof AlertManager && node.notify(set, context),
    tidy(node, context) {
      if (node instanceof AlertManager) node.tidy(context);
      context.setTimer("tidy", SWEEP_INTERVAL);
    },
    health: (node, context) => node.role === "target" && changeHealth(node, context),
  },
  messages: {
    scrape(node, _message, from, context) {
      if (node.role !== "target") return;
      const isFalse = node.problem === 0 && context.random.uniform() < context.settings.falseReadings;
      const problem = isFalse ? -(context.self * PROBLEM_IDS_PER_TARGET + ++node.falseOnes) : node.problem;
      context.send(from, { kind: "reading", problem });
    },
    reading(node, { problem }, from, context) {
      if (node.role !== "monitor") return;
      const set = from - node.first;
      context.clearTimer(timer("late", set));
      node.read(set, problem);
    },
    alert: (node, alert, _from, context) => node.role === "manager" && node.receive(alert, context),
    page: (node, page, _from, context) => node.role === "receiver" && handleNotification(node, page, context),
    logged: (node, logged, _from, context) => node.role === "manager" && node.learn(logged, context),
    joined: (node, _message, from, context) => node.role === "manager" && node.sendLog(from, context),
    seen(node, { problem }) {
      if (node.role === "target" && node.problem === problem) node.isSeen = true;
    },
  },
  bytes: (_message, { headerBytes }) => headerBytes,
  role: (node, { managers }) =>
    ["monitor", "receiver"][node] ?? (node < FIRST_MANAGER + managers ? "manager" : "target"),
  isBilled: (node, { managers }) => node === 0 || (node >= FIRST_MANAGER && node < FIRST_MANAGER + managers),
  always: {},
  sometimes: {
    somebodyNotified: (nodes) => nodes.some((node) => node.role === "receiver" && node.alerts > 0),
  },
  counts(node): Counts {
    if (node.role === "receiver") {
      const { pages, repeated, alerts, falseAlerts } = node;
      return { pages, repeated, alerts, falseAlerts };
    }
    if (node.role !== "target") return {};
    return { over: node.problems - (node.problem === 0 ? 0 : 1), missed: node.missed };
  },
  measures: {
    alertDelay: observed({
      title: "time to alert",
      better: "lower",
      meaning: "time from the start of a problem until its first notification; excludes missed problems",
    }),
    endDelay: observed({
      title: "time to resolved notification",
      better: "lower",
      meaning:
        "time from the end of a problem until the notification that it has resolved; counts only problems whose alert was delivered",
    }),
    missedShare: {
      dimension: "one",
      title: "problems missed",
      better: "lower",
      meaning:
        "fraction of problems that ended without their own notification, including those masked by an unresolved earlier alert for the same target",
      of: partOf("missed", "over"),
    },
    falseAlertShare: {
      dimension: "one",
      title: "false alerts",
      better: "lower",
      meaning: "fraction of notified alerts that had no real problem behind them",
      of: partOf("falseAlerts", "alerts"),
    },
    repeatedPages: {
      dimension: "one",
      title: "repeated notifications",
      better: "lower",
      meaning:
        "number of duplicate notifications per alert; a notification is a duplicate if nothing has changed and `repeatInterval` has not elapsed",
      of: perOther("repeated", "alerts"),
    },
  },
};

/** Seconds between an Alertmanager's sweeps for empty groups (dispatch/dispatch.go). */
const SWEEP_INTERVAL = 30;
/** Limit on the number of nodes, because each target needs its own set of timers. */
const MOST_TARGETS = 1000;
