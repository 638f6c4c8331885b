/**
 * How many servers can run a slower version before the fleet is overloaded, and how slow a rollout must be to
 * be stopped in time.
 *
 * This is a capacity balance derived for Protolab. Elhemali et al. ("Amazon DynamoDB", ATC 2022, §6) describe
 * the practice of deploying to a few servers first and rolling back on alarms.
 */
import { defineModel } from "../../formula/model.ts";

/**
 * Computes how many servers can be upgraded to a slower version before the fleet is overloaded, and the
 * fastest safe rollout pace.
 *
 * @example
 * models.rolloutLimit({ servers: 20, load: 0.6, slowdown: 5 }).changed.toFixed(6); // => "10.000000"
 * models.rolloutLimit({ servers: 20, load: 0.6, slowdown: 5, alarmDelay: "60 s" }).leastStep.toFixed(6); // => "6.000000"
 */
export const rolloutLimit = defineModel({
  id: "rolloutLimit",
  title: "Safe rollout pace for a version that is slower",
  cites: ["Elhemali et al. 2022, §6"],
  assumes: [
    "requests go to idle servers, so a slow server receives fewer of them",
    "the rollout upgrades one server at a time, until an alarm triggers a rollback of all upgraded servers",
  ],
  covers: [],
  inputs: {
    servers: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e9, meaning: "number of servers" },
    load: { tex: "\\rho", dimension: "one", above: 0, below: 1, meaning: "utilization before the rollout" },
    slowdown: {
      tex: "f",
      dimension: "one",
      above: 1,
      meaning: "service time of the new version, as a multiple of the old version's service time",
    },
    alarmDelay: {
      tex: "d",
      dimension: "time",
      min: 0,
      default: 60,
      meaning: "time from the first upgrade until the rollback",
    },
  },
  outputs: {
    changed: {
      tex: "k^*",
      dimension: "one",
      meaning: "number of upgraded servers that causes overload; greater than n if overload is impossible",
    },
    leastStep: {
      tex: "w^*",
      dimension: "time",
      meaning:
        "minimum time between upgrades that lets the rollback happen before overload; 0 if overload is impossible",
    },
  },
  equations: [
    "changed = servers * (1 - load) / (1 - 1 / slowdown)",
    "leastStep = changed > servers ? 0 * alarmDelay : alarmDelay / changed",
  ],
});
