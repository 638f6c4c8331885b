/** Reads the inputs of a derived model from a system. */

import { Memo } from "../../core/collections/memo.ts";
import { meanOf } from "../../core/distributions.ts";
import { checkNames, DomainError, show } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { changedSettings } from "../../protocols/idle-settings.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { upgradeScope } from "../../upgrade/derived-model.ts";
import { inputName, PATH_INPUTS } from "../algebra/symbols.ts";
import { predict } from "../causal/sampling.ts";
import { packetInputs } from "../terms/packets.ts";
import { BANDWIDTHS, machineCosts, softwareDelays } from "../trace/costs.ts";
import { UNLIMITED } from "../trace/inputs.ts";
import { hasClientsEverywhere } from "../trace/layout.ts";

/** The systems for which a model was derived. */
export interface DerivedScope<Name extends string = string> {
  readonly protocol: string;
  /** The inputs to read. */
  readonly inputs: readonly Name[];
  /** Settings that the formula assumes but does not contain, by their names in `simulate`. */
  readonly fixed?: Readonly<Record<string, string | number | boolean>>;
}

/** Returns the settings of the machines and the workload that change a formula's structure. */
export function sharedSettings(system: SystemSpec, workload: WorkloadSpec): Record<string, string | number> {
  const sites = workload.clients.map(({ at }) => (/^(leader|node \d+)$/.test(at) ? at : "remote"));
  return {
    cores: system.cpu.cores,
    clients: hasClientsEverywhere(system, workload) ? "every node" : [...new Set(sites)].join(),
    keys: workload.keys,
    cpuPerByte: system.cpu.perByte,
    groupCommit: String(system.disk?.groupCommit ?? true),
  };
}

/** Lists the settings that differ from their defaults and may change a formula's structure. Times do not. */
export function structuralSettings(system: SystemSpec): string[] {
  const { parameters } = protocolNamed(system.protocol);
  return changedSettings(system).filter((name) => {
    const parameter = parameters[name];
    return (
      !["initialLeader", "headerBytes"].includes(name) &&
      !("dimension" in parameter && parameter.dimension === "time")
    );
  });
}

export const isInput = (setting: string, inputs: readonly string[]): boolean =>
  inputs.includes(inputName(setting));

const knownPaths = new WeakMap<object, Memo<Record<string, number>>>();

function pathInputs(where: string, system: SystemSpec, workload: WorkloadSpec): Record<string, number> {
  const protocol = protocolNamed(system.protocol);
  const memo = knownPaths.get(protocol) ?? new Memo(256);
  knownPaths.set(protocol, memo);
  return memo.get(JSON.stringify([system, workload]), () => {
    const prediction = predict(system, workload);
    if (prediction.commit.mean === Infinity)
      throw new DomainError(`${where} does not apply, because recovery from the faults needs a timeout`);
    return Object.fromEntries(
      PATH_INPUTS.map(({ input, metric, statistic }) => [input, prediction[metric][statistic]]),
    );
  });
}

/**
 * Reads a derived model's inputs from a system, for the model's `fromSystem`. The inputs can be `nodes`, `rate`,
 * `readShare`, `payload`, `header`, `delay` (one way), the machine costs under their names in `simulate`, and the
 * protocol's numeric settings. `packetPayload`, `packetHeaders`, `packetAck`, and `sharesPackets` describe the
 * framing. A random cost is replaced by its mean. `commitPath`, `clientPath`, and their
 * quantiles, such as `clientPathP99`, evaluate the protocol's formula for any geography on the system's own links
 * and disks.
 *
 * @throws DomainError if the system is not one for which the model was derived
 * @example
 * derivedInputs(raft({ network: network.lan({ nodes: 5, rtt: ms(2) }) }), workload.poisson(100), { protocol: "raft", inputs: ["nodes", "delay"] }); // => { nodes: 5, delay: 0.001 }
 */
export function derivedInputs<const Name extends string>(
  system: SystemSpec,
  workload: WorkloadSpec,
  scope: DerivedScope<Name>,
): Record<Name, number> {
  const { protocol, inputs, fixed } = upgradeScope(scope, Object.keys(system.settings));
  const where = `the model derived for ${protocol}`;
  if (system.protocol !== protocol) throw new DomainError(`${where} does not apply to ${system.protocol}`);
  const shared = sharedSettings(system, workload);
  for (const [name, value] of Object.entries(fixed)) {
    const actual = shared[name] ?? system.settings[name];
    if (actual !== value)
      throw new DomainError(
        `${where} assumes ${name}=${value}, got ${show(actual)}; derive it again with that setting`,
      );
  }
  const other = structuralSettings(system).find(
    (name) => !Object.hasOwn(fixed, name) && !isInput(name, inputs),
  );
  if (other !== undefined)
    throw new DomainError(
      `${where} assumes the default of ${other}, got ${show(system.settings[other])}; derive it again with that setting`,
    );
  if (!("rate" in workload.arrivals))
    throw new DomainError(`${where} needs a request rate, got closed-loop clients`);
  const costs = Object.entries(machineCosts(system)).map(([name, value]) => [
    name,
    BANDWIDTHS.includes(name) ? (value > 0 ? 8 / value : UNLIMITED) : value,
  ]);
  const values: Readonly<Record<string, number>> = {
    ...Object.fromEntries(costs),
    ...(PATH_INPUTS.some(({ input }) => inputs.includes(input)) && pathInputs(where, system, workload)),
    ...packetInputs(system.network),
    nodes: system.network.placement.length,
    rate: workload.arrivals.rate,
    readShare: workload.reads,
    payload: meanOf(workload.payload),
    ...softwareDelays(system),
  };
  const settings = new Map(Object.keys(system.settings).map((name) => [inputName(name), name]));
  if (settings.has("headerBytes")) settings.set("header", "headerBytes");
  checkNames(where, "input", inputs, [...Object.keys(values), ...settings.keys()]);
  const read = inputs.map((name, i) => [
    scope.inputs[i],
    values[name] ?? Number(system.settings[settings.get(name) as string]),
  ]);
  return Object.fromEntries(read) as Record<Name, number>;
}
