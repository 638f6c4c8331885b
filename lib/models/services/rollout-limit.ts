/**
 * How many servers can run a slower version before the fleet is overloaded, and how slow a rollout must be to
 * be stopped in time.
 *
 * This is a capacity balance derived for Protolab. Elhemali et al. ("Amazon DynamoDB", ATC 2022, §6) describe
 * the practice of deploying to a few servers first and rolling back on alarms.
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Computes how many servers a slower version can reach before it causes overload, and the fastest safe
 * rollout pace.
 *
 * @example
 * models.rolloutLimit({ servers: 20, load: 0.6, slowdown: 5 }).changed.toFixed(6); // => "10.000000"
 * models.rolloutLimit({ servers: 20, load: 0.6, slowdown: 5, alarmDelay: "60 s" }).leastStep.toFixed(6); // => "6.000000"
 */
export const rolloutLimit = defineModel({
  id: "rolloutLimit",
  title: "Servers that a bad version may reach",
  cites: ["Elhemali et al. 2022, §6"],
  assumes: [
    "requests go to servers that are free: a slow server gets fewer",
    "the rollout changes one server after another, until an alarm rolls all of them back",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    servers: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "servers" },
    load: { tex: "\\rho", dimension: "one", above: 0, below: 1, meaning: "utilisation before the rollout" },
    slowdown: {
      tex: "f",
      dimension: "one",
      above: 1,
      meaning: "times as long as before that the new version takes for a request",
    },
    alarmDelay: {
      tex: "d",
      dimension: "time",
      min: 0,
      default: 60,
      meaning: "time from the first changed server to the roll-back",
    },
  },
  outputs: {
    changed: {
      tex: "k^*",
      dimension: "one",
      meaning: "changed servers from which the load is too much; above n if it never is",
    },
    leastStep: {
      tex: "w^*",
      dimension: "time",
      meaning: "time between two servers below which the rollout gets that far; 0 if it cannot",
    },
  },
  equations: [
    "changed = servers * (1 - load) / (1 - 1 / slowdown)",
    "leastStep = changed > servers ? 0 * alarmDelay : alarmDelay / changed",
  ],
});
