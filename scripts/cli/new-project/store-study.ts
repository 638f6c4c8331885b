/** Measures write latency when two, three, or four nodes must store each write. */
import { disk, models, ms, network, study, workload } from "protolab";
import { myStore } from "./my-store.ts";

const rtts = [ms(10), ms(40), ms(90)]; // Round-trip times from node 0 to the other nodes.

export const copies = study({
  title: "Write latency by number of copies",
  system: (point) =>
    myStore({ network: network.star({ rtts }), disk: disk.fsync(ms(1)), copies: point.copies }),
  workload: workload.poisson(50),
})
  .sweep({ copies: [2, 3, 4] })
  .compareWith(models.rttPlusFsync, {
    tolerance: 0.05,
    inputs: (point) => ({ roundTrip: rtts[point.copies - 2], fsync: ms(1) }),
  });

export const run = { seed: 7 };
