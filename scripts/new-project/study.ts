/** Compares my store with Raft as the write rate grows, and compares each with its analytical model. */
import { disk, KiB, Mbps, models, ms, network, raft, study, workload } from "protolab";
import { myModel } from "./my-model.ts";
import { myStore } from "./my-store.ts";

const rtts = [ms(4), ms(12), ms(20), ms(30)]; // Round-trip times from the leader to the other nodes.
const bandwidth = Mbps(100);
const fsync = ms(1);
const payload = KiB(10);
const copies = 2;

const machines = { network: network.star({ rtts, egress: bandwidth }), disk: disk.fsync(fsync) };
const inputs = { nodes: rtts.length + 1, rtt: rtts[copies - 2], copies, payload, bandwidth, fsync };

export const writes = study({
  title: "My store against Raft",
  system: ({ protocol }) => (protocol === "Raft" ? raft(machines) : myStore({ ...machines, copies })),
  workload: ({ rate }) => workload.poisson(rate, { payload }),
})
  .sweep({ protocol: ["My store", "Raft"], rate: [50, 100, 150, 200, 250] })
  .compareWith(myModel, {
    where: { protocol: "My store" },
    inputs: ({ rate }) => ({ ...inputs, rate }),
    tolerance: 0.05,
  })
  .compareWith(models.leaderCommitLatency, { where: { protocol: "Raft" }, tolerance: 0.05 });

export const run = { seed: 7, precision: 0.025 };
