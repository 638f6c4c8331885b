/** The costs that a derived formula is written in, and how to read their values from a system. */
import { meanOf } from "../../core/distributions.ts";
import { executionTime } from "../../core/spec/setting-values.ts";
import type { SystemSpec } from "../../core/spec/system.ts";

/** A quantity that contributes time to an operation. */
export interface Cost {
  /** Name of the model input. */
  readonly name: string;
  /** True if the cost is in seconds per byte. Otherwise, it is in seconds. */
  readonly perByte: boolean;
  /** The protocol setting that holds the cost. Absent for a cost of the machines. */
  readonly setting?: string;
}

/** Values of costs by name, in seconds or seconds per byte. A bandwidth is stored as its inverse. */
export type CostValues = Readonly<Record<string, number>>;

/** The costs that users state as a bandwidth. */
export const BANDWIDTHS: readonly string[] = ["bandwidth", "diskBandwidth"];

/** A delay that the protocol's code fixes. It is the only cost that a probe cannot change. */
export const FIXED_DELAY = "fixedDelay";

const secondsPerByte = (bandwidth: number | null | undefined): number => (bandwidth ? 8 / bandwidth : 0);

/** Returns the mean one-way delay between two different nodes, including software delay. */
function meanDelay({ network: { oneWay, placement }, cpu }: SystemSpec): number {
  const counts = oneWay.map((_, site) => placement.filter((at) => at === site).length);
  let sum = 0;
  let pairs = 0;
  for (const [from, row] of oneWay.entries())
    for (const [to, link] of row.entries()) {
      const count = counts[from] * (counts[to] - (from === to ? 1 : 0));
      sum += count * meanOf(link);
      pairs += count;
    }
  const propagation = pairs > 0 ? sum / pairs : meanOf(oneWay[0][0]);
  return propagation + (cpu.delay === undefined ? 0 : meanOf(cpu.delay));
}

/** Returns the mean of every machine cost. A cost that the system does not have is 0. */
export function machineCosts(system: SystemSpec): CostValues {
  const { network, cpu, disk } = system;
  return {
    delay: meanDelay(system),
    fsync: disk === null ? 0 : meanOf(disk.fsync),
    bandwidth: secondsPerByte(network.egress ?? network.ingress),
    diskBandwidth: secondsPerByte(disk?.bandwidth),
    cpuPerByte: cpu.perByte,
    cpuSend: meanOf(cpu.send),
    cpuReceive: meanOf(cpu.receive),
    cpuRequest: meanOf(cpu.request ?? cpu.receive),
    cpuReply: meanOf(cpu.reply ?? cpu.send),
    cpuExecute: executionTime(system),
  };
}

/** Lists the machine costs of a formula. Uncommon costs are included only if the system has them. */
export function machineCostsOf(system: SystemSpec, persists: boolean): Cost[] {
  const values = machineCosts(system);
  const isIncluded: Readonly<Record<string, boolean>> = {
    fsync: persists,
    diskBandwidth: persists && values["diskBandwidth"] > 0,
    cpuPerByte: values["cpuPerByte"] > 0,
    cpuRequest: system.cpu.request !== undefined,
    cpuReply: system.cpu.reply !== undefined,
    cpuExecute: values["cpuExecute"] > 0,
  };
  return Object.keys(values)
    .filter((name) => isIncluded[name] ?? true)
    .map((name) => ({ name, perByte: BANDWIDTHS.includes(name) || name === "cpuPerByte" }));
}

/**
 * One time that a formula counts: a cost in seconds, or a cost per byte applied to a payload, a header, or a
 * field, as in `bandwidth:payload`.
 */
export type Atom = string;

export const atomsOf = ({ name, perByte }: Cost): Atom[] =>
  perByte ? [`${name}:payload`, `${name}:header`] : [name];

/** The units of the fixed sizes of messages and records, in bytes. */
export interface FixedSizes {
  /** The part that every message has. */
  readonly header: number;
  /** The largest size that divides what some messages carry besides, such as a digest or one dependency per node. */
  readonly field: number;
}

/** Returns an atom's value in seconds. */
export function atomValue(atom: Atom, costs: CostValues, payload: number, sizes: FixedSizes): number {
  const [name, part] = atom.split(":") as [string, ("payload" | keyof FixedSizes)?];
  return (costs[name] ?? 0) * (part === undefined ? 1 : part === "payload" ? payload : sizes[part]);
}

/** Returns the mean delays that software adds to a client's round trip. */
export function softwareDelays({ cpu }: SystemSpec): CostValues {
  const { requestDelay, readDelay = requestDelay } = cpu;
  return {
    requestDelay: requestDelay ? meanOf(requestDelay) : 0,
    readDelay: readDelay ? meanOf(readDelay) : 0,
  };
}
