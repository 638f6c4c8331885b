/**
 * Join-Idle-Queue (JIQ). A server that becomes idle registers with one random dispatcher. A dispatcher routes
 * to a server that has registered with it, or to a random server if none has.
 *
 * Source: Lu, Xie, Kliot, Geller, Larus, and Greenberg, "Join-Idle-Queue", Performance Evaluation 68(11),
 * 2011, §2. A server stays registered with a dispatcher until that dispatcher sends the server a job. A job
 * from another dispatcher does not end the registration.
 */
import { Fifo } from "../fifo.ts";
import type { PolicyKind } from "./policy.ts";

export const idleQueue: PolicyKind = {
  name: "idle-queue",
  source: "Lu et al., Join-Idle-Queue, Performance Evaluation 68(11), 2011, §2",
  reads: "nothing",
  settings: [],
  hearsIdle: true,
  create(view) {
    const idle = new Fifo<number>();
    const listed = new Uint8Array(view.servers);
    return {
      choose() {
        while (idle.length > 0) {
          const server = idle.shift();
          if (listed[server] === 0) continue;
          listed[server] = 0;
          if (view.isMember(server)) return server;
        }
        return view.members[view.random.integer(view.members.length)];
      },
      idle(server) {
        if (listed[server] === 1) return;
        listed[server] = 1;
        idle.push(server);
      },
    };
  },
};
