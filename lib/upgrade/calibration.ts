/**
 * Turns a calibration of any version into the present shape. Its experiment is a digest, which cannot be upgraded, so
 * `isExperiment` compares it with the system as that version described it.
 */
import { readParameters } from "../core/settings/parameters.ts";
import { type Calibration, experimentOf } from "../core/spec/calibration.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import type { Case } from "../measure/comparison/bound-inputs.ts";
import { givenOf } from "../protocols/given-settings.ts";
import { findProtocol } from "../protocols/index.ts";
import { WITH_WHOLE_PATHS, withFormerPreset } from "./calibration-presets.ts";
import { releasedSettings } from "./calibration-settings.ts";
import { formerClients } from "./former-clients.ts";
import { formerSetting, presentMetric, presentSetting, withKeys } from "./renamed-keys.ts";

/** The first revision whose digests have the present names of settings. */
const WITH_PRESENT_NAMES = 2;

export function upgradeCalibration(fit: Calibration): Calibration {
  const protocol = fit.experiment?.protocol ?? "";
  const settings = withKeys(fit.settings, (key) => presentSetting(protocol, key));
  return { ...fit, settings, metric: presentMetric([protocol], fit.metric) };
}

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
  const { settingNames, digest, revision = 0 } = experiment;
  const keyOf = (name: string): string =>
    revision < WITH_PRESENT_NAMES ? formerSetting(system.protocol, name) : name;
  const candidates = Array.isArray(settingNames)
    ? [settingNames]
    : [all.map(keyOf), ...releasedSettings(system.protocol)];
  const fitted = revision === 0 ? (withFormerPreset(system) ?? system) : system;
  // Scenarios named their ideal transport only if the user did.
  const { transport, ...unnamed } = system.network;
  const networks = transport === "ideal" ? [system.network, unnamed] : [system.network];
  const former = revision < WITH_WHOLE_PATHS ? formerClients(system.protocol) : {};
  const isAsFitted = (name: string): boolean =>
    name in former ? system.settings[name] === former[name] : hasDefault(system, name);
  return candidates.some((known) => {
    const covered = all.filter((name) => known.includes(keyOf(name)) || !isAsFitted(name));
    const settings = Object.fromEntries(covered.map((name) => [keyOf(name), fitted.settings[name]]));
    return networks.some(
      (network) => experimentOf({ ...fitted, network, settings }, workload, metric).digest === digest,
    );
  });
}
