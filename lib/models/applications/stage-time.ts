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
  title: "Stage completion time with stragglers and speculative execution",
  cites: ["Dean, Ghemawat 2004, §3.6"],
  assumes: [
    "all attempts take the same time, except for stragglers, which occur independently",
    "a speculative attempt starts as soon as no task is queued, regardless of how many tasks have finished, and it always finds a free slot",
    "the slots finish their last tasks independently. The prediction is usually within 10% of the simulation, but it is up to a third too low if each slot runs few tasks and the slowFactor input is 20",
  ],
  covers: [],
  inputs: {
    tasks: count("n", "number of tasks in the stage"),
    slots: count("s", "total number of slots on all workers"),
    taskTime: { tex: "m", dimension: "time", above: 0, meaning: "duration of a normal attempt" },
    slowTasks: {
      tex: "p",
      dimension: "one",
      min: 0,
      max: 1,
      meaning: "fraction of attempts that are stragglers",
    },
    slowFactor: {
      tex: "f",
      dimension: "one",
      min: 1,
      max: 1000,
      default: 5,
      meaning: "duration of a straggler, as a multiple of the normal duration",
    },
    slowerThan: {
      tex: "c",
      dimension: "one",
      min: 1,
      default: 1.5,
      meaning: "running time that triggers a speculative attempt, as a multiple of the normal duration",
    },
  },
  outputs: {
    stageTime: { tex: "T_2", dimension: "time", meaning: "mean stage time with speculative execution" },
    stageTimeAlone: {
      tex: "T_1",
      dimension: "time",
      meaning: "mean stage time without speculative execution",
    },
    saved: {
      tex: "S",
      dimension: "one",
      meaning: "fraction of the stage time that speculative execution saves",
    },
  },
  functions: {
    longest: {
      tex: "L",
      arguments: ["one", "one", "one", "one", "one"],
      ranges: [{ min: 1, max: 1e6 }, { min: 1, max: 1e6 }, { min: 0, max: 1 }, { min: 1, max: 1000 }, {}],
      result: "one",
      meaning:
        "mean time until the last slot finishes, as a multiple of the normal task duration; each slot is modeled as a renewal process",
      compute: stageEnd,
    },
  },
  equations: [
    "stageTime = taskTime * longest(tasks, slots, slowTasks, slowFactor, slowerThan)",
    "stageTimeAlone = taskTime * longest(tasks, slots, slowTasks, slowFactor, slowFactor)",
    "saved = 1 - stageTime / stageTimeAlone",
  ],
});
