/** The points at which a derivation must hold, and the inputs of its equations at them and near them. */

import { mapValues } from "../../core/collections/records.ts";
import { meanOf } from "../../core/distributions.ts";
import { windowOf } from "../../core/spec/tcp.ts";
import { idleDelays, windowDelay } from "../../protocols/idle-delays.ts";
import { idleLoads } from "../../protocols/idle-loads.ts";
import { SETUP_SYMBOLS } from "../../protocols/setup-symbols.ts";
import { inputName } from "../algebra/symbols.ts";
import type { Values } from "../algebra/terms.ts";
import { BANDWIDTHS, softwareDelays } from "../trace/costs.ts";
import { inputsAt } from "../trace/inputs.ts";
import { numberSettings } from "../trace/screening.ts";
import type { Point, Subject } from "../trace/subject.ts";
import { packetInputs } from "./packets.ts";

/** A point of the sweep, and the inputs of the derivation there. */
export interface Covered {
  readonly subject: Subject;
  readonly point: Point;
}

/** A point of the sweep with the inputs of the equations, in which bandwidths are in bytes per second. */
export interface Situation extends Covered {
  readonly inputs: Values;
}

/** Returns the inputs that follow from a point's shape and costs. */
export const costInputs = (subject: Subject, point: Point, rate: number): Values =>
  mapValues(inputsAt(subject, point, rate), (value, name) => (BANDWIDTHS.includes(name) ? value / 8 : value));

export const isClosed = ({ subject }: Covered): boolean => subject.workload.arrivals.process === "closed";

/** Returns a point at which probes have constant costs, equal delays, and no packets, as the counts assume. */
export function countedSituation(subject: Subject, point: Point, rate: number): Situation {
  const inputs = {
    ...Object.fromEntries(numberSettings(subject).map(([name, value]) => [inputName(name), value])),
    ...costInputs(subject, point, rate),
    ...packetInputs({}),
    requestDelay: 0,
    readDelay: 0,
  };
  return { subject, point, inputs };
}

/**
 * Returns a point at which probes run the user's own system.
 *
 * @param needsDelays whether to find the network's delays, which takes a probe
 */
export function situationOf({ subject, point }: Covered, needsDelays: boolean): Situation {
  const { system, workload } = subject;
  const { arrivals } = workload;
  const delays = needsDelays ? idleDelays(system, workload) : undefined;
  const window = windowDelay(system, workload);
  const idle = idleLoads(system, workload);
  const inputs = {
    ...countedSituation(subject, point, "rate" in arrivals ? arrivals.rate : 0).inputs,
    ...softwareDelays(system),
    ...packetInputs(system.network),
    setupPackets: SETUP_SYMBOLS.packetFactor.valueAt(system, workload),
    ...(window !== undefined && { setupWindow: window, tcpWindow: windowOf(system.network) }),
    ...(idle && { setupIdleCpu: idle.cpu, setupIdleLink: idle.link }),
    ...(delays && { setupPath: delays.path, setupClient: delays.client, setupSpread: delays.spread }),
    ...(arrivals.process === "closed" && { userCount: arrivals.clients, thinkTime: meanOf(arrivals.think) }),
  };
  return { subject, point: { ...point, real: { system, workload } }, inputs };
}

/** Returns a situation whose costs are multiplied by factors. The network's delays grow with the cost `delay`. */
export function withCosts({ subject, point, inputs }: Situation, factors: Values): Situation {
  const costs = mapValues(point.costs, (value, name) => value * (factors[name] ?? 1));
  const moved = { ...point, costs };
  const delays = ["setupPath", "setupClient", "setupSpread", "setupWindow"].map((name) => [
    name,
    inputs[name] * (factors["delay"] ?? 1),
  ]);
  return {
    subject,
    point: moved,
    inputs: { ...inputs, ...costInputs(subject, moved, inputs["rate"]), ...Object.fromEntries(delays) },
  };
}

export const withInputs = (situation: Situation, inputs: Values): Situation => ({
  ...situation,
  inputs: { ...situation.inputs, ...inputs },
});
