import type { PointShape } from "../study/points.ts";
import type { SizingAnswer } from "../study/sizing/answer.ts";
import { findSmallest } from "../study/sizing/smallest.ts";
import { study } from "../study/study.ts";
import { type Stated, stated } from "./explore-systems.ts";
import { crashing, type ExploreState } from "./explore-table.ts";

/** Servers are looked for up to this number; nodes of a group as far as their slider goes. */
const MOST_SERVERS = 200;

/** Finds the fewest servers or nodes that meet the target that the page states. */
export function sized(state: ExploreState, signal: AbortSignal): Promise<SizingAnswer> {
  const { system, values, seed, need } = state;
  if (need === null) throw new Error("explore: nothing is asked for");
  const name = values["servers"] === undefined ? "nodes" : "servers";
  const knob = system.knobs.find((one) => one.name === name);
  const at = (point: PointShape): Stated => stated(system, { ...values, [name]: String(point[name]) });
  const { described, model, options } = at({ [name]: knob?.min ?? 1 });
  const asked = study<PointShape>({
    system: (point) => at(point).system,
    workload: study(described).workloadAt({ rate: need.rate }),
  }).compareWith(model, {
    ...options,
    inputs: (point, spec, load) =>
      (at(point).options.inputs?.({ ...point, rate: need.rate }, spec, load) ??
        model.fromSystem?.(spec, load)) as object,
  });
  const range = [knob?.min ?? 1, name === "servers" ? MOST_SERVERS : (knob?.max ?? 15)] as const;
  const what = crashing(system)?.what;
  return findSmallest(
    "explore",
    asked as never,
    { [name]: range },
    {
      meet: `responseTime${need.isTail ? ".p99" : ""} <= ${need.limit}`,
      ...(need.survives && what !== undefined ? { survive: `1 ${what}` } : {}),
      seed,
      signal,
      progress: false,
    },
  );
}
