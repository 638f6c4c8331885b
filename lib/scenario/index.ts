/** Public API of scenarios. */

export type { MetricSuffixes, SharedSettings, SystemSettings } from "../protocols/settings/names.ts";
export type { IdlePart } from "../study/planning/idle-machines.ts";
export type { StudyPresets, StudyQuestion } from "../study/presets.ts";
export {
  type NamedSettings,
  type ScenarioDesigns,
  type ScenarioSettings,
  type ScenarioSystem,
  scenario,
} from "./scenario.ts";
export { runOnce } from "./simulation/run-once.ts";
