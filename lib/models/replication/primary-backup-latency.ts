/**
 * Latency of primary-backup replication under open-loop load, with clients at any node.
 *
 * See Budhiraja, Marzullo, Schneider, and Toueg, "The Primary-Backup Approach", 1993, §8.2. As in PostgreSQL
 * and MySQL, the primary ships a record only after the record is durable. The primary's disk write and the
 * backups' disk writes therefore happen in sequence. With asynchronous replication, the primary replies after
 * its own write. Backups forward their clients' writes to the primary and relay the replies.
 */

import type { SystemSpec } from "../../core/spec/system.ts";
import type { StructuredInput } from "../../formula/model.ts";
import { EXECUTION, executing, readExecution } from "../flow/commit-costs.ts";
import { leaderInput, leaderOf, MAY_BE_ALONE } from "../flow/flow-inputs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import {
  type Action,
  ANSWER,
  allBut,
  type Carried,
  type Flow,
  forwardTo,
  HEADER,
  OPERATION,
  sendAll,
} from "../flow/message-flow.ts";
import { readNumbers } from "../queueing/queue-symbols.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { READS, readRegisterInputs, withReads } from "./register-inputs.ts";

const INDEX = { dimension: "one", integer: true, min: 0, meaning: "index of a backup" } as const;

const VOTERS = {
  kind: "structured",
  type: "nodes",
  tex: "\\mathcal{V}",
  meaning: "indices of the backups whose acknowledgments count; an empty list means all",
  unit: "1",
  default: [],
  read: (where, given) =>
    Array.isArray(given) && given.length === 0 ? [] : readNumbers(where, given, INDEX),
} as const satisfies StructuredInput<readonly number[], readonly number[]>;

/** Returns the backups whose acknowledgments count while all are connected, or none if all count. */
function votersOf(system: SystemSpec): number[] {
  const { backups = "*", candidates, ackFrom, acks } = system.settings;
  const all = allBut(leaderOf(system), system.network.placement.length);
  const named = String(backups)
    .split(",")
    .flatMap((number) => all[Number(number) - 1] ?? []);
  const count = Number(ackFrom === "first" ? acks : (candidates ?? 0));
  return [...new Set([...named, ...all])].slice(0, count);
}

/** Returns the flow of a write that a client sends to node `entry`. */
function writeAt(
  entry: number,
  nodes: number,
  primary: number,
  acks: number,
  voters: readonly number[],
  execute: readonly Action[],
  isDurable: boolean,
  logged: Carried,
): Flow {
  const answer: Action =
    entry === primary ? { answer: true } : { send: HEADER, to: entry, does: [{ answer: true }] };
  const ack = (from: number): Action => ({
    send: HEADER,
    to: primary,
    does: voters.length === 0 || voters.includes(from) ? [{ vote: "copies" }] : [],
  });
  const copies = sendAll(allBut(primary, nodes), logged, (backup) => [
    ...(acks > 0 && !isDurable ? [ack(backup)] : []),
    { persist: logged },
    ...(acks > 0 && isDurable ? [ack(backup)] : []),
    ...execute,
  ]);
  const take: readonly Action[] = [{ persist: logged }, ...copies, ...(acks > 0 ? [] : [...execute, answer])];
  return {
    at: entry,
    does: entry === primary ? take : [{ send: OPERATION, to: primary, does: take }],
    quorums:
      acks > 0
        ? [
            {
              name: "copies",
              at: primary,
              needed: acks,
              inOrder: true,
              votersExecute: true,
              does: [...execute, answer],
            },
          ]
        : [],
  };
}

/**
 * Predicts the commit latency, client latency, and latency breakdown of primary-backup replication.
 *
 * @example
 * models.primaryBackupLatency({ oneWay: [[0, "10 ms", "20 ms"], ["10 ms", 0, "20 ms"], ["20 ms", "20 ms", 0]], acks: 2, clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.04
 */
export const primaryBackupLatency = defineFlowModel({
  id: "primaryBackupLatency",
  title: "Latency of primary-backup replication",
  cites: ["Budhiraja, Marzullo, Schneider, Toueg 1993, §8.2"],
  assumes: ["there is one primary, and a read never waits for a write"],
  covers: [...ANY_OPERATIONS, "requests timed by replies", "cost of execution"],
  ignores: ["cores"],
  own: {
    primary: leaderInput("index of the primary node"),
    acks: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "number of backups that must store a write before the reply; 0 means asynchronous replication",
    },
    voters: VOTERS,
    backupSync: {
      kind: "choice",
      choices: ["true", "false"],
      default: "true",
      tex: "\\mathit{sync}",
      meaning: "whether a backup acknowledges a write only after its disk has stored it",
    },
    logHeaderBytes: {
      tex: "h_l",
      dimension: "size",
      min: 0,
      default: 0,
      meaning: "size that the log adds to each write",
    },
    reads: READS,
    readsFrom: {
      kind: "choice",
      choices: ["primary", "nearest"],
      default: "primary",
      tex: "r",
      meaning: "whether the primary serves reads, or the node that the client contacts",
    },
    ...EXECUTION,
    ...MAY_BE_ALONE,
  },
  flows: (nodes, { primary, acks, voters, backupSync, logHeaderBytes, reads, readsFrom, ...costs }) =>
    Array.from({ length: nodes }, (_, entry) => {
      const logged = { ...OPERATION, bytes: logHeaderBytes };
      const write = writeAt(
        entry,
        nodes,
        primary,
        acks,
        voters,
        executing(costs),
        backupSync === "true",
        logged,
      );
      const server = readsFrom === "primary" ? primary : entry;
      const serve = [...executing(costs), ...forwardTo(server, entry, OPERATION, ANSWER)];
      return withReads(reads, write, forwardTo(entry, server, HEADER, serve));
    }).flat(),
  requires: ["primary < size(oneWay)", "acks < size(oneWay)"],
  view: "primary",
  reads: "primary-backup",
  fromSystem: (system, workload) => ({
    primary: leaderOf(system),
    ...readRegisterInputs("primaryBackupLatency", "primary-backup", system, workload),
    reads: workload.reads,
    readsFrom: system.settings.reads === "nearest" ? ("nearest" as const) : ("primary" as const),
    acks: system.settings.mode === "asynchronous" ? 0 : Number(system.settings.acks),
    voters: votersOf(system),
    backupSync: system.settings.backupSync === false ? ("false" as const) : ("true" as const),
    logHeaderBytes: Number(system.settings.logHeaderBytes ?? 0),
    ...readExecution(system),
  }),
});
