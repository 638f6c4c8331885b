/**
 * Averages the latency components of a protocol's message flows over all operations. These averages are the
 * outputs of the message-flow models.
 */

import { DomainError } from "../../core/errors.ts";
import type { ClientGroup } from "../consensus/client-quantile.ts";
import { decidingVote } from "../consensus/decision.ts";
import type { ModelDisk } from "../consensus/group-commit.ts";
import { type Atoms, condense, cutDelay, mixDelays } from "../consensus/quorums/atoms.ts";
import type { ClientPlace, Delays } from "./flow-inputs.ts";
import { costsOfFlow, type FlowClass, type FlowCosts, linkShare } from "./flow-load.ts";
import type { Answer } from "./flow-path.ts";
import { FlowWaits } from "./flow-waits.ts";
import type { Flow } from "./message-flow.ts";
import { afterWork, decidedAt, joinOf, meanPart, type RandomTime, sent } from "./random-time.ts";
import { meanReplyDelays, replyLinks } from "./reply-delays.ts";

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

/** Returns when the clients at one place have `needed` of the replies. */
function enoughReplies(
  delays: Delays,
  answers: readonly Answer[],
  needed: number,
  place: ClientPlace,
): RandomTime {
  const links = replyLinks(delays, place);
  const arrivals = answers.map(({ node, moment, egress }) => {
    const left = afterWork(moment, 0, links[node].mean > 0 ? egress : 0);
    return { moment: sent(left, cutDelay(links[node], "propagation"), 1, 1), weight: 1 };
  });
  const join = joinOf(arrivals);
  const last = decidingVote(join.voters, needed);
  return decidedAt(join, last, last);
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
    const here = places.filter(({ replica }) => replica === flow.at);
    if (path.answers.length > 0) {
      for (const place of here) {
        const done = enoughReplies(delays, path.answers, flow.replies ?? 1, place);
        const back = meanReplyDelays(delays, place)[flow.at];
        const delay = (place.roundTrip ?? 0) - back;
        const ofPlace = place.share * (flow.share ?? 1);
        total.clientPropagation += ofPlace * (done.mean - moment.mean - back);
        clients.push({ share: ofPlace, commit: waits.lawOf(done), delay });
        if (place === places[0]) total.firstClients += (flow.share ?? 1) * (done.mean + delay);
      }
      continue;
    }
    const onLink = (remote: number): number =>
      node === flow.at ? linkShare(costsOfFlow(costs, flow), remote) : 1;
    total.replyEgress += share * onLink(remoteShare) * egress;
    // The reply may come from a node other than the one that received the request, such as the tail of a
    // chain. The reply then needs extra time to reach the client.
    for (const place of here) {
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
