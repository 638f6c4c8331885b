/** Finds the protocol settings that a user changed and that a model never reads. */
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import { changedSettings, idleSettings } from "../../protocols/idle-settings.ts";

/** Settings that models already declare as features, such as "batching". */
const FEATURE_SETTINGS = ["headerBytes", "batchMax", "batchDelay", "pipeline", "heartbeatInterval"];

/**
 * Lists the changed settings that affect the simulation but cannot affect a model's inputs.
 *
 * @param readInputs reads the model's inputs from a system
 */
export function ignoredSettings(
  system: SystemSpec,
  workload: WorkloadSpec,
  readInputs: (system: SystemSpec) => unknown,
): string[] {
  const unread = new Set(changedSettings(system).filter((name) => !FEATURE_SETTINGS.includes(name)));
  if (unread.size === 0) return [];
  const settings = new Proxy(system.settings, {
    get(target, name) {
      unread.delete(String(name));
      return Reflect.get(target, name);
    },
  });
  readInputs({ ...system, settings });
  for (const { name, isExact } of idleSettings(system, workload)) if (isExact) unread.delete(name);
  return [...unread];
}
