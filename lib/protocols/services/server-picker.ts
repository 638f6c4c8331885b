/** Client-side load balancing: how one server picks among the servers of a service that it calls. */
import type { ServiceCall } from "../../core/service-graph.ts";
import type { NodeId } from "../../simulation/protocol.ts";
import { hashKey } from "../sharding/placement/key-hash.ts";
import type { ServicesContext } from "./services.ts";

/** The nodes of a called service. */
export interface Callee {
  readonly first: NodeId;
  readonly servers: number;
  readonly isStore: boolean;
}

/**
 * Returns the servers to choose from. Under `nearest` balancing, these are the servers in the caller's
 * region, if that region has any. Otherwise, all servers are candidates.
 */
function candidatesOf({ first, servers, isStore }: Callee, context: ServicesContext): readonly NodeId[] {
  const all = Array.from({ length: servers }, (_, i) => first + i);
  if (isStore || context.settings.balancing !== "nearest") return all;
  const here = context.regionOf(context.self);
  const near = all.filter((node) => context.regionOf(node) === here);
  return near.length === 0 ? all : near;
}

/** All calls from one server to one service share a picker, as they would share a gRPC channel. */
export class ServerPicker {
  private readonly callee: Callee;
  private readonly candidates: readonly NodeId[];
  /** Index in `candidates` of the next pick. */
  private next: number;

  constructor(callee: Callee, context: ServicesContext) {
    this.callee = callee;
    this.candidates = candidatesOf(callee, context);
    this.next = callee.servers > 1 && !callee.isStore ? context.random.integer(this.candidates.length) : 0;
  }

  pick(call: ServiceCall, key: number, context: ServicesContext): NodeId {
    const { first, servers, isStore } = this.callee;
    const { candidates, next } = this;
    if (servers === 1) return first;
    if (call.byKey) return first + (hashKey(key) % servers);
    if (isStore) return candidates[next];
    if (context.settings.balancing === "random") return first + context.random.integer(servers);
    this.next = (next + 1) % candidates.length;
    return candidates[next];
  }

  /**
   * Picks the server for a hedged request. `server` is the server that got the original request. If the call
   * is routed by key (`byKey`), the hedged request goes to the same server, because no other server has the
   * key.
   */
  pickForHedge(call: ServiceCall, server: NodeId): NodeId {
    if (call.byKey) return server;
    const { candidates, callee } = this;
    if (candidates.length === 1) return callee.first + ((server - callee.first + 1) % callee.servers);
    return candidates[(candidates.indexOf(server) + 1) % candidates.length];
  }

  /**
   * Records a successful call. If the callee is a replicated store, later calls go to the same node, because
   * that node is the leader or knows the leader.
   */
  succeeded(server: NodeId): void {
    if (this.callee.isStore) this.next = server - this.callee.first;
  }

  failed(server: NodeId): void {
    const { first, servers, isStore } = this.callee;
    if (isStore) this.next = (server - first + 1) % servers;
  }
}
