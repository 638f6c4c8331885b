/**
 * Time from the start of a problem until an alert notification. Scraping, rule evaluation, and alert grouping
 * each add an independent delay.
 */

import { type DistributionSpec, meanOf } from "../../core/distributions.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { dataOf, numbersOf, requireSystem, requireThat } from "../readers/settings.ts";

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
    "an alert that joins an already notified group arrives at a random time in the group interval",
  ],
  covers: [],
  inputs: {
    scrapeInterval: { ...time("S", 60, "interval between scrapes of a target"), above: 0 },
    evaluationInterval: { ...time("E", 60, "interval between rule evaluations"), above: 0 },
    hold: time("F", 0, "the rule's `for` duration: how long its condition must hold before the alert fires"),
    groupWait: time("W", 30, "time from the first alert of a group until its notification (`group_wait`)"),
    groupInterval: time("G", 300, "time between the notifications of a group (`group_interval`)"),
    joinShare: {
      tex: "p",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning: "fraction of alerts that join an already notified group",
    },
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
    "alertDelayMin = joinShare > 0 ? held : held + groupWait",
    "alertDelay = held + (1 - joinShare) * groupWait + (scrapeInterval + evaluationInterval + joinShare * groupInterval) / 2",
    "alertDelayMax = held + (joinShare > 0 ? max(groupWait, groupInterval) : groupWait) + scrapeInterval + evaluationInterval",
  ],
  reads: ["monitoring"],
  predicts: { alertDelay: "alertDelay" },
  fromSystem(system) {
    requireSystem("alertDelay", system, ["monitoring"], { falseReadings: 0 });
    const inputs = numbersOf(
      system,
      "scrapeInterval",
      "evaluationInterval",
      "hold",
      "groupWait",
      "groupInterval",
    );
    const [length, gap] = ["problemLength", "betweenProblems"].map((name) =>
      meanOf(dataOf<DistributionSpec>(system, name)),
    );
    requireThat(
      "alertDelay",
      length > inputs.scrapeInterval + inputs.evaluationInterval + inputs.hold + inputs.groupWait,
      "problems must last until their alerts are sent",
    );
    // An alert stays in its group until the first notification after it has resolved.
    const inGroup = Math.min(1, (length - inputs.hold + inputs.groupInterval / 2) / (length + gap));
    const targets = system.network.placement.length - 2 - Number(system.settings.managers);
    return { ...inputs, joinShare: system.settings.oneGroup ? 1 - (1 - inGroup) ** (targets - 1) : 0 };
  },
});
