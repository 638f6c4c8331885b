/** Reads the busy time and the backlog of every resource from a running engine. */
import { sum } from "../../core/math/sum.ts";
import type { NodeId } from "../../core/spec/system.ts";
import type { ResourceState } from "../capacity.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { Clients } from "./clients/clients.ts";
import { SerialUse } from "./clients/serial-use.ts";
import type { TimedEngine } from "./engine.ts";
import { FaultyNodes } from "./faults/faulty-nodes.ts";
import {
  type ArrivalParts,
  keyOf,
  type LoadProfile,
  type LoadSample,
  MACHINE_RESOURCES,
  profileOf,
  type Reading,
  SAMPLED_AT,
  SITE_LINK,
  samplesFor,
} from "./load-watch.ts";
import type { Traffic, TrafficCounts } from "./network/traffic.ts";

const [CPU, EGRESS, INGRESS, DISK_BYTES, WINDOW, DISK, STATE_MACHINE] = MACHINE_RESOURCES;

/** The load of a whole run, and of each of its batches if it has several. */
export interface Loads {
  readonly whole: LoadProfile;
  readonly batches: readonly LoadProfile[];
}

/** A node that is down from the start has no state. */
const ownResources = (
  { states }: TimedEngine,
  protocol: AnyProtocol,
  node: NodeId,
  time: number,
): readonly ResourceState[] | undefined => states[node] && protocol.resources?.(states[node], time);

/** Numbers the resources of each name. */
function indexesOf(resources: readonly ResourceState[]): number[] {
  const counts = new Map<string, number>();
  return resources.map(({ name }) => {
    const index = counts.get(name) ?? 0;
    counts.set(name, index + 1);
    return index;
  });
}

/** Adds up the readings of each resource. */
function added(readings: readonly Reading[]): Reading[] {
  const totals = new Map<string, Reading>();
  for (const one of readings) {
    const { busy = 0, extra = 0 } = totals.get(keyOf(one)) ?? {};
    totals.set(keyOf(one), { ...one, busy: busy + one.busy, extra: extra + (one.extra ?? 0) });
  }
  return [...totals.values()];
}

/**
 * Returns a function that samples the resources. With faults, it adds the work that the readings of live nodes lack: that
 * of nodes that are down, and the counts that a node kept in a state that it lost.
 */
export function resourceSampler(
  engine: TimedEngine,
  protocol: AnyProtocol,
): (time: number) => Omit<LoadSample, "open"> {
  if (!(engine instanceof FaultyNodes))
    return (time) => ({ time, readings: readingsOf(engine, protocol, time) });
  let lost: Reading[] = [];
  const { beforeCrash } = engine;
  engine.beforeCrash = (node, time) => {
    beforeCrash?.(node, time);
    // The resources of processes outlive a crash.
    const own = protocol.profile ? [] : (ownResources(engine, protocol, node, time) ?? []);
    const indexes = indexesOf(own);
    lost = added([
      ...lost,
      ...own.flatMap(({ busy, ...one }, at) => (busy ? { ...one, node, index: indexes[at], busy } : [])),
    ]);
  };
  return (time) => {
    const readings = readingsOf(engine, protocol, time);
    return {
      time,
      readings,
      withCrashed: added([...readings, ...readingsOf(engine, protocol, time, false), ...lost]),
    };
  };
}

/**
 * Starts sampling a run. Returns a function that summarizes the samples after the run.
 *
 * @param onSample called for each sample. It is told if one of several batches begins or ends there.
 */
export function watchLoad(
  engine: TimedEngine,
  protocol: AnyProtocol,
  clients: Clients | null,
  onSample: (sample: LoadSample, isBorder: boolean) => void,
): () => Loads | null {
  if (clients === null) return () => null;
  const { batches } = clients;
  const samples: LoadSample[] = [];
  const sampleAt = resourceSampler(engine, protocol);
  clients.onSample = (time) => {
    const sample = { ...sampleAt(time), open: engine.observations?.unfinished ?? {} };
    onSample(sample, batches > 1 && samples.length % 4 === 0);
    samples.push(sample);
  };
  const roleOf = (node: NodeId): string | null => protocol.role?.(node, engine.settings) ?? null;
  if (protocol.isSerial) clients.serial = new SerialUse();
  return () => {
    if (samples.length < samplesFor(batches).length) return null;
    const serial = clients.serial?.utilization(clients.measuredSeconds);
    const profile = (first: number, count: number, byArrival: ArrivalParts): LoadProfile => {
      const own = batches === 1 ? samples : SAMPLED_AT.map((part) => samples[4 * (first + part * count)]);
      const requests = (clients.measured * count) / batches;
      return { ...profileOf(own, byArrival, roleOf, requests), ...(serial && { serial }) };
    };
    return {
      whole: profile(0, batches, clients.byArrival),
      batches: Array.from({ length: batches > 1 ? batches : 0 }, (_, i) =>
        profile(i, 1, clients.byArrivalIn(i)),
      ),
    };
  };
}

