/** Preset for Prometheus and Alertmanager, using the setting names from their configuration files. */
import type { Product, ProductSetting } from "./product.ts";

const PROMETHEUS = "Prometheus, config/config.go";
const ALERTMANAGER = "Alertmanager, dispatch/route.go";

const setting = (meaning: string, fallback: string, as: string, source: string): ProductSetting => ({
  meaning,
  default: fallback,
  source,
  as,
});

export const prometheus: Product = {
  name: "prometheus",
  title: "Prometheus and Alertmanager",
  version: "2.42 and 0.25",
  protocol: "monitoring",
  settings: {
    scrape_interval: setting("interval between scrapes of a target", "60 s", "scrapeInterval", PROMETHEUS),
    scrape_timeout: setting("timeout for a scrape", "10 s", "scrapeTimeout", PROMETHEUS),
    evaluation_interval: setting(
      "interval between rule evaluations",
      "60 s",
      "evaluationInterval",
      PROMETHEUS,
    ),
    for: setting("how long a rule's condition must hold before its alert fires", "0 s", "hold", PROMETHEUS),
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
  costs: {},
  costsSource: "software overhead is negligible compared with the scrape and evaluation intervals",
  measured: "2 of 2 mean delays within 1%: 80 alerts each (npx protolab reproduce prometheus_measured)",
};
