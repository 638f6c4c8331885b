/** Restates overrides that give every node the same hardware as the hardware of the whole system. */
import { ownHardware } from "./own-hardware.ts";
import { canonicalJson, type SystemSpec } from "./system.ts";

/** Returns a system without overrides if they make all nodes equal, and otherwise the given system. */
export function withEqualMachines(given: SystemSpec): SystemSpec {
  const { machines, network } = given;
  if (machines === undefined) return given;
  const each = network.placement.map((_, node) => ownHardware(machines, node));
  const [first] = each;
  const text = canonicalJson(first);
  if (each.some((one) => canonicalJson(one) !== text)) return given;
  // Copying reads every field, so it must wait until here. `ignoredSettings` watches which fields a model reads.
  const { machines: _, ...system } = given;
  const { cpu, disk = system.disk, ...link } = first;
  return { ...system, cpu: { ...system.cpu, ...cpu }, disk, network: { ...system.network, ...link } };
}
