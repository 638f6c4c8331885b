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
    scrape_interval: setting("time between two readings of a target", "60 s", "scrapeInterval", PROMETHEUS),
    scrape_timeout: setting("time after which a reading has failed", "10 s", "scrapeTimeout", PROMETHEUS),
    evaluation_interval: setting("time between two evaluations", "60 s", "evaluationInterval", PROMETHEUS),
    for: setting("time that a rule must be true before its alert fires", "0 s", "hold", PROMETHEUS),
    group_wait: setting("time until the first notification of a group", "30 s", "groupWait", ALERTMANAGER),
    group_interval: setting("time until the next with news", "5 min", "groupInterval", ALERTMANAGER),
    repeat_interval: setting("time until the next without news", "4 h", "repeatInterval", ALERTMANAGER),
  },
  costs: {},
  costsSource: "none: the loops take far longer than the software",
  measured: "2 of 2 mean delays within 1 %: 80 alerts each (npx protolab reproduce prometheus_measured)",
};
