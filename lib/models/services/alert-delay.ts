/**
 * Time from the start of a problem until an alert notification. Scraping, rule evaluation, and alert grouping
 * each add an independent delay.
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";

const time = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: fallback, meaning }) as const satisfies NumberInput;

/**
 * Predicts the time from the start of a problem until Prometheus and Alertmanager send a notification.
 *
 * @example
 * models.alertDelay({ hold: "5 min" }).alertDelay; // => 390
 * models.alertDelay({ hold: 0 }).alertDelayMax; // => 150
 */
export const alertDelay = defineModel({
  id: "alertDelay",
  title: "Delay of an alert",
  cites: ["Prometheus, rules/alerting.go", "Alertmanager, dispatch/dispatch.go"],
  assumes: [
    "a problem begins at any time and lasts for longer than the delay; readings and evaluations are independent",
    "the alert is the first of its group; one that joins a group that was notified waits for the next interval",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    scrapeInterval: { ...time("S", 60, "time between two readings of a target"), above: 0 },
    evaluationInterval: { ...time("E", 60, "time between two evaluations of a rule"), above: 0 },
    hold: time("F", 0, "`for`: time that a rule must be true before its alert fires"),
    groupWait: time("W", 30, "time from the first alert of a group to its notification"),
  },
  between: {
    held: { tex: "H", dimension: "time", meaning: "`for` in whole evaluations" },
  },
  outputs: {
    alertDelay: { tex: "E[D]", dimension: "time", meaning: "mean time from a problem to its notification" },
    alertDelayMin: { tex: "D_{min}", dimension: "time", meaning: "shortest" },
    alertDelayMax: { tex: "D_{max}", dimension: "time", meaning: "longest" },
  },
  equations: [
    "held = evaluationInterval * ceil(hold / evaluationInterval)",
    "alertDelayMin = held + groupWait",
    "alertDelay = alertDelayMin + (scrapeInterval + evaluationInterval) / 2",
    "alertDelayMax = alertDelayMin + scrapeInterval + evaluationInterval",
  ],
});
