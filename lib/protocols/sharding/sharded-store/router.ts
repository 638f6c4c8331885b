/**
 * The router role. A router routes client requests using its cached shard map, and updates the map when a
 * server rejects a stale route.
 *
 * With a front cache, there is a single router and all requests must go through it. That router serves cache
 * hits itself, one at a time.
 */
import { adaptiveTimeout } from "../../../simulation/adaptive-timeout.ts";
import type { Operation } from "../../../simulation/protocol.ts";
import { Fifo } from "../../balancing/fifo.ts";
import { FrontCache } from "../front-cache.ts";
import { byPiece, keysRead, type Part, type Request } from "../scan.ts";
import { layoutOf, type ShardLayout } from "../shard-layout.ts";
import { type Piece, ShardMap } from "../shard-map.ts";
import type { ShardContext } from "./messages.ts";
import type { ShardRules } from "./rules.ts";

interface Pending extends Part {
  readonly sentAt: number;
  /** Epoch of the route that the request was last sent on. */
  readonly epoch: number;
}

/** A read that hit in the front cache, with the value that was cached when the read arrived. */
interface Hit {
  readonly operation: Operation;
  readonly value: number;
}

/**
 * Number of possible incarnation numbers. A router picks a random incarnation number when it boots and
 * includes that number in its request IDs. The router can then ignore replies to requests from before a
 * restart.
 */
const INCARNATIONS = 2 ** 20;

export class RouterNode {
  readonly map: ShardMap;
  /** Requests waiting for a reply, least recently sent first. */
  readonly pending = new Map<number, Pending>();
  readonly counts = { requests: 0, asked: 0, parts: 0, redirects: 0, again: 0 };
  readonly front: FrontCache | null;
  /** Cache hits queued for the router's worker. The first is in service. */
  private readonly hits = new Fifo<Hit>();
  private readonly layout: ShardLayout;
  private readonly rules: ShardRules;
  private nextTicket: number;

  constructor(context: ShardContext) {
    this.layout = layoutOf(context.settings);
    this.map = new ShardMap(this.layout.pieces(context.settings.startServers));
    this.rules = context.rules;
    const { frontKeys, frontCache, routers } = context.settings;
    const isFront = frontKeys > 0 && context.self < routers;
    this.front = isFront ? new FrontCache(frontKeys, frontCache === "perfect") : null;
    this.nextTicket = context.random.integer(INCARNATIONS) * 2 ** 32;
  }

  request(operation: Operation, context: ShardContext): void {
    if (this.front === null && context.settings.frontKeys > 0) {
      context.refuse(operation, 0); // Redirect the client, because no request may bypass the front cache.
      return;
    }
    this.counts.requests++;
    const keys = keysRead(operation);
    const front = keys.length === 1 ? this.front : null; // Scans are not cached.
    const value = front?.look(operation);
    if (value !== undefined) {
      this.hit({ operation, value }, context);
      if (this.rules.hitsEndInFront) return;
    }
    if (front !== null) {
      front.requestSent(operation);
      if (operation.kind === "write") this.rules.dropWritten(front, operation.key);
    }
    this.counts.asked++;
    if (this.pending.size === 0) context.setTimer("again", context.settings.askRetry);
    this.sendToShards({ operation, left: keys.length, value: -1 }, keys, context);
  }

  private hit(hit: Hit, context: ShardContext): void {
    const { frontTime } = context.settings;
    if (frontTime === 0) {
      context.reply(hit.operation, hit.value);
      return;
    }
    context.queued(hit.operation);
    this.hits.push(hit);
    if (this.hits.length === 1) context.work("front", frontTime, hit.operation);
  }

  /** Replies to the cache hit that the worker has just finished. */
  hitServed(context: ShardContext): void {
    const { operation, value } = this.hits.shift();
    context.reply(operation, value);
    if (this.hits.length > 0) context.work("front", context.settings.frontTime, this.hits.first.operation);
  }

  answered(ticket: number, value: number, version: number, context: ShardContext): void {
    const pending = this.pending.get(ticket);
    if (pending === undefined) return;
    this.pending.delete(ticket);
    const { request, keys } = pending;
    const { operation } = request;
    if (operation.span === undefined) {
      const newest = this.front?.answered(operation, version) ?? false;
      if (operation.kind === "read" && this.rules.mayFill(newest)) this.front?.fill(operation.key, value);
    }
    if (keys[0] === operation.key) request.value = value;
    request.left -= keys.length;
    if (request.left === 0) context.reply(operation, request.value);
  }

  /** Handles a rejected stale route: updates the map and resends the request to the new owner. */
  moved(ticket: number, piece: Piece, context: ShardContext): void {
    if (!this.rules.followsMap) return;
    const pending = this.pending.get(ticket);
    this.map.learn(piece);
    // If the map has no newer route, a resent request would be rejected again. Leave the request to the retry
    // timer.
    if (pending === undefined || !pending.keys.some((key) => this.routeOf(key).epoch > pending.epoch)) return;
    this.counts.redirects++;
    this.pending.delete(ticket);
    this.sendToShards(pending.request, pending.keys, context);
  }

  /** Resends the requests that have timed out. */
  again(context: ShardContext): void {
    const { askRetry } = context.settings;
    const now = context.localTime();
    const timeout = adaptiveTimeout(askRetry, context);
    const late: [number, Pending][] = [];
    for (const entry of this.pending) {
      if (now - entry[1].sentAt < timeout) break;
      late.push(entry);
    }
    for (const [ticket, part] of late) {
      this.counts.again++;
      this.ask(ticket, part, context);
    }
    if (this.pending.size > 0) context.setTimer("again", askRetry);
  }

  private routeOf(key: number): Piece {
    return this.map.at(this.layout.positionOf(key));
  }

  /** Sends one request per shard for the given keys. */
  private sendToShards(request: Request, keys: readonly number[], context: ShardContext): void {
    for (const part of byPiece(keys, (key) => this.routeOf(key))) {
      this.counts.parts++;
      this.ask(this.nextTicket++, { request, keys: part }, context);
    }
  }

  private ask(ticket: number, { request, keys }: Part, context: ShardContext): void {
    const { owner, epoch } = this.routeOf(keys[0]);
    this.pending.delete(ticket);
    this.pending.set(ticket, { request, keys, sentAt: context.localTime(), epoch });
    context.send(owner, { kind: "ask", operation: request.operation, keys, ticket, epoch });
  }
}