/** Reads the traffic up to `time`, in a run that counts it. Bytes that are still queued at a link do not count yet. */
export function trafficUntil(engine: TimedEngine, clients: Clients | null, time: number): TrafficCounts {
  const { traffic, egressBusy, ingressBusy, siteLinks, paths } = engine.network;
  const { egress, ingress } = engine.busyUntil(time);
  const queued = siteLinks?.queuedBytes(time);
  return (traffic as Traffic).totals(time, sum(clients?.ended ?? []), (direction, at, bytes) => {
    const [done, booked] = direction === "received" ? [ingress, ingressBusy] : [egress, egressBusy];
    const use = direction === "received" ? null : paths.joint.useAt(at, time);
    const offered = (traffic as Traffic).offeredBy(at);
    const exact = use && offered > 0 ? Math.max(0, 1 - use.queued / offered) : null;
    const passed = exact ?? (at < engine.nodes && booked[at] > 0 ? done[at] / booked[at] : 1);
    return direction === "crossed" && queued?.[at] ? Math.min(passed, 1 - queued[at] / bytes) : passed;
  });
}

/**
 * Reads the resources of all live nodes as of `time`. Work reserved beyond that time counts as backlog.
 *
 * @param isUp false reads the engine's counters of the nodes that are down instead
 */
export function readingsOf(engine: TimedEngine, protocol: AnyProtocol, time: number, isUp = true): Reading[] {
  const { network, cores, coresPerNode, cpuBusy, cpuFree, workBusy, workFree, disks } = engine;
  const readings: Reading[] = [];
  const ahead = (free: number): number => Math.max(0, free - time);
  const add = (node: NodeId, name: string, busy: number, waiting: number): void => {
    if (busy > 0 || waiting > 0) readings.push({ node, name, busy, waiting });
  };
  for (let node = 0; node < engine.nodes; node++) {
    if (engine.isNodeUp(node) !== isUp) continue;
    const cpuAhead = ahead(cpuFree[node]);
    const executor = engine.executors?.[node];
    const commands = engine.commands?.[node];
    // Commands wait for the CPU, unless the state machine leaves cores free.
    const forCpu = commands?.width === coresPerNode[node] ? commands : { length: 0, seconds: 0 };
    const waiting = cores === null ? cpuAhead + forCpu.seconds : cores.waitingAt(node) + forCpu.length;
    add(node, CPU, (cpuBusy[node] - cpuAhead) / coresPerNode[node], waiting);
    if (executor !== undefined) {
      const locked = ahead(executor.free);
      add(node, STATE_MACHINE, executor.busy - locked, locked + (commands?.seconds ?? 0));
    }
    const sent = network.sentUntil(time, node, cpuFree[node], cpuBusy[node]);
    // Subtract the CPU's backlog. Messages that the CPU has not produced yet do not count as waiting for the
    // link.
    add(node, EGRESS, sent, Math.max(0, ahead(network.egressFree[node]) - cpuAhead));
    const { connections } = network;
    if (connections !== null)
      add(
        node,
        WINDOW,
        connections.windowBusy(node, time),
        Math.max(0, ahead(connections.windowFree[node]) - cpuAhead),
      );
    const incoming = ahead(network.ingressFree[node]);
    add(node, INGRESS, network.ingressBusy[node] - incoming, incoming);
    const disk = disks[node];
    if (disk !== null)
      add(node, disk.hasGroupCommit ? DISK_BYTES : DISK, disk.transferredBy(time), disk.transferLeft(time));
    const worked = workBusy[node] - ahead(workFree[node]);
    const own = ownResources(engine, protocol, node, time);
    if (own === undefined) {
      add(node, "worker", worked, 0);
      continue;
    }
    const indexes = indexesOf(own);
    // A spread would give each reading its own hidden class, which would deoptimize the event loop.
    for (const [at, resource] of own.entries())
      if (isUp || resource.busy === undefined)
        readings.push(
          Object.assign({}, resource, { node, index: indexes[at], busy: resource.busy ?? worked }),
        );
  }
  if (!isUp) return readings;
  for (const link of network.siteLinks?.links.values() ?? []) {
    const waiting = link.bookedAfter(time);
    readings.push({ node: 0, name: SITE_LINK, label: link.label, busy: link.busy - waiting, waiting });
  }
  return readings;
}
