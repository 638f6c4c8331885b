/** Reads a system that is a single queue. */

import { distributionFrom } from "../../core/distributions.ts";
import { serviceOf } from "../../core/spec/service-distribution.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { requireSystem, requireThat } from "../readers/settings.ts";

/** The settings of a station with one unbounded first-come, first-served queue. */
const PLAIN_QUEUE = { discipline: "fcfs", places: 0, readTime: 0, onward: 0 };

export type Station = Readonly<Record<"serviceTime" | "serviceScv" | "servers", number>>;

/** Returns the queue at the CPU of a node that replies to each request at once. */
export function cpuStation({ cpu }: SystemSpec): Station {
  const [receive, reply] = [cpu.request ?? cpu.receive, cpu.reply ?? cpu.send].map(distributionFrom);
  const serviceTime = receive.mean + reply.mean;
  return {
    serviceTime,
    serviceScv: (receive.variance + reply.variance) / serviceTime ** 2,
    servers: cpu.cores,
  };
}

/** Returns the queue of a `station`. If its `serviceTime` is 0, that is the queue at its CPU. */
export function readStation(where: string, system: SystemSpec): Station {
  requireSystem(where, system, ["station"], PLAIN_QUEUE);
  const { settings, network, cpu } = system;
  const usesCpu = settings.serviceTime === 0;
  const cpuTime = cpu.perByte + (usesCpu ? 0 : cpuStation(system).serviceTime);
  requireThat(where, network.placement.length === 1, `nodes must be 1, got ${network.placement.length}`);
  requireThat(where, cpuTime === 0, `cpuTime must be 0, got ${cpuTime}`);
  if (usesCpu) return cpuStation(system);
  const { mean, scv } = serviceOf(settings);
  return { serviceTime: mean, serviceScv: scv, servers: Number(settings.servers) };
}
