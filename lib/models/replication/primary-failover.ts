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
    "the primary crashes at any time between two heartbeats, and all others stay up",
    "the first backup to ask for promotion has everything that the others have",
    "each backup asks up to half a timeout later than it might, as drawn",
    "heartbeats alone are signs of life; copies of writes that come after the last one make it longer",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 3, meaning: "nodes, the primary among them" },
    heartbeatInterval: {
      tex: "\\eta",
      dimension: "time",
      above: 0,
      meaning: "time from a heartbeat to the next",
    },
    failoverTimeout: {
      tex: "T",
      dimension: "time",
      above: 0,
      meaning: "silence after which a backup may be promoted: the primary's lease is over",
    },
    patience: time(
      "P",
      "time after a heartbeat's arrival until the detector lets go of the primary; 0: the timeout alone decides",
    ),
    oneWay: time("d", "way of a message"),
    diskWrite: time("W", "a voter's write of its promise"),
    nextRequest: time("A", "until a client asks that is served again, on average"),
    answer: time("L", "latency of its answer"),
  },
  outputs: {
    detect: {
      tex: "T_D",
      dimension: "time",
      meaning: "from the crash until the first backup asks to be promoted",
    },
    promote: { tex: "T_P", dimension: "time", meaning: "until it has the votes" },
    redirect: {
      tex: "T_R",
      dimension: "time",
      meaning: "until the others have heard of it, and a client has its answer",
    },
    unavailable: { tex: "F", dimension: "time", meaning: "time without service" },
  },
  equations: [
    "detect = oneWay + max(failoverTimeout, patience) - heartbeatInterval / 2 + failoverTimeout / (2 * nodes)",
    "promote = 2 * oneWay + diskWrite",
    "redirect = oneWay + nextRequest + answer",
    "unavailable = detect + promote + redirect",
  ],
  requires: ["heartbeatInterval < failoverTimeout"],
});
