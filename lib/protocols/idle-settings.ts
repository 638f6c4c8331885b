/**
 * Finds idle settings. A setting is idle if the user specified it, but it has no effect or much less effect
 * than the user would expect.
 */

import { DomainError } from "../core/errors.ts";
import { type ParameterTable, readParameters, type ValuesOf } from "../core/settings/parameters.ts";
import { calibrationOf } from "../core/spec/calibration.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { ProductChange } from "../core/spec/origin.ts";
import { IS_GIVEN } from "../core/spec/setting-values.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../core/spec/system.ts";
import type { Condition, Setup, SharedName } from "../simulation/conditions.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { factsOf } from "../simulation/timed/layout-facts.ts";
import { conditionsOf } from "./conditions/index.ts";
import { idleServiceOptions } from "./conditions/service-options.ts";
import { givenOf } from "./given-settings.ts";
import { protocolNamed } from "./index.ts";

type Settings = ValuesOf<ParameterTable>;

export interface IdleSetting {
  /** The name that the user gave. For a service's option, it is a path such as `web.steps[0].retries`. */
  readonly name: string;
  /** The warning, such as "raft: clockDriftBound has no effect unless reads=lease". */
  readonly message: string;
  /** True if the setting has no effect at all. False if it only has less effect than expected. */
  readonly isExact: boolean;
  readonly rejects: boolean;
  /** True if a configuration file set it. Such a file serves every question, so this is not a mistake. */
  readonly isFromFile?: boolean;
}

/**
 * Lists the settings that the user specified but that have little or no effect on this system under this
 * workload.
 *
 * @param maySaturate false if runs have shown that no resource is saturated
 */
export function idleSettings(system: SystemSpec, workload: WorkloadSpec, maySaturate = true): IdleSetting[] {
  const protocol = protocolNamed(system.protocol);
  const { settings: given, product } = givenOf(system) ?? {};
  const nodes = system.network.placement.length;
  const setup = {
    settings: system.settings,
    nodes,
    system,
    workload,
    maySaturate: maySaturate && hasClients(workload),
  };
  const own = [
    ...idleOf(protocol, setup, given).filter(({ name }) => !product?.preset.includes(name)),
    ...(protocol.deployment ? idleServiceOptions(setup, given, idleOf) : []),
    ...(product?.changed.flatMap((change) => idleChange(protocol, setup, change)) ?? []),
  ];
  const inFile = product?.config?.read.map(({ setting }) => setting) ?? [];
  return own.map((idle) => ({
    ...idle,
    message: `${product?.name ?? protocol.name}: ${idle.message}`,
    // A calibration serves systems that lack some of its costs.
    ...(calibrationOf(system).costs.includes(idle.name) && { rejects: false }),
    ...(inFile.includes(idle.name) ? { rejects: false, isFromFile: true } : {}),
  }));
}

/**
 * Throws if the user specified a setting that has no effect in any of `cases`. This applies only to settings
 * whose condition is marked `rejects`. All cases are considered together, because a sweep may need the
 * setting at only some of its points.
 *
 * @throws DomainError if there is such a setting
 */
export function rejectIdleSettings(
  cases: Iterable<{ readonly system: SystemSpec; readonly workload: WorkloadSpec }>,
): void {
  let common: IdleSetting[] | undefined;
  for (const { system, workload } of cases) {
    const here = idleSettings(system, workload).filter(({ rejects }) => rejects);
    common = common?.filter(({ name }) => here.some((idle) => idle.name === name)) ?? here;
    if (common.length === 0) return;
  }
  if (common !== undefined) throw new DomainError(`${common[0].message}; remove the setting`);
}

/** Lists the protocol's settings that differ from their defaults, including derived defaults. */
export function changedSettings(system: SystemSpec): string[] {
  const protocol = protocolNamed(system.protocol);
  const { settings } = system;
  const { settings: given, product } = givenOf(system) ?? {};
  const setup = { system, settings, nodes: system.network.placement.length };
  return Object.keys(protocol.parameters).filter((name) => {
    if (product?.preset.includes(name)) return product.changed.some(({ changes }) => changes.includes(name));
    const value = (given ?? settings)[name];
    return !isDefault(protocol, name, value) && !isSame(value, derivedDefault(protocol, name, setup, given));
  });
}

