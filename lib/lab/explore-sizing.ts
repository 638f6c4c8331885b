import type { PointShape } from "../study/points.ts";
import type { SizingAnswer } from "../study/sizing/answer.ts";
import { findSmallest } from "../study/sizing/smallest.ts";
import { study } from "../study/study.ts";
import { type ModeledSystem, modeledSystem } from "./explore-systems.ts";
import { crashTarget, type ExploreState } from "./explore-table.ts";

/**
 * The largest number of servers that the sizing search tries. For replicated systems, the maximum of the
 * Nodes slider is used instead.
 */
const MAX_SERVERS = 200;

/** Finds the smallest number of servers or nodes that meets the target in `state.need`. */
export function findSmallestSize(state: ExploreState, signal: AbortSignal): Promise<SizingAnswer> {
  const { system, values, seed, need } = state;
  if (need === null) throw new Error("explore: the state has no sizing target");
  const name = values["servers"] === undefined ? "nodes" : "servers";
  const knob = system.knobs.find((one) => one.name === name);
  const at = (point: PointShape): ModeledSystem =>
    modeledSystem(system, { ...values, [name]: String(point[name]) });
  const { described, model, options } = at({ [name]: knob?.min ?? 1 });
  const sizingStudy = study<PointShape>({
    system: (point) => at(point).system,
    workload: study(described).workloadAt({ rate: need.rate }),
  }).compareWith(model, {
    ...options,
    inputs: (point, spec, load) =>
      (at(point).options.inputs?.({ ...point, rate: need.rate }, spec, load) ??
        model.fromSystem?.(spec, load)) as object,
  });
  const range = [knob?.min ?? 1, name === "servers" ? MAX_SERVERS : (knob?.max ?? 15)] as const;
  const component = crashTarget(system)?.what;
  return findSmallest(
    "explore",
    sizingStudy as never,
    { [name]: range },
    {
      meet: `responseTime${need.isTail ? ".p99" : ""} <= ${need.limit}`,
      ...(need.survives && component !== undefined ? { survive: `1 ${component}` } : {}),
      seed,
      signal,
      progress: false,
    },
  );
}
