/** Preset for Prometheus and Alertmanager, using the setting names from their configuration files. */
import { nativeDuration, secondsIn } from "./durations.ts";
import type { Product, ProductSetting } from "./product.ts";
import { smallMessages } from "./shared.ts";

const PROMETHEUS = "Prometheus, config/config.go";
const ALERTMANAGER = "Alertmanager, dispatch/route.go";
/** Age in seconds beyond which a query no longer sees a sample. This is the default of --query.lookback-delta. */
const LOOKBACK = 300;

const setting = (
  meaning: string,
  fallback: string,
  as: ProductSetting["as"],
  source: string,
): ProductSetting => ({
  meaning,
  default: fallback,
  source,
  normalize: (value) => (value === "0" ? "0 s" : nativeDuration(value)),
  as,
});

const labelsIn = (value: string): string[] => value.split(/[\s,[\]"']+/);

export const prometheus: Product = {
  name: "prometheus",
  title: "Prometheus and Alertmanager",
  version: "2.42 and 0.25",
  protocol: "monitoring",
  settings: {
    scrape_interval: setting("interval between scrapes of a target", "60 s", "scrapeInterval", PROMETHEUS),
    scrape_timeout: setting(
      "timeout for a scrape; the default is capped at scrape_interval",
      "10 s",
      (value, other, isStated) => {
        const interval = other("scrapeInterval") || other("scrape_interval");
        const isCapped =
          !isStated &&
          secondsIn("prometheus: scrape_interval", interval) < secondsIn("prometheus: scrape_timeout", value);
        return { scrapeTimeout: isCapped ? interval : value };
      },
      PROMETHEUS,
    ),
    evaluation_interval: setting(
      "interval between rule evaluations",
      "60 s",
      "evaluationInterval",
      PROMETHEUS,
    ),
    for: setting("how long a rule's condition must hold before its alert fires", "0 s", "hold", PROMETHEUS),
    group_by: {
      meaning: 'labels that define an alert group; each target has its own group only with instance or "..."',
      default: "alertname",
      source: `${ALERTMANAGER}; with no label, all alerts also share one group`,
      choices: ["alertname", "instance"],
      as: (value) => ({
        oneGroup: String(!labelsIn(value).some((label) => label === "instance" || label === "...")),
      }),
    },
    group_wait: setting(
      "delay before the first notification for an alert group",
      "30 s",
      "groupWait",
      ALERTMANAGER,
    ),
    group_interval: setting(
      "delay before notifying about changes to an alert group",
      "5 min",
      "groupInterval",
      ALERTMANAGER,
    ),
    repeat_interval: setting(
      "delay before repeating a notification for an unchanged alert group",
      "4 h",
      "repeatInterval",
      ALERTMANAGER,
    ),
  },
  simulated: [
    "scrapes, rule evaluations, and the for clause of one alerting rule",
    "alert groups, with their wait, interval, and repetition",
    "several Alertmanagers that share a notification log",
  ],
  notSimulated: [
    smallMessages("prometheus", "HTTP headers, and the samples in a scrape"),
    {
      what: "labels other than instance",
      effect: "all targets share one group, so set group_by=instance if a label differs for every target",
      when: ({ system, setting }) =>
        system.settings.oneGroup === true &&
        labelsIn(setting("group_by")).some((label) => /pod|node|host/.test(label)),
    },
    {
      what: "your own rate of incidents",
      effect:
        "by default each target fails about hourly, so the shared alert group is often open already and group_interval delays new alerts; set betweenProblems, or group_by=instance for isolated incidents",
    },
    {
      what: "samples that go stale after the 5-minute lookback",
      effect:
        "with a longer scrape_interval, a real alert resets between scrapes, and may never fire if for is 5 minutes or more; scrape more often, or use last_over_time in the rule",
      when: ({ system }) => Number(system.settings.scrapeInterval) > LOOKBACK,
    },
    {
      what: "PromQL",
      effect:
        "a rule is true while the latest sample shows a problem, so add the delay of a range such as rate(x[5m])",
    },
    {
      what: "delayed evaluation and resolution",
      effect: "rules see the latest sample and resolve at once",
      settings: ["keep_firing_for", "query_offset", "rule_query_offset"],
    },
    {
      what: "silences, inhibition, and muting",
      effect: "every firing alert is notified",
      settings: ["inhibit_rules", "mute_time_intervals", "active_time_intervals"],
    },
    {
      what: "the delivery of emails and pages",
      effect: "delays end when Alertmanager sends the notification",
    },
  ],
  costs: {},
  costsSource: "software overhead is negligible compared with the scrape and evaluation intervals",
  measured: "2 of 2 mean delays within 1%: 80 alerts each (npx protolab reproduce prometheus_measured)",
};