/**
 * Returns the protocol's settings that have little or no effect, according to the conditions that the
 * protocol declares for them. The messages do not include the protocol's name.
 */
function idleOf(
  protocol: AnyProtocol,
  setup: Setup<Settings>,
  given: Readonly<Record<string, unknown>> | undefined,
): IdleSetting[] {
  return Object.entries(conditionsOf(protocol)).flatMap(([name, conditions = []]) => {
    const parameter = protocol.parameters[name];
    const value = (given ?? setup.settings)[name];
    const isStated =
      parameter === undefined
        ? IS_GIVEN[name as SharedName](setup.system, setup.workload)
        : !isDefault(protocol, name, value);
    const idle = isStated ? firstFailure(name, conditions, setup) : undefined;
    if (idle === undefined) return [];
    // If the user gave a value that cannot take full effect, report it even when it equals the derived
    // default. For example, a user who specifies five groups expects to get five.
    if (parameter === undefined || (given !== undefined && !idle.isExact)) return [idle];
    return isSame(value, derivedDefault(protocol, name, setup, given)) ? [] : [idle];
  });
}

function firstFailure(
  name: string,
  conditions: readonly Condition<Settings>[],
  setup: Setup<Settings>,
): IdleSetting | undefined {
  for (const condition of conditions) {
    if ("shortfall" in condition) {
      const message = condition.shortfall(setup);
      if (message !== null) return { name, message, isExact: false, rejects: false };
    } else if (!condition.holds(setup)) {
      const message = `${name} has no effect unless ${condition.unless}`;
      return { name, message, isExact: true, rejects: condition.rejects ?? false };
    }
  }
  return undefined;
}

const isSame = (a: unknown, b: unknown): boolean => canonicalJson(a) === canonicalJson(b);

/** Returns a setting's default before `derive`, or undefined if the setting is required. */
function tableDefault({ name: where, parameters }: AnyProtocol, name: string): unknown {
  const parameter = parameters[name];
  if (parameter.default === undefined) return undefined;
  return readParameters(where, { [name]: parameter }, {})[name];
}

/**
 * Returns whether `value` is the setting's default. Always returns true for a required setting, because the
 * user could not have omitted it.
 */
function isDefault(protocol: AnyProtocol, name: string, value: unknown): boolean {
  const fallback = tableDefault(protocol, name);
  return fallback === undefined || isSame(value, fallback);
}

/** Returns the value that a protocol's setting would have in a system if the user had omitted it. */
export function usualValue(system: SystemSpec, name: string): unknown {
  const setup = { system, settings: system.settings, nodes: system.network.placement.length };
  return derivedDefault(protocolNamed(system.protocol), name, setup, givenOf(system)?.settings);
}

function derivedDefault(
  protocol: AnyProtocol,
  name: string,
  { system, settings, nodes }: Pick<Setup<Settings>, "system" | "settings" | "nodes">,
  given: Readonly<Record<string, unknown>> | undefined,
): unknown {
  const without = { ...(given ?? settings), [name]: tableDefault(protocol, name) } as Settings;
  try {
    return (protocol.derive?.(without, { ...factsOf(system), nodes }) ?? without)[name];
  } catch (error) {
    // The other settings do not allow the default, so the user had to give this value.
    if (error instanceof DomainError) return (given ?? settings)[name];
    throw error;
  }
}

/**
 * Reports a product's setting as having no effect. Such a setting maps to one or more protocol settings, and
 * it is reported only if none of them has an effect.
 */
function idleChange(
  protocol: AnyProtocol,
  setup: Setup<Settings>,
  { name, changes, reason }: ProductChange,
): IdleSetting[] {
  if (reason !== undefined) return [{ name, message: `${name} ${reason}`, isExact: true, rejects: false }];
  const conditions = conditionsOf(protocol);
  const label = `${name} (simulated as ${changes.join(" and ")})`;
  const failures = changes.map((changed) => firstFailure(label, conditions[changed] ?? [], setup));
  const [first] = failures;
  // The real product accepts such a setting, so it is never an error.
  const isIdle = first !== undefined && failures.every((failure) => failure?.isExact);
  return isIdle ? [{ ...first, name, rejects: false }] : [];
}
