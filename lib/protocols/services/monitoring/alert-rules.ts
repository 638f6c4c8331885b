/**
 * The monitor role (Prometheus). It scrapes each target, evaluates an alerting rule on the latest sample, and
 * sends alerts. Source: Prometheus, rules/alerting.go.
 */
import { FIRST_MANAGER, timer } from "./alert-manager.ts";
import type { MonitoringContext } from "./monitoring.ts";

interface Rule {
  /** ID of the problem in the latest sample, or 0 if the target was healthy or the scrape failed. */
  reading: number;
  /** Whether the rule's condition holds, since when, and for which problem. */
  isTrue: boolean;
  since: number;
  problem: number;
  isFiring: boolean;
  firedAt: number;
  sentAt: number;
}

/** Tolerance for time comparisons, because Prometheus rounds to milliseconds. */
const TIME_TOLERANCE = 0.0005;

export class AlertRules {
  readonly role = "monitor";
  /** Node ID of the first target. */
  readonly first: number;
  private readonly rules: Rule[];

  constructor(context: MonitoringContext, first: number, targets: number) {
    this.first = first;
    const { scrapeInterval, evaluationInterval } = context.settings;
    const nothing = {
      reading: 0,
      isTrue: false,
      since: 0,
      problem: 0,
      isFiring: false,
      firedAt: 0,
      sentAt: 0,
    };
    this.rules = Array.from({ length: targets }, (_, set) => {
      // Start the scrape and evaluation loops at random offsets. Prometheus itself derives the offsets from
      // hashes of the target and group names.
      context.setTimer(timer("scrape", set), scrapeInterval * context.random.uniform());
      context.setTimer(timer("evaluate", set), evaluationInterval * context.random.uniform());
      return { ...nothing };
    });
  }

  scrape(set: number, context: MonitoringContext): void {
    const { scrapeInterval, scrapeTimeout } = context.settings;
    context.send(this.first + set, { kind: "scrape" });
    context.setTimer(timer("late", set), scrapeTimeout);
    context.setTimer(timer("scrape", set), scrapeInterval);
  }

  read(set: number, problem: number): void {
    this.rules[set].reading = problem;
  }

  evaluate(set: number, context: MonitoringContext): void {
    const rule = this.rules[set];
    const { evaluationInterval, hold, resendDelay } = context.settings;
    const now = context.localTime();
    context.setTimer(timer("evaluate", set), evaluationInterval);
    if (rule.reading === 0) {
      const wasFiring = rule.isFiring;
      Object.assign(rule, { isTrue: false, isFiring: false });
      if (wasFiring) this.send(rule, set, now, context);
      return;
    }
    if (!rule.isTrue) Object.assign(rule, { isTrue: true, since: now });
    // While the alert is pending, attribute it to the problem in the latest sample. If a false positive
    // started the alert and a real problem follows, the real problem becomes the alert's cause.
    if (!rule.isFiring) rule.problem = rule.reading;
    if (!rule.isFiring && now - rule.since >= hold - TIME_TOLERANCE) {
      Object.assign(rule, { isFiring: true, firedAt: now });
      this.send(rule, set, now, context);
    } else if (rule.isFiring && now - rule.sentAt >= resendDelay - TIME_TOLERANCE)
      this.send(rule, set, now, context);
  }

  private send(rule: Rule, set: number, now: number, context: MonitoringContext): void {
    const { problem, isFiring } = rule;
    rule.sentAt = now;
    for (let i = 0; i < context.settings.managers; i++)
      context.send(FIRST_MANAGER + i, {
        kind: "alert",
        target: set,
        problem,
        isFiring,
        age: now - rule.firedAt,
      });
  }
}
