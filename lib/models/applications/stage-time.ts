/**
 * Completion time of one stage of a batch job, with stragglers and speculative execution.
 *
 * Source: Dean and Ghemawat, "MapReduce", OSDI 2004, §3.6 (backup tasks). The speculation threshold follows
 * Spark's configuration.
 */
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { stageEnd } from "./stage-end.ts";

const count = (tex: string, meaning: string) =>
  ({ tex, dimension: "one", integer: true, min: 1, max: 1e6, meaning }) as const satisfies NumberInput;

/**
 * Predicts the completion time of a stage with and without speculative execution of stragglers.
 *
 * @example
 * models.stageTime({ tasks: 30, slots: 10, taskTime: 5, slowTasks: 0 }).stageTime; // => 15
 */
export const stageTime = defineModel({
  id: "stageTime",
  title: "Time of a stage of tasks",
  cites: ["Dean, Ghemawat 2004, §3.6"],
  assumes: [
    "tasks take equally long, except for slow attempts, which are independent of one another",
    "a second attempt starts once no task is waiting, however few tasks are done, and finds a free slot",
    "the last tasks of the slots end independently. The predicted time is usually within 10% of the simulation, but up to a third too low with few tasks per slot and a slowFactor of 20",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    tasks: count("n", "tasks of the stage"),
    slots: count("s", "slots of all workers together"),
    taskTime: { tex: "m", dimension: "time", above: 0, meaning: "time of an attempt that is not slow" },
    slowTasks: { tex: "p", dimension: "one", min: 0, max: 1, meaning: "share of the attempts that are slow" },
    slowFactor: {
      tex: "f",
      dimension: "one",
      min: 1,
      max: 1000,
      default: 5,
      meaning: "how many times longer a slow attempt takes",
    },
    slowerThan: {
      tex: "c",
      dimension: "one",
      min: 1,
      default: 1.5,
      meaning: "task lengths after which a second attempt begins",
    },
  },
  outputs: {
    stageTime: { tex: "T_2", dimension: "time", meaning: "mean time with second attempts" },
    stageTimeAlone: { tex: "T_1", dimension: "time", meaning: "mean time without" },
    saved: { tex: "S", dimension: "one", meaning: "share of the time that second attempts save" },
  },
  functions: {
    longest: {
      tex: "L",
      arguments: ["one", "one", "one", "one", "one"],
      result: "one",
      meaning: "mean time until the last slot finishes, in task lengths; each slot is a renewal process",
      compute: stageEnd,
    },
  },
  equations: [
    "stageTime = taskTime * longest(tasks, slots, slowTasks, slowFactor, slowerThan)",
    "stageTimeAlone = taskTime * longest(tasks, slots, slowTasks, slowFactor, slowFactor)",
    "saved = 1 - stageTime / stageTimeAlone",
  ],
});
