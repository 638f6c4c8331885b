/** Per-node CPUs and disks, for clusters in which some machines differ from the default. */
import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import type { RandomStream, RandomStreams } from "../../core/random/random.ts";
import type { CpuSpec, DiskSpec, SystemSpec } from "../../core/spec/system.ts";
import { Disk } from "./disk.ts";

/** The CPU costs of one node. */
export class NodeCpu {
  private readonly times: Readonly<Record<"receive" | "send" | "request" | "reply", Distribution>>;
  readonly perByte: number;
  private readonly random: RandomStream;

  constructor({ receive, send, request = receive, reply = send, perByte }: CpuSpec, random: RandomStream) {
    this.times = {
      receive: distributionFrom(receive),
      send: distributionFrom(send),
      request: distributionFrom(request),
      reply: distributionFrom(reply),
    };
    this.perByte = perByte;
    this.random = random;
  }

  /** Draws the CPU seconds needed to receive or send a message, a client request, or a reply. */
  cost(on: keyof NodeCpu["times"], bytes: number): number {
    return this.times[on].sample(this.random) + this.perByte * bytes;
  }
}

/** Returns each node's CPU override, if it has one. Returns null if no node does. */
export function nodeCpus(
  { machines = [] }: SystemSpec,
  random: RandomStream,
): readonly (NodeCpu | undefined)[] | null {
  const cpus: (NodeCpu | undefined)[] = [];
  for (const { nodes, cpu } of machines)
    if (cpu !== undefined) for (const node of nodes) cpus[node] = new NodeCpu(cpu, random);
  return cpus.length === 0 ? null : cpus;
}

/** Returns each node's CPU time to execute a command, if it has one. Returns null if no node does. */
export function executionTimes({
  machines = [],
  cpu,
  network,
}: SystemSpec): readonly (Distribution | undefined)[] | null {
  const specs = network.placement.map(() => cpu.execute);
  for (const { nodes, cpu: own } of machines)
    if (own !== undefined) for (const node of nodes) specs[node] = own.execute;
  return specs.some(Boolean) ? specs.map((spec) => spec && distributionFrom(spec)) : null;
}

/** The lock on a node's state machine under `serialExecution`. A blocking handler keeps its core while it waits. */
class ExecutionLock {
  /** When the lock is next free, and for how many seconds it will have been held by then. */
  free = 0;
  busy = 0;

  /** Returns the time at which a handler gets the lock. */
  acquire(now: number): number {
    this.free = Math.max(this.free, now);
    return this.free;
  }

  release(now: number): void {
    this.busy += now - this.free;
    this.free = now;
  }
}

export const executionLocks = ({ cpu, network }: SystemSpec): readonly ExecutionLock[] | null =>
  cpu.serialExecution ? network.placement.map(() => new ExecutionLock()) : null;

/** Returns each node's number of cores. */
export function nodeCores({ machines = [], cpu, network }: SystemSpec): readonly number[] {
  const cores = network.placement.map(() => cpu.cores);
  for (const { nodes, cpu: own } of machines)
    if (own !== undefined) for (const node of nodes) cores[node] = own.cores;
  return cores;
}

/** The parts of a system that determine each node's disk. */
export type DiskLayout = Pick<SystemSpec, "network" | "disk" | "machines">;

/** Returns each node's disk spec: its override, or else the system's default. */
export function diskSpecs({ machines = [], disk, network }: DiskLayout): readonly (DiskSpec | null)[] {
  const disks: (DiskSpec | null)[] = network.placement.map(() => disk);
  for (const { nodes, disk: own } of machines)
    if (own !== undefined) for (const node of nodes) disks[node] = own;
  return disks;
}

export function nodeDisks(system: SystemSpec, streams: RandomStreams): readonly (Disk | null)[] {
  return diskSpecs(system).map((spec, node) =>
    spec === null ? null : new Disk(spec, streams.stream(`disk ${node}`)),
  );
}
