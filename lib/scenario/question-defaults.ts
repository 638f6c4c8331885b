/** Derives the options of `size`, `sensitivity`, `difference`, and `day` from a scenario's settings. */
import { UsageError } from "../core/errors.ts";
import { valueAt } from "../core/services/paths.ts";
import { RUN_SETTINGS } from "../core/settings/shared-settings.ts";
import type { JobOptions } from "../measure/planning/job-options.ts";
import { MIN_RUNS } from "../measure/planning/options.ts";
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
  if (
    (systems.length > 1 || designs !== undefined) &&
    !["difference", "crossover", "best"].includes(question.method)
  )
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
  if (method === "day" || method === "derive") return seed;
  const run = { ...seed, ...runDefaults(method, input, ofRun, options) };
  if (["size", "whereItHolds", "crossover", "best", "difference"].includes(method)) return run;
  const own = productIndex.get(systems[0])?.settings ?? {};
  // If a setting is varied over a FROM:TO range, its usual default is not the baseline. The baseline is the
  // value that the user set or, failing that, the midpoint of the range.
  const at = Object.entries(subject).flatMap(([key, range]) => {
    const used =
      input.used.find((one) => one.key === key || one.name === key)?.text ?? describedValue(input, key);
    const value = Object.hasOwn(own, key) ? (settings[key] ?? own[key].default) : used;
    return value !== undefined && (stated.includes(key) || typeof range === "string") ? [[key, value]] : [];
  });
  return { ...run, at: Object.fromEntries(at) as PointShape };
}

/** Returns the options that a method takes from the run settings. `ofRun` lists those that the user stated. */
function runDefaults(
  method: string,
  input: SimulateInput,
  ofRun: readonly string[],
  options: object,
): object {
  const { minRuns: runs, precision, operations, duration, warmUp, horizon } = runOptionsOf(input);
  const ifStated = <Value>(value: Value, ...keys: string[]): Value | undefined =>
    keys.some((key) => ofRun.includes(key)) ? value : undefined;
  const shared = {
    operations,
    runs: ifStated(runs, "runs"),
    horizon: ifStated(horizon, "horizon"),
  };
  if (method === "size") {
    const isTooFew = Number(shared.runs) < MIN_RUNS;
    const idle = [
      ...ofRun.filter((key) => ["precision", "measure"].includes(key)),
      ...(isTooFew ? [`runs=${runs}`] : []),
    ];
    for (const key of idle)
      (options as JobOptions | undefined)?.warn?.(
        `size: ${key} has no effect, because a candidate gets at least ${MIN_RUNS} runs, until its targets are decided`,
      );
    return defined({
      ...shared,
      runs: isTooFew ? undefined : shared.runs,
      operations: ifStated(operations, "operations"),
      duration: ifStated(duration, "duration"),
      warmUp: ifStated(warmUp, "warmUp"),
    });
  }
  if (["whereItHolds", "crossover", "best"].includes(method)) {
    const [measure, ...more] = ifStated(input.measure, "measure") ?? [];
    if (more.length > 0)
      throw new UsageError(`${method}: measure must name one metric, got ${[measure, ...more].join(", ")}`);
    if (method === "best" && ofRun.includes("precision"))
      throw new UsageError(
        "best: precision has no effect here; runs are added until its tolerance is decided",
      );
    // A search has its own default precision.
    const own = { precision: ifStated(precision, "precision"), duration: ifStated(duration, "duration") };
    return defined({ ...shared, ...own, warmUp, measure });
  }
  const lengths = { duration, warmUp: ifStated(warmUp, "warmUp") };
  return defined({ ...shared, precision, ...lengths, measure: input.measure });
}

/** Returns the number or quantity that a deployment's description has at a path, if any. */
function describedValue({ protocol, system }: SimulateInput, key: string): string | undefined {
  const value = isPathOf(protocol, key)
    ? valueAt("sensitivity", String(system.settings.services), key)
    : undefined;
  return typeof value === "number" || typeof value === "string" ? String(value) : undefined;
}

const defined = (options: object): object =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined && value !== null));

function checkDay(stated: readonly string[]): void {
  if (!stated.includes("schedule"))
    throw new UsageError("day: schedule is missing (the day's load, such as schedule=load_llm_day#chat)");
  refuseRunSettings("day", stated, "use --effort to simulate more or fewer requests");
}

export function refuseRunSettings(method: string, stated: readonly string[], advice: string): void {
  const idle = stated.find((key) => !["seed", "by"].includes(key) && Object.hasOwn(RUN_SETTINGS, key));
  if (idle !== undefined) throw new UsageError(`${method}: ${idle} has no effect here; ${advice}`);
}
