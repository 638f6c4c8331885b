/** Derives the options of `size`, `sensitivity`, `difference`, and `day` from a scenario's settings. */
import { UsageError } from "../core/errors.ts";
import { valueAt } from "../core/services/paths.ts";
import { RUN_SETTINGS } from "../core/settings/shared-settings.ts";
import type { JobOptions } from "../measure/planning/job-options.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { productIndex } from "../products/index.ts";
import { profileOf } from "../simulation/profile.ts";
import type { StudyQuestion } from "../study/presets.ts";
import { isPathOf } from "./deployment.ts";
import type { SimulateInput } from "./input.ts";
import { testbedOf } from "./settings/merge.ts";
import { runOptionsOf } from "./settings/run-settings.ts";
import type { Described } from "./source.ts";
import { protocolOf } from "./systems.ts";

/** Settings that fix the length or number of runs. Paired comparisons choose these themselves. */
const RUN_LENGTH_SETTINGS = ["runs", "replications", "warmUp", "horizon"];

/**
 * Returns the method's default options.
 *
 * @throws UsageError for a setting that the method cannot honor
 */
export function questionDefaults(
  { systems, designs, settings }: Described,
  question: StudyQuestion,
  read: () => SimulateInput,
): object {
  if ((systems.length > 1 || designs !== undefined) && !["difference", "crossover"].includes(question.method))
    throw new UsageError(
      `${question.method}: the scenario must have exactly one system, got ${designs === undefined ? systems.join(", ") : "designs"}`,
    );
  const { subject = {}, options } = question;
  const method = question.method === "perRequest" ? "derive" : question.method;
  const stated = Object.keys(settings);
  const { sharedKeys, hasArrivals, declared } = profileOf(protocolOf(systems[0]));
  // Without arrivals, the duration is part of the model.
  const ofRun = stated.filter((key) => sharedKeys.includes(key) && (hasArrivals || key !== "duration"));
  const isShared = !("testbed" in protocolOf(systems[0]).parameters);
  const { file } = testbedOf(method, isShared ? { testbed: String(settings.testbed ?? "none") } : {});
  if (method === "day" && !hasArrivals)
    throw new UsageError(`day: ${systems[0]} must call sim.arrivals, because a day is a load over time`);
  if (method === "day")
    checkDay([
      ...Object.keys({ ...file?.settings, ...settings, ...subject }),
      ...declared.filter((key) => key === "schedule"),
    ]);
  if (method === "derive") refuseRunSettings(method, stated, "the derivation chooses its own runs");
  const input = read();
  if (
    input.workload.load !== undefined &&
    "load" in input.stated &&
    !["derive", "whereItHolds"].includes(method)
  )
    throw new UsageError(
      `${method}: load would give each candidate a different rate; set rate, or use sweep`,
    );
  if (input.by !== null)
    throw new UsageError(`${method}: by has no effect here; use it with sweep or simulate`);
  for (const note of input.notes) (options as JobOptions | undefined)?.warn?.(note);
  const seed = input.seedChosen ? {} : { seed: input.seed };
  if (method === "size" || method === "day" || method === "derive") return seed;
  if (method === "whereItHolds" || method === "crossover") return searchDefaults(method, ofRun, input);
  const idle = RUN_LENGTH_SETTINGS.find((key) => ofRun.includes(key));
  if (idle !== undefined)
    throw new UsageError(
      `${method}: ${idle} has no effect here; use the precision setting to control how long the comparison runs`,
    );
  const run = Object.entries({
    measure: input.measure,
    precision: input.precision,
    operations: input.operations,
    duration: input.duration,
  });
  const paired = { ...seed, ...Object.fromEntries(run.filter(([, value]) => value !== null)) };
  if (method === "difference") return paired;
  const own = productIndex.get(systems[0])?.settings ?? {};
  // If a setting is varied over a FROM:TO range, its usual default is not the baseline. The baseline is the
  // value that the user set or, failing that, the midpoint of the range.
  const at = Object.entries(subject).flatMap(([key, range]) => {
    const used =
      input.used.find((one) => one.key === key || one.name === key)?.text ?? describedValue(input, key);
    const value = Object.hasOwn(own, key) ? (settings[key] ?? own[key].default) : used;
    return value !== undefined && (stated.includes(key) || typeof range === "string") ? [[key, value]] : [];
  });
  return { ...paired, at: Object.fromEntries(at) as PointShape };
}

/** Returns the number or quantity that a deployment's description has at a path, if any. */
function describedValue({ protocol, system }: SimulateInput, key: string): string | undefined {
  const value = isPathOf(protocol, key)
    ? valueAt("sensitivity", String(system.settings.services), key)
    : undefined;
  return typeof value === "number" || typeof value === "string" ? String(value) : undefined;
}

/** Passes on the stated run settings. A search has its own precision, and chooses the number of runs. */
function searchDefaults(method: string, stated: readonly string[], input: SimulateInput): object {
  const idle = ["runs", "replications", "horizon", "duration"].find((key) => stated.includes(key));
  if (idle !== undefined)
    throw new UsageError(
      `${method}: ${idle} has no effect here; use the precision setting to limit the runs`,
    );
  const { seed, operations, warmUp, precision } = runOptionsOf(input);
  const measures = stated.includes("measure") ? (input.measure ?? []) : [];
  if (measures.length > 1)
    throw new UsageError(`${method}: measure must name one metric, got ${measures.join(", ")}`);
  const options = {
    seed,
    operations,
    warmUp,
    measure: measures[0],
    ...(stated.includes("precision") && { precision }),
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}

function checkDay(stated: readonly string[]): void {
  if (!stated.includes("schedule"))
    throw new UsageError("day: schedule is missing (the day's load, such as schedule=load_llm_day#chat)");
  refuseRunSettings("day", stated, "use --effort to simulate more or fewer requests");
}

export function refuseRunSettings(method: string, stated: readonly string[], advice: string): void {
  const idle = stated.find((key) => !["seed", "by"].includes(key) && Object.hasOwn(RUN_SETTINGS, key));
  if (idle !== undefined) throw new UsageError(`${method}: ${idle} has no effect here; ${advice}`);
}
