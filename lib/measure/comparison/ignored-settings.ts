/** Finds the protocol settings that a user changed and that a model never reads. */

import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { givenOf } from "../../protocols/given-settings.ts";
import { changedSettings, idleSettings } from "../../protocols/idle-settings.ts";

/**
 * Settings that need no separate warning, because each model already declares whether it covers the
 * corresponding feature, such as "batching".
 */
const FEATURE_SETTINGS = [
  "headerBytes",
  "batchMax",
  "batchDelay",
  "pipeline",
  "heartbeatInterval",
  "durableReplies",
];

/** Returns the name under which the user set a protocol's setting, which may be a product's own. */
export const typedName = (system: SystemSpec, setting: string): string =>
  givenOf(system)?.product?.changed.find(({ changes }) => changes.includes(setting))?.name ?? setting;

/**
 * Lists the changed settings that affect the simulation but that a model never reads. Faults count as the
 * setting `faults`.
 *
 * @param evaluate evaluates the model for a system
 */
export function ignoredSettings(
  system: SystemSpec,
  workload: WorkloadSpec,
  evaluate: (system: SystemSpec) => unknown,
): string[] {
  const unread = new Set(changedSettings(system).filter((name) => !FEATURE_SETTINGS.includes(name)));
  if ((system.faults ?? []).length > 0) unread.add("faults");
  if (unread.size === 0) return [];
  const settings = new Proxy(system.settings, {
    get(target, name) {
      unread.delete(String(name));
      return Reflect.get(target, name);
    },
  });
  const watched = new Proxy(
    { ...system, settings },
    {
      get(target, name) {
        if (name === "faults") unread.delete(name);
        return Reflect.get(target, name);
      },
    },
  );
  evaluate(watched);
  for (const { name, isExact } of idleSettings(system, workload)) if (isExact) unread.delete(name);
  return [...unread];
}
