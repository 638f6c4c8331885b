/** Latency of two-phase commit under load, with a Raft log at each participant. */

import { majority } from "../../core/spec/system.ts";
import { countInput, readFlowInputs } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import {
  type Action,
  type Carried,
  type Flow,
  HEADER,
  OPERATION,
  type Quorum,
  sendAll,
} from "../flow/message-flow.ts";
import { numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import { firstNodes } from "../readers/traffic.ts";
import { send, sendToAll } from "./atomic-commit-latency.ts";
import { twoPhaseCommitLatency } from "./two-phase-commit-latency.ts";

/** Returns the flow of a transaction that begins at node `origin` and is coordinated by node `at`. */
function flowAt(origin: number, at: number, leaders: readonly number[], replicas: number): Flow {
  const prepares: Quorum[] = [];
  const decisions: Quorum[] = [];
  const log = (quorums: Quorum[], leader: number, entry: Carried, does: readonly Action[]): Action[] => {
    if (replicas === 1) return [{ persist: entry }, ...does];
    const name = `entry ${prepares.length + decisions.length}`;
    // An entry is built after the entries that it triggers, but its quorum must come first.
    quorums.unshift({ name, at: leader, needed: majority(replicas), does });
    const followers = firstNodes(replicas - 1).map((i) => leader + 1 + i);
    const ack: Action[] = [{ persist: entry }, ...send(followers[0], leader, HEADER, [{ vote: name }])];
    return [...sendAll(followers, entry, () => ack), { persist: entry }, { vote: name }];
  };
  const vote: Action = { vote: "votes" };
  const reply = (node: number): Action[] => (node === origin ? [{ answer: true }] : []);
  const ask = (some: readonly number[]): Action[] =>
    sendToAll(at, some, OPERATION, (one) => log(prepares, one, OPERATION, send(one, at, HEADER, [vote])));
  // A participant prepares before it contacts a dedicated coordinator.
  const does =
    origin === at
      ? ask(leaders)
      : log(
          prepares,
          origin,
          OPERATION,
          send(origin, at, OPERATION, [vote, ...ask(leaders.filter((one) => one !== origin))]),
        );
  const announce = sendToAll(at, leaders, HEADER, (one) => [
    ...(one === at ? [] : reply(one)),
    ...log(decisions, one, HEADER, send(one, at, HEADER, [])),
  ]);
  const votes = {
    name: "votes",
    at,
    needed: leaders.length,
    does: [{ persist: HEADER }, ...reply(at), ...announce],
  };
  return { at: origin, does, quorums: [...prepares, votes, ...decisions] };
}

/**
 * Predicts the latency of two-phase commit, including transmission and queueing.
 *
 * @example
 * models.twoPhaseCommitFlow({ oneWay: [[0, "5 ms", "5 ms"], ["5 ms", 0, "5 ms"], ["5 ms", "5 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.01
 */
export const twoPhaseCommitFlow = defineFlowModel({
  id: "twoPhaseCommitFlow",
  title: "Latency of two-phase commit (2PC) under load",
  cites: ["Gray, Lamport 2006, §3"],
  assumes: [
    "all nodes but the last form replica groups, and every participant votes yes",
    "a transaction involves a random run of consecutive groups; with one key, it always involves the first group",
  ],
  covers: [],
  // The records of one transaction reach a disk close together, so they wait longer than Poisson arrivals do.
  ignores: ["one fsync per record"],
  own: {
    replicas: {
      tex: "r",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of nodes per group",
    },
    coordinator: { ...twoPhaseCommitLatency.inputs.coordinator, default: "site" },
    participants: { ...twoPhaseCommitLatency.inputs.participants, min: 2, default: 2 },
    keys: countInput("K", 1, "number of keys; several keys are taken to be spread evenly over the groups"),
  },
  flows(nodes, { replicas, participants, coordinator, keys }) {
    const groups = Math.floor((nodes - 1) / replicas);
    const fixed = keys === 1 ? [0] : [];
    const others = groups - fixed.length;
    const runs = participants >= groups ? 1 : others;
    requireThat("twoPhaseCommitFlow", runs < 16, "there must be at most 16 groups unless all participate");
    return firstNodes(runs).flatMap((run) => {
      const drawn = firstNodes(participants - fixed.length).map((i) => fixed.length + ((run + i) % others));
      const leaders = [...fixed, ...drawn].map((group) => group * replicas);
      const origins = coordinator === "site" ? firstNodes(nodes) : runs === 1 ? leaders : [0];
      return origins.map((at) => ({
        ...flowAt(at, coordinator === "site" ? at : nodes - 1, leaders, replicas),
        share: 1 / runs,
      }));
    });
  },
  requires: ["participants * replicas < size(oneWay)", "size(oneWay) <= 50"],
  view: "0",
  reads: "two-phase-commit",
  fromSystem(system, workload) {
    const where = "twoPhaseCommitFlow";
    requireSystem(where, system, ["two-phase-commit"]);
    const own = numbersOf(system, "replicas", "participants");
    requireThat(
      where,
      own.participants > 1,
      "participants must be >= 2, because one participant needs no vote",
    );
    const groups = (system.network.placement.length - 1) / own.replicas;
    const coordinator = system.settings.coordinator as "one" | "site";
    const { keys } = workload;
    requireThat(
      where,
      own.participants === groups || keys === 1 || (coordinator === "site" && keys >= groups),
      "keys must be 1 unless all groups participate, or coordinator=site and every group has a key",
    );
    return {
      ...readFlowInputs(where, "two-phase-commit", "any", system, workload),
      ...own,
      coordinator,
      keys,
    };
  },
});
