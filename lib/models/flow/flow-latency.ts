/**
 * Averages the latency components of a protocol's message flows over all operations. These averages are the
 * outputs of the message-flow models.
 */

import { DomainError } from "../../core/errors.ts";
import type { ClientGroup } from "../consensus/client-quantile.ts";
import type { ModelDisk } from "../consensus/group-commit.ts";
import { type Atoms, condense, mixDelays } from "../consensus/quorums/atoms.ts";
import type { ClientPlace, Delays } from "./flow-inputs.ts";
import { costsOfFlow, type FlowClass, type FlowCosts, linkShare } from "./flow-load.ts";
import { FlowWaits } from "./flow-waits.ts";
import type { Flow } from "./message-flow.ts";
import { meanPart } from "./random-time.ts";

/**
 * Mean latency components, in seconds. The commit latency is `propagation + disk + diskWait + waiting +
 * service`.
 */
export interface FlowLatency {
  readonly clientPropagation: number;
  /** Time from when the node sends the reply until the reply has left its NIC. */
  readonly replyEgress: number;
  readonly propagation: number;
  readonly disk: number;
  readonly diskWait: number;
  readonly waiting: number;
  readonly service: number;
  /** Mean latency of the first group of clients, without the delay of requests. */
  readonly firstClients: number;
  /** Distribution of the commit latency. */
  readonly law: Atoms;
  readonly clients: readonly ClientGroup[];
  /** Disk utilization of the node whose utilizations the model reports. */
  readonly diskBusy: number;
}

/** Splits the total request rate among the message flows. Returns one class of operations per flow. */
export function classesOf(
  flows: readonly Flow[],
  places: readonly ClientPlace[],
  rate: number,
): readonly FlowClass[] {
  return flows.map((flow) => {
    const here = places.filter(({ replica }) => replica === flow.at);
    const share = here.reduce((sum, place) => sum + place.share, 0);
    const remote = here.reduce((sum, place) => sum + (place.roundTrip === null ? 0 : place.share), 0);
    return { flow, rate: rate * share * (flow.share ?? 1), remoteShare: share > 0 ? remote / share : 0 };
  });
}

/**
 * Computes the latency components and the commit-latency distribution across all flows.
 *
 * @param view the observed node, whose disk utilization is reported
 */
export function flowLatency(
  delays: Delays,
  flows: readonly Flow[],
  places: readonly ClientPlace[],
  disk: ModelDisk | null,
  order: string,
  rate: number,
  costs: FlowCosts,
  view: number,
): FlowLatency {
  const classes = classesOf(flows, places, rate);
  const waits = new FlowWaits(delays, classes, disk, order, costs);
  const total = {
    clientPropagation: 0,
    replyEgress: 0,
    propagation: 0,
    disk: 0,
    diskWait: 0,
    waiting: 0,
    service: 0,
    firstClients: 0,
  };
  for (const { share, roundTrip } of places) total.clientPropagation += share * (roundTrip ?? 0);
  const clients: ClientGroup[] = [];
  let law: Atoms | null = null;
  let counted: number = 0;
  for (const [c, path] of waits.paths.entries()) {
    if (path === null || path.answer === null) continue;
    const share = classes[c].rate / rate;
    const { node, moment, egress } = path.answer;
    const { flow, remoteShare } = classes[c];
    const propagation = meanPart(moment, "propagation");
    const onDisk = meanPart(moment, "disk");
    const diskWait = meanPart(moment, "diskWait");
    counted += share;
    const own = waits.lawOf(moment);
    law = law === null ? own : mixDelays(law, own, share / counted);
    total.propagation += share * propagation;
    total.disk += share * onDisk;
    total.diskWait += share * diskWait;
    // Compute the waiting time by subtracting the other components from the total. The waiting time then
    // includes the wait for earlier operations to commit, which no other component covers.
    const waiting = moment.mean - moment.service - propagation - onDisk - diskWait;
    total.waiting += share * waiting;
    total.service += share * moment.service;
    const onLink = (remote: number): number =>
      node === flow.at ? linkShare(costsOfFlow(costs, flow), remote) : 1;
    total.replyEgress += share * onLink(remoteShare) * egress;
    // The reply may come from a node other than the one that received the request, such as the tail of a
    // chain. The reply then needs extra time to reach the client.
    for (const place of places.filter(({ replica }) => replica === flow.at)) {
      const detour = delays[node][flow.at].mean - (place.roundTrip ?? 0) / 2;
      total.clientPropagation += place.share * (flow.share ?? 1) * Math.max(0, detour);
      const delay =
        (place.roundTrip ?? 0) + Math.max(0, detour) + onLink(Number(place.roundTrip !== null)) * egress;
      clients.push({ share: place.share * (flow.share ?? 1), commit: own, delay });
      if (place === places[0]) total.firstClients += (flow.share ?? 1) * (moment.mean + delay);
    }
  }
  if (law === null) throw new DomainError("flow: at least one flow must receive client requests");
  return { ...total, law: condense(law), clients, diskBusy: waits.diskBusy(view) };
}
