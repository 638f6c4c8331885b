/** An analytical model of `my-store.ts`. Its values, unit check, and LaTeX all come from the equations. */
import { defineModel } from "protolab";

export const myModel = defineModel({
  id: "myModel",
  title: "My model",
  cites: [],
  assumes: ["writes wait only for the leader's link, an M/D/1 queue", "all copies share the link equally"],
  represents: ["shared links"],
  inputs: {
    rate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "write rate" },
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, meaning: "nodes" },
    headers: { tex: "h", dimension: "one", min: 0, default: 0.076, meaning: "header bytes per payload byte" },
    payload: { tex: "s", dimension: "size", min: 0, meaning: "size of a write" },
    bandwidth: { tex: "b", dimension: "bandwidth", above: 0, meaning: "bandwidth of the leader's link" },
    rtt: { tex: "R", dimension: "time", min: 0, meaning: "round trip to the node with the last copy" },
    fsync: { tex: "D", dimension: "time", min: 0, meaning: "disk write time" },
  },
  between: {
    send: { tex: "S", dimension: "time", meaning: "time to send one message" },
    load: { tex: "\\rho", dimension: "one", meaning: "utilization of the leader's link" },
    wait: { tex: "W", dimension: "time", meaning: "mean wait for the link" },
  },
  // A study compares each output with the simulated metric of the same name.
  outputs: { commitLatency: { tex: "T", dimension: "time", meaning: "mean write latency" } },
  equations: [
    "send = (1 + headers) * payload * bitsPerByte / bandwidth",
    "load = rate * (nodes - 1) * send",
    "wait = load * (nodes - 1) * send / (2 * (1 - load))",
    "commitLatency = wait + nodes * send + rtt + fsync",
  ],
  stable: ["load < 1"],
});
