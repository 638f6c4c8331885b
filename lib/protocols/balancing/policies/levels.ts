/**
 * Keeps servers sorted by load, a small integer. Changing a load by one and picking a least loaded server
 * both take O(1).
 *
 * Servers with equal load form a level and are contiguous in an array. To move up a level, a server swaps
 * places with the last server in its level, and the boundary between the levels shifts. Ties are broken at
 * random, because breaking them by index would make every dispatcher pick the same low-numbered servers.
 */
import type { RandomStream } from "../../../core/random/random.ts";
import type { Policy, View } from "./policy.ts";

class Levels {
  private order = new Int32Array(0);
  private readonly position: Int32Array;
  private readonly level: Int32Array;
  /** For each level, the index of the first server with at least that load. */
  private start: number[] = [];

  constructor(servers: number) {
    this.position = new Int32Array(servers).fill(-1);
    this.level = new Int32Array(servers);
  }

  rebuild(members: readonly number[], load: Int32Array): void {
    this.order = Int32Array.from(members).sort((a, b) => load[a] - load[b]);
    this.position.fill(-1);
    this.start = [];
    this.order.forEach((server, position) => {
      this.position[server] = position;
      this.level[server] = load[server];
      while (this.start.length <= load[server]) this.start.push(position);
    });
  }

  /** Moves a server to a new load level, one step at a time. */
  set(server: number, load: number): void {
    if (this.position[server] < 0) return;
    while (this.level[server] < load) this.up(server);
    while (this.level[server] > load) this.down(server);
  }

  /** Returns a random server among those with the lowest load. */
  least(random: RandomStream): number {
    const border = this.start[this.level[this.order[0]] + 1] ?? this.order.length;
    return this.order[border === 1 ? 0 : random.integer(border)];
  }

  private up(server: number): void {
    const next = ++this.level[server];
    if (this.start.length <= next) this.start.push(this.order.length);
    this.swap(this.position[server], --this.start[next]);
  }

  private down(server: number): void {
    const level = this.level[server]--;
    this.swap(this.position[server], this.start[level]++);
  }

  private swap(a: number, b: number): void {
    const { order, position } = this;
    const server = order[a];
    order[a] = order[b];
    order[b] = server;
    position[order[a]] = a;
    position[server] = b;
  }
}

/** Creates a policy that picks a server with the lowest `view.load`. */
export function leastOf(view: View): Policy {
  const levels = new Levels(view.servers);
  levels.rebuild(view.members, view.load);
  return {
    choose: () => levels.least(view.random),
    loaded: (server) => levels.set(server, view.load[server]),
    membersChanged: () => levels.rebuild(view.members, view.load),
  };
}
