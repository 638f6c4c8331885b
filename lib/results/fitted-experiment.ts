/** Recognizes the setup that a calibration was fitted to, even if its system has gained settings since. */
import { readParameters } from "../core/settings/parameters.ts";
import { type Calibration, experimentOf } from "../core/spec/calibration.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import type { Case } from "../measure/comparison/bound-inputs.ts";
import { withFormerPreset } from "../products/former-preset.ts";
import { givenOf } from "../protocols/given-settings.ts";
import { findProtocol } from "../protocols/index.ts";
import { releasedSettings } from "./released-settings.ts";

/** Whether a setting has the default of its protocol, or that of its product. */
function hasDefault(system: SystemSpec, name: string): boolean {
  const parameter = findProtocol(system.protocol)?.parameters[name];
  if (parameter?.default === undefined) return false;
  const { settings = system.settings, product } = givenOf(system) ?? {};
  if (product?.preset.includes(name)) return !product.changed.some(({ changes }) => changes.includes(name));
  return settings[name] === readParameters(system.protocol, { [name]: parameter }, {})[name];
}

/** Whether a case has the system and the workload of a fit. Settings that the fit lacks must have their defaults. */
export function isExperiment(
  { experiment, metric }: Pick<Calibration, "experiment" | "metric">,
  { system, workload }: Pick<Case, "system" | "workload">,
): boolean {
  if (experiment?.protocol !== system.protocol) return false;
  const all = Object.keys(system.settings);
  const { settingNames, digest } = experiment;
  const candidates = Array.isArray(settingNames)
    ? [settingNames]
    : [all, ...releasedSettings(system.protocol)];
  const fitted = experiment.revision === undefined ? (withFormerPreset(system) ?? system) : system;
  return candidates.some((known) => {
    const covered = all.filter((name) => known.includes(name) || !hasDefault(system, name));
    const settings = Object.fromEntries(covered.map((name) => [name, fitted.settings[name]]));
    return experimentOf({ ...fitted, settings }, workload, metric).digest === digest;
  });
}
