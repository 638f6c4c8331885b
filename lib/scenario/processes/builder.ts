/** Builds a simulation's system on hardware that a user has made, as in `probe({ network })`. */

import { without } from "../../core/settings/setting-texts.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { sharedValue } from "../../protocols/process-settings.ts";
import { buildSystem } from "../../protocols/system.ts";
import { profileOf, sharedValueKey } from "../../simulation/profile.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { readSimulateInput } from "../input.ts";

/** Whatever is not given keeps its declared default: the disk, the CPU, distributions, and the length of a run. */
export function buildSimulation(protocol: AnyProtocol, given: Parameters<typeof buildSystem>[1]): SystemSpec {
  const { declared, declaredTexts, ownDefaults } = profileOf(protocol);
  const { cpu, disk } = readSimulateInput(protocol, {}, [], protocol.name).system;
  const hasCpu = declared.some((key) => /^(?:cpu|cores$|testbed$|hardware$)/.test(key));
  const system = buildSystem(
    protocol,
    { disk, ...(hasCpu && { cpu }), ...given },
    true,
    without(ownDefaults, Object.keys(given ?? {})),
  );
  const texts = Object.entries(
    declaredTexts({ ...system.settings, nodes: system.settings.nodes ?? system.network.placement.length }),
  );
  const values = texts.map(([key, text]) => [
    sharedValueKey(key),
    key === "nodes" ? system.network.placement.length : sharedValue(key, text),
  ]);
  return { ...system, settings: { ...system.settings, ...Object.fromEntries(values) } };
}
