/** Downtime after a primary crashes, until a backup detects the failure, is promoted, and serves clients. */
import { defineModel, type NumberInput } from "../../formula/model.ts";

const time = (tex: string, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: 0, meaning }) as const satisfies NumberInput;

/**
 * Predicts the downtime after a primary crash in `primary-backup`: detection, promotion, and redirection.
 *
 * @example
 * models.primaryFailover({ nodes: 3, heartbeatInterval: "100 ms", failoverTimeout: "500 ms", oneWay: "1 ms" }).unavailable.toFixed(3); // => "0.537"
 */
export const primaryFailover = defineModel({
  id: "primaryFailover",
  title: "Failover to a backup",
  cites: ["Budhiraja, Marzullo, Schneider, Toueg 1993, §8.2"],
  assumes: [
    "the primary crashes at a random time between two heartbeats, and all other nodes stay up",
    "the first backup to request promotion is at least as up to date as the others",
    "each backup adds a random delay of up to half a timeout before requesting promotion",
    "only heartbeats reset the timeout; replicated writes that arrive after the last heartbeat would delay detection",
  ],
  covers: ["heartbeats", "disk", "client timeout"],
  inputs: {
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 3,
      meaning: "number of nodes, including the primary",
    },
    heartbeatInterval: {
      tex: "\\eta",
      dimension: "time",
      above: 0,
      meaning: "time between heartbeats",
    },
    failoverTimeout: {
      tex: "T",
      dimension: "time",
      above: 0,
      meaning:
        "time without a heartbeat after which the primary's lease expires and a backup may be promoted",
    },
    patience: time(
      "P",
      "time from the last heartbeat's arrival until the failure detector suspects the primary; if 0, only the failoverTimeout input is used",
    ),
    oneWay: time("d", "one-way message delay"),
    diskWrite: time("W", "time for a voter to persist its promise"),
    nextRequest: time("A", "mean time until the next client request that can be served"),
    answer: time("L", "latency of the first request served after the failover"),
  },
  outputs: {
    detect: {
      tex: "T_D",
      dimension: "time",
      meaning: "time from the crash until the first backup requests promotion",
    },
    promote: {
      tex: "T_P",
      dimension: "time",
      meaning: "time for the backup that requests promotion to collect its votes",
    },
    redirect: {
      tex: "T_R",
      dimension: "time",
      meaning: "time from the promotion until the other nodes know the new primary and a client gets a reply",
    },
    unavailable: { tex: "F", dimension: "time", meaning: "total downtime" },
  },
  equations: [
    "detect = oneWay + max(failoverTimeout, patience) - heartbeatInterval / 2 + failoverTimeout / (2 * nodes)",
    "promote = 2 * oneWay + diskWrite",
    "redirect = oneWay + nextRequest + answer",
    "unavailable = detect + promote + redirect",
  ],
  requires: ["heartbeatInterval < failoverTimeout"],
});
