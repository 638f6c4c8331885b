/** Compares my store with Raft as the write rate grows, and compares each with its analytical model. */
import { KiB, Mbps, models, ms, scenario, study } from "protolab";
import { myModel } from "./my-model.ts";
import { myStore } from "./my-store.ts";

const rtts = [4, 12, 20, 30]; // Round-trip times from the leader to the other nodes, in milliseconds.
const bandwidth = Mbps(100);
const fsync = ms(1);
const payload = KiB(10);
const copies = 2;

// The testbed gives both systems the same clients, CPUs, and TCP links. The other settings override it.
const setup = { testbed: "lan", rtts: rtts.map((rtt) => `${rtt} ms`).join(), bandwidth, fsync, payload };
const designs = { "My store": { system: myStore, copies }, Raft: "raft" };
const inputs = { nodes: rtts.length + 1, rtt: ms(rtts[copies - 2]), payload, bandwidth, fsync };

export const writes = study({ ...scenario(designs, setup), title: "My store against Raft" })
  .sweep({ rate: [25, 50, 100, 150, 200] })
  .compareWith(myModel, {
    where: { system: "My store" },
    inputs: ({ rate }) => ({ ...inputs, rate }),
    tolerance: 0.05,
  })
  .compareWith(models.leaderCommitLatency, { where: { system: "Raft" }, tolerance: 0.05 });

// Both systems reply from node 0, so their clients add the same round trips to the commit latency.
export const run = { seed: 7, precision: 0.025, measure: "commitLatency" };
