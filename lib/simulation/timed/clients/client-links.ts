/**
 * Decides whether clients can reach a node during a partition. Clients colocated with a node share that
 * node's links. Other clients are cut off if a majority of the nodes at their site are cut off.
 */

import type { NodeId } from "../../protocol.ts";
import type { Clients } from "./clients.ts";

export class ClientLinks {
  private readonly clients: Clients | null;
  /** The nodes at each client location's site. */
  private readonly neighbours: readonly (readonly NodeId[])[];

  /** @param placement site index of each node */
  constructor(clients: Clients | null, placement: readonly number[]) {
    this.clients = clients;
    this.neighbours = (clients?.places ?? []).map(({ site }) =>
      placement.flatMap((at, node) => (at === site ? [node] : [])),
    );
  }

  /**
   * Returns whether the clients at location `place` are cut off from their target node.
   *
   * @param isCut returns whether a given node is cut off from that target node
   */
  areCut(place: number, isCut: (node: NodeId) => boolean): boolean {
    const { colocated, runsHandlers } = (this.clients as Clients).places[place];
    if (colocated >= 0 && !runsHandlers) return isCut(colocated);
    const neighbours = this.neighbours[place];
    return 2 * neighbours.filter(isCut).length > neighbours.length;
  }
}
