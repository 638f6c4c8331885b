/** Builds a system from the slider values, and sets up the comparison with its model. */

import type { SystemSpec } from "../../core/spec/system.ts";
import type { ComparableModel, CompareOptions } from "../../measure/comparison/comparison.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { scenario } from "../../scenario/scenario.ts";
import { type StudyDefinition, study } from "../../study/study.ts";
import { sliderPoint } from "./axis.ts";
import { modelOf } from "./catalog.ts";
import {
  type ExploredModel,
  type ExploredSystem,
  type Knob,
  numberOf,
  TOLERANCE,
  type Values,
} from "./knobs.ts";
import { settingsOf } from "./settings.ts";
import { metricOf } from "./table.ts";

/** A model, and the options for comparing a system with it. */
export interface Comparison {
  readonly model: ComparableModel;
  readonly options: CompareOptions<PointShape>;
  /** The name of the model output to plot. */
  readonly output: string;
}

export interface ModeledSystem {
  readonly described: StudyDefinition<PointShape>;
  readonly system: SystemSpec;
  /** Null if the system has no model. */
  readonly comparison: Comparison | null;
  /**
   * Capacity in requests per second, if the capacity follows directly from the settings. Null if the model
   * must compute the capacity.
   */
  readonly capacity: number | null;
}

/**
 * Returns the `map` option of the comparison. Returns null if outputs and metrics have the same names, and so
 * need no map.
 */
export function outputMap(
  { output }: ExploredModel,
  values: Values,
): Readonly<Record<string, string>> | null {
  if (values["shows"] === "p99") return { [metricOf(values)]: "commitLatencyQuantile" };
  if (metricOf(values) === "clientLatency") return { clientLatency: "clientLatency" };
  return output === metricOf(values) ? null : { [metricOf(values)]: output };
}

function comparisonOf(explored: ExploredSystem, stated: ExploredModel, values: Values): Comparison {
  const map = outputMap(stated, values);
  const sliderValue = (name: string): unknown => {
    const knob = explored.knobs.find((one) => one.name === name) as Knob;
    // The sizing search tries values beyond the slider's range.
    return knob.choices === undefined
      ? numberOf(explored, { ...knob, domain: {} }, values[name])
      : values[name];
  };
  const inputs = ({ rate }: PointShape): object =>
    Object.fromEntries(
      Object.entries(stated.inputs ?? {}).map(([input, name]) => [
        input,
        name === "rate" ? rate : sliderValue(name),
      ]),
    );
  return {
    model: modelOf(explored),
    options: {
      tolerance: TOLERANCE,
      ...(map === null ? {} : { map }),
      ...(stated.inputs === null ? {} : { inputs }),
    },
    output: map?.[metricOf(values)] ?? stated.output,
  };
}

/** Returns the system that the sliders describe, and how it is compared with its model. */
export function modeledSystem(explored: ExploredSystem, values: Values): ModeledSystem {
  const described = scenario(explored.scenario, settingsOf(explored, values), explored.faults);
  const system = study(described).systemAt(sliderPoint(explored, values));
  const isQueue = ["mmc", "balancer"].includes(explored.id);
  const { model } = explored;
  const isModeled =
    model !== null &&
    (model.metric ?? metricOf(values)) === metricOf(values) &&
    (metricOf(values) !== "clientLatency" || "clientLatency" in modelOf(explored).outputs);
  return {
    described,
    system,
    comparison: isModeled ? comparisonOf(explored, model, values) : null,
    capacity: isQueue ? Number(values["servers"]) / Number(system.settings["serviceTime"]) : null,
  };
}
