/**
 * Client retries: if no reply arrives within the retry timeout, the client resends the operation to the next
 * node. A client that gives up before any retry sends its next request there instead.
 *
 * If any node can serve requests, clients prefer the nearest one. After failing over, they periodically probe
 * it with one operation. A successful reply moves them all back, so a healed fault has no lasting effect.
 */

import type { NodeId, Operation } from "../../protocol.ts";
import type { Clients } from "../clients/clients.ts";

/**
 * After a failover, clients periodically probe their nearest node with one operation. This is the interval
 * between probes, as a multiple of the retry timeout. A long interval means that few operations wait on a
 * dead node.
 */
const PROBE_INTERVAL = 5;

export class Retries {
  readonly patience: number;
  private readonly clients: Clients | null;
  private readonly group: number;
  /** Number, send time, and target node of the latest attempt, by operation handle. */
  private readonly attempts: number[] = [];
  private readonly times: number[] = [];
  private readonly nodes: NodeId[] = [];
  /** By client location: when to probe the nearest node next. */
  private readonly nextProbeAt: number[];
  /** By client location: the time of the last success, and whether a timeout has moved the clients since then. */
  private readonly servedAt: number[];
  private readonly isSearching: boolean[];

  /**
   * @param group number of nodes
   * @param patience the retry timeout in seconds, or Infinity to disable retries
   */
  constructor(clients: Clients | null, group: number, patience: number) {
    this.clients = clients;
    this.group = group;
    this.patience = patience;
    this.nextProbeAt = (clients?.places ?? []).map(() => 0);
    this.servedAt = this.nextProbeAt.map(() => 0);
    this.isSearching = this.nextProbeAt.map(() => false);
  }

  get on(): boolean {
    return this.patience < Number.POSITIVE_INFINITY;
  }

  /** Picks the node for an attempt: the location's current target, or its nearest node if a probe is due. */
  choose(operation: Operation, time: number, isUp: readonly boolean[]): NodeId {
    const clients = this.clients as Clients;
    const place = clients.placeOf(operation);
    const { home, target } = clients.places[place];
    if (home < 0 || home === target || time < this.nextProbeAt[place]) return target;
    this.nextProbeAt[place] = time + PROBE_INTERVAL * this.patience;
    return this.on || isUp[home] ? home : target;
  }

  /** Records an attempt and returns its number. Numbers keep increasing when a handle is reused. */
  recordAttempt(operation: Operation, node: NodeId, time: number): number {
    const { handle } = operation;
    while (handle >= this.attempts.length) {
      this.attempts.push(0);
      this.times.push(0);
      this.nodes.push(0);
    }
    this.times[handle] = time;
    this.nodes[handle] = node;
    return ++this.attempts[handle];
  }

  lastSentAt(operation: Operation): number {
    return this.times[operation.handle];
  }

  /**
   * Handles an attempt's retry timeout. Returns whether to resend, and fails over to the next node if needed.
   */
  isDue(operation: Operation, attempt: number, triedNode: NodeId, time: number): boolean {
    const clients = this.clients as Clients;
    if (!clients.isOpen(operation) || attempt !== this.attempts[operation.handle]) return false;
    const place = clients.placeOf(operation);
    const { home, target } = clients.places[place];
    // Another operation from this location may already have failed over.
    if (target !== triedNode) return true;
    clients.redirect(operation, (triedNode + 1) % this.group);
    if (triedNode === home) this.nextProbeAt[place] = time + PROBE_INTERVAL * this.patience;
    return true;
  }

  /**
   * Moves the clients of an operation that timed out to the next node, unless retries do that. They stay with a node
   * that has served them since, and with the node at which the user placed them.
   *
   * @param isCut returns whether a partition keeps a client location from connecting to a node
   */
  timedOut(operation: Operation, isCut: (place: number, node: NodeId) => boolean): void {
    const clients = this.clients as Clients;
    const place = clients.placeOf(operation);
    const { target, colocated, followsLeader } = clients.places[place];
    const isPinned = target === colocated && !followsLeader && !clients.failsOver;
    if (this.patience < clients.source.patience(place) || isPinned) return;
    if (target !== this.nodes[operation.handle] || this.servedAt[place] > this.lastSentAt(operation)) return;
    let next = (target + 1) % this.group;
    while (next !== target && !followsLeader && isCut(place, next)) next = (next + 1) % this.group;
    if (next === target) return;
    clients.redirect(operation, next);
    this.isSearching[place] = true;
    // Without a retry, each probe of a dead node would lose a request.
    this.nextProbeAt[place] = Number.POSITIVE_INFINITY;
  }

  /** Lets the clients that do not probe their nearest node do so once, one timeout after a fault has ended. */
  faultEnded(time: number): void {
    for (const [place, at] of this.nextProbeAt.entries())
      if (at === Number.POSITIVE_INFINITY)
        this.nextProbeAt[place] = time + (this.clients as Clients).source.patience(place);
  }

  /** Whether an operation's client ignores a node that knows no leader, and tries the next one after its timeout. */
  awaitsLeader(operation: Operation): boolean {
    return this.on || this.isSearching[(this.clients as Clients).placeOf(operation)];
  }

  /**
   * Handles a successful reply. If the latest attempt was a probe of the clients' nearest node, the clients
   * switch back to that node.
   */
  answered(operation: Operation, time: number): void {
    const clients = this.clients as Clients;
    const place = clients.placeOf(operation);
    const { home, target } = clients.places[place];
    this.servedAt[place] = time;
    this.isSearching[place] = false;
    if (home >= 0 && home !== target && home === this.nodes[operation.handle])
      clients.redirect(operation, home);
  }
}
