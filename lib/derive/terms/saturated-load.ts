/** Writes the work per request at saturation as counts in the cluster size. */
import type { Shape } from "../algebra/named-counts.ts";
import { CountFinder } from "../laws/fitted-counts.ts";
import { formOf } from "../laws/forms.ts";
import type { TimedShapes } from "../laws/shapes.ts";
import { type CallOf, resultsOf } from "../trace/jobs.ts";
import { byResource, type Load, type MeasuredLoad, type RoleNodes, SATURATED_JOB } from "./load.ts";

/** After this many events, that many shapes are enough. */
const BURST_BUDGET = 3e6;
const LEAST_SHAPES = 6;

/** Measures the load of reads (`reads` = 1) or writes (0) in large bursts, and fits it in the cluster size. */
export async function saturatedLoad(
  { screened, near, finder: all }: TimedShapes,
  reads: number,
  grouping?: RoleNodes,
): Promise<Load> {
  const { subject, typical } = screened;
  const measured = new Map<Shape, MeasuredLoad>();
  const lastEvent = subject.spent.events + BURST_BUDGET;
  const calls = near.map((shape, run): CallOf<typeof SATURATED_JOB> => {
    const point = { ...typical, shape, reads };
    return [point, run, grouping?.(point)];
  });
  for await (const [run, load] of resultsOf(SATURATED_JOB, screened, calls)) {
    measured.set(near[run], load);
    if (measured.size >= LEAST_SHAPES && subject.spent.events > lastEvent && screened.behavior !== "timed")
      break;
  }
  const finderOf = (shapes: readonly Shape[]): CountFinder => new CountFinder(shapes, all.swept);
  const loads = [...measured.values()];
  return {
    messages: finderOf([...measured.keys()]).find(loads.map(({ messages }) => messages)),
    roles: [...new Set(loads.flatMap(({ roles }) => [...roles.keys()]))].map((role) => {
      const finder = finderOf(near.filter((shape) => measured.get(shape)?.roles.has(role)));
      const own = loads.flatMap(({ roles }) => roles.get(role) ?? []);
      return {
        role,
        isUniform: own.every(({ isUniform }) => isUniform),
        busy: byResource((name) =>
          formOf(
            subject,
            finder,
            own.map((one) => one.busy[name]),
          ),
        ),
        syncs: finder.find(own.map(({ syncs }) => syncs)),
      };
    }),
  };
}
