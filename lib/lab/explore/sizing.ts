/** Finds the smallest system that meets a latency target. */

import type { SizingAnswer } from "../../analyses/sizing/result.ts";
import { findSmallest } from "../../analyses/sizing/smallest.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { findProtocol } from "../../protocols/index.ts";
import { mainTimeOf } from "../../simulation/profile.ts";
import { study } from "../../study/study.ts";
import { sizesOf } from "./sizing-figure.ts";
import { type ModeledSystem, modeledSystem } from "./systems.ts";
import { type ExploreState, type SizingTarget, sizeKnob } from "./table.ts";

/** Returns the target as the options of `size`. */
export function targetOf(
  { system, values }: ExploreState,
  { isTail, limit, survives }: SizingTarget,
): { readonly meet: string; readonly survive?: string } {
  const metric = (values["shows"] !== "mean" && mainTimeOf(findProtocol(system.scenario))) || "responseTime";
  const component = system.crashes?.what;
  return {
    meet: `${metric}${isTail ? ".p99" : ""} <= ${limit}`,
    ...(survives && component !== undefined && { survive: `1 ${component}` }),
  };
}

/** Finds the smallest number of servers or nodes that meets the target in `state.need`. */
export function findSmallestSize(state: ExploreState, signal: AbortSignal): Promise<SizingAnswer> {
  const { system, values, seed, need } = state;
  const knob = sizeKnob(system);
  if (need === null || knob === undefined) throw new Error("explore: the state has no sizing target");
  const { name } = knob;
  const at = (point: PointShape): ModeledSystem =>
    modeledSystem(system, { ...values, [name]: String(point[name]) });
  const { described, comparison } = modeledSystem(system, values);
  const simulated = study<PointShape>({
    system: (point) => at(point).system,
    workload: study(described).workloadAt({ rate: need.rate }),
  });
  const sizingStudy =
    comparison === null
      ? simulated
      : simulated.compareWith(comparison.model, {
          ...comparison.options,
          inputs: (point, spec, load) =>
            (at(point).comparison?.options.inputs?.({ ...point, rate: need.rate }, spec, load) ??
              comparison.model.fromSystem?.(spec, load)) as object,
        });
  return findSmallest(
    "explore",
    sizingStudy as never,
    { [name]: sizesOf(knob) },
    {
      ...targetOf(state, need),
      seed,
      signal,
      progress: false,
    },
  );
}
