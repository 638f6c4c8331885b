/**
 * Weighted round robin: servers take turns in proportion to their speed.
 *
 * Uses stride scheduling (Waldspurger and Weihl, MIT/LCS/TM-528, 1995). Each server has a pass value that
 * grows by 1/speed whenever it is picked, and the lowest pass goes next. Shares are exact to within one
 * request. Turns are interleaved evenly, so a fast server does not receive its whole weight in one burst.
 */
import { IndexHeap } from "./index-heap.ts";
import type { PolicyKind } from "./policy.ts";

export const weightedRoundRobin: PolicyKind = {
  name: "weighted-round-robin",
  source: "Waldspurger, Weihl, Stride scheduling, MIT/LCS/TM-528, 1995",
  reads: "nothing",
  settings: [],
  create(view) {
    const pass = new Float64Array(view.servers);
    const heap = new IndexHeap(pass);
    // Give each server a random initial pass value, within one stride. Otherwise, servers of equal speed
    // would always be picked in index order.
    for (let server = 0; server < view.servers; server++)
      pass[server] = view.random.uniform() / view.speed(server);
    heap.rebuild(view.members);
    return {
      choose() {
        const server = heap.least;
        heap.raiseLeast(1 / view.speed(server));
        return server;
      },
      membersChanged() {
        // A server that returns to the rotation starts from the lowest pass value of the other servers. It
        // does not catch up on the turns that it missed.
        const from = heap.size > 0 ? pass[heap.least] : 0;
        for (const server of view.members)
          if (pass[server] < from) pass[server] = from + view.random.uniform() / view.speed(server);
        heap.rebuild(view.members);
      },
    };
  },
};
