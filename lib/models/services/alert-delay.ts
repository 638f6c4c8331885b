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
  title: "Alerting delay (Prometheus, Alertmanager)",
  cites: ["Prometheus, rules/alerting.go", "Alertmanager, dispatch/dispatch.go"],
  assumes: [
    "the problem starts at a random time and lasts until the notification is sent; scrapes and rule evaluations are not synchronized",
    "the alert is the first of its group (an alert that joins an already notified group waits for the next group interval)",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    scrapeInterval: { ...time("S", 60, "interval between scrapes of a target"), above: 0 },
    evaluationInterval: { ...time("E", 60, "interval between rule evaluations"), above: 0 },
    hold: time("F", 0, "the rule's `for` duration: how long its condition must hold before the alert fires"),
    groupWait: time("W", 30, "time from the first alert of a group until its notification (`group_wait`)"),
  },
  between: {
    held: {
      tex: "H",
      dimension: "time",
      meaning: "`for` duration, rounded up to a multiple of the evaluation interval",
    },
  },
  outputs: {
    alertDelay: {
      tex: "E[D]",
      dimension: "time",
      meaning: "mean time from the start of the problem until the notification",
    },
    alertDelayMin: { tex: "D_{min}", dimension: "time", meaning: "minimum time until the notification" },
    alertDelayMax: { tex: "D_{max}", dimension: "time", meaning: "maximum time until the notification" },
  },
  equations: [
    "held = evaluationInterval * ceil(hold / evaluationInterval)",
    "alertDelayMin = held + groupWait",
    "alertDelay = alertDelayMin + (scrapeInterval + evaluationInterval) / 2",
    "alertDelayMax = alertDelayMin + scrapeInterval + evaluationInterval",
  ],
});
