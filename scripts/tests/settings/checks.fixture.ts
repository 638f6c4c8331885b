import { randomStreams } from "../../../lib/core/random/random.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { idleSettings } from "../../../lib/protocols/idle-settings.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { LIBRARY_ONLY, PERMISSIONS, THRESHOLDS } from "./hints.fixture.ts";
import { plain, randomScenario, scenariosFor, valuesFor } from "./scenarios.fixture.ts";
import { commandOf, inputOf, type Scenario, type Trial, trialOf, withSettings } from "./trial.fixture.ts";

export const SYSTEMS: readonly string[] = [...protocolIndex.keys(), ...productIndex.keys()];

const claimsNoEffect = ({ idle }: Pick<Trial, "idle">, setting: string): boolean =>
  idle.some((one) => one.name === setting && one.isExact);

/** Returns a problem unless the setting has an effect in some scenario, or is exempt from this check. */
export function missingEffect(name: string, setting: string): string[] {
  const hasEffect = scenariosFor(name, setting).some((scenario) => {
    // The scenario may be rejected while this setting has its default. In that case, compare two other
    // values.
    let first = trialOf(scenario);
    return valuesFor(scenario, setting).some((value) => {
      const trial = trialOf(withSettings(scenario, { [setting]: value }));
      first ??= trial;
      return trial !== null && trial.fingerprint !== first?.fingerprint;
    });
  });
  const isExcused = setting in PERMISSIONS || LIBRARY_ONLY[name] === setting;
  if (hasEffect || isExcused) return [];
  return [`${name} ${setting}: no scenario shows an effect; fix the setting, or add one to HINTS`];
}

/**
 * Returns a problem if the setting has no effect in the default scenario and no warning says so. Every choice
 * must have an effect or a warning. For a numeric setting, one effective value is enough.
 */
export function silentlyIdle(name: string, setting: string): string[] {
  const scenario = plain(name);
  const before = trialOf(scenario);
  if (before === null) return [`${commandOf(scenario)}: the default scenario does not run`];
  if (Object.values(THRESHOLDS).some((systems) => systems[name]?.split(" ").includes(setting))) return [];
  const values = valuesFor(scenario, setting);
  const isSilent = (value: string): boolean | null => {
    const after = trialOf(withSettings(scenario, { [setting]: value }));
    if (after === null) return null;
    return after.fingerprint === before.fingerprint && !after.idle.some((one) => one.name === setting);
  };
  if (values.some((value) => /^-?\d/.test(value) && isSilent(value) === false)) return [];
  const silent = values.filter(isSilent);
  if (silent.length === 0) return [];
  return [
    `${name} ${setting}=${silent.join("|")}: no effect and no warning; add a condition, or add it to THRESHOLDS`,
  ];
}

/** Returns a problem if a warning claims that a value has no effect, but the value changes the run. */
export function falseWarning(scenario: Scenario, setting: string, value: string): string[] {
  const { [setting]: _, ...others } = scenario.set;
  const without = { ...scenario, set: { ...others, ...NEUTRAL[setting] } };
  const varied = withSettings(without, { [setting]: value });
  const input = inputOf(varied);
  if (input === null || !claimsNoEffect({ idle: idleSettings(input.system, input.workload, false) }, setting))
    return [];
  const [before, after] = [without, varied].map(trialOf);
  if (before === null || after === null || !claimsNoEffect(after, setting)) return [];
  compared.count++;
  if (before.fingerprint === after.fingerprint) return [];
  return [`${setting} is said to have no effect, but it changes ${commandOf(varied)}`];
}

/** Number of warnings that `falseWarning` has checked against a run. */
export const compared = { count: 0 };

/** Test values for the shared settings that no-effect warnings can apply to. */
export const SHARED_VALUES: Readonly<Record<string, string>> = {
  cores: "4",
  cpuPerByte: "1e-8 s/B",
  cpuDelay: "1 ms",
  fsync: "2 ms",
  payload: "20 kB",
};
const NEUTRAL: Readonly<Record<string, Scenario["set"]>> = { payload: { payload: "0 B" } };

/** Checks the no-effect warnings of the given settings in `count` random scenarios. */
export function falseWarnings(name: string, settings: readonly string[], count: number, seed = 1): string[] {
  const random = randomStreams(seed).stream(name);
  return Array.from({ length: count }, () => randomScenario(name, random)).flatMap((scenario) =>
    settings.flatMap((setting) => {
      const { [setting]: _, ...set } = scenario.set;
      const values =
        setting in SHARED_VALUES ? [SHARED_VALUES[setting]] : valuesFor({ ...scenario, set }, setting);
      return values.length === 0
        ? []
        : falseWarning(scenario, setting, values[random.integer(values.length)]);
    }),
  );
}
