/** Permission-based mutual exclusion: a central coordinator, Lamport, Ricart-Agrawala, and Maekawa. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { post, postAll } from "./messaging.ts";
import { quorumOf } from "./quorums.ts";
import { type Algorithm, type Ctx, enter, type MutexMessage, type MutexNode, type Request } from "./state.ts";

/** Removes and returns the earliest queued request, or undefined if the queue is empty. */
function takeFirst({ requests }: MutexNode, { rules }: Ctx): Request | undefined {
  if (requests.length === 0) return undefined;
  let first = 0;
  for (let i = 1; i < requests.length; i++) if (rules.comesBefore(requests[i], requests[first])) first = i;
  return requests.splice(first, 1)[0];
}

/** Timestamps a new request later than any seen so far (Lamport 1978, implementation rules 1 and 2). */
function newStamp(node: MutexNode): void {
  node.stamp = ++node.clock;
  node.grants.clear();
}

function updateClock(node: MutexNode, { stamp }: MutexMessage): void {
  if (stamp > node.clock) node.clock = stamp;
}

/** Records a grant for the current request. Ignores grants for earlier requests. */
function recordGrant(node: MutexNode, { stamp }: MutexMessage, from: NodeId): void {
  if (node.phase === "waiting" && stamp === node.stamp) node.grants.add(from);
}

// Central coordinator.

/** Grants the next request unless a grant is outstanding. */
function grantNext(node: MutexNode, ctx: Ctx): void {
  if (node.requests.length === 0 || !ctx.rules.mayGrant(node.granted)) return;
  node.granted = node.requests.shift() as Request;
  post(node, node.granted.node, "grant", node.granted.stamp, ctx);
}

export const central: Algorithm = {
  ask(node, ctx) {
    post(node, 0, "request", ++node.stamp, ctx);
  },
  leave(node, ctx) {
    post(node, 0, "release", node.stamp, ctx);
  },
  on: {
    request(node, { stamp }, from, ctx) {
      node.requests.push({ node: from, stamp });
      grantNext(node, ctx);
    },
    grant: (node, _letter, _from, ctx) => enter(node, ctx),
    release(node, _letter, _from, ctx) {
      node.granted = null;
      grantNext(node, ctx);
    },
  },
};

// Lamport's algorithm, in which every node keeps a copy of the request queue ("Time, Clocks, and the Ordering
// of Events", CACM 21(7), 1978).

/** Rule 5: enters once this node's request is first in the queue and all other nodes have acknowledged it. */
function enterIfFirst(node: MutexNode, ctx: Ctx): void {
  const { self, stamp, requests } = node;
  if (node.phase !== "waiting" || node.grants.size < ctx.rules.consentsNeeded(ctx.nodes - 1)) return;
  const own = { node: self, stamp };
  if (requests.every((other) => other.node === self || !ctx.rules.comesBefore(other, own))) enter(node, ctx);
}

export const lamport: Algorithm = {
  ask(node, ctx) {
    newStamp(node);
    node.requests.push({ node: node.self, stamp: node.stamp });
    postAll(node, "request", node.stamp, ctx);
    enterIfFirst(node, ctx);
  },
  leave(node, ctx) {
    node.requests = node.requests.filter((request) => request.node !== node.self);
    postAll(node, "release", node.stamp, ctx);
  },
  on: {
    request(node, letter, from, ctx) {
      updateClock(node, letter);
      node.requests.push({ node: from, stamp: letter.stamp });
      post(node, from, "grant", letter.stamp, ctx);
    },
    grant(node, letter, from, ctx) {
      recordGrant(node, letter, from);
      enterIfFirst(node, ctx);
    },
    release(node, _letter, from, ctx) {
      node.requests = node.requests.filter((request) => request.node !== from);
      enterIfFirst(node, ctx);
    },
  },
};

// Ricart & Agrawala's algorithm, in which nodes defer their replies ("An Optimal Algorithm for Mutual
// Exclusion", CACM 24(1), 1981).

function enterIfAllAgree(node: MutexNode, ctx: Ctx): void {
  if (node.phase === "waiting" && node.grants.size >= ctx.rules.consentsNeeded(ctx.nodes - 1))
    enter(node, ctx);
}

export const ricartAgrawala: Algorithm = {
  ask(node, ctx) {
    newStamp(node);
    postAll(node, "request", node.stamp, ctx);
    enterIfAllAgree(node, ctx);
  },
  leave(node, ctx) {
    const deferred = node.requests;
    node.requests = [];
    for (const { node: other, stamp } of deferred) post(node, other, "grant", stamp, ctx);
  },
  on: {
    request(node, letter, from, ctx) {
      updateClock(node, letter);
      const request = { node: from, stamp: letter.stamp };
      if (ctx.rules.mustDefer(node, request, ctx.rules)) node.requests.push(request);
      else post(node, from, "grant", letter.stamp, ctx);
    },
    grant(node, letter, from, ctx) {
      recordGrant(node, letter, from);
      enterIfAllAgree(node, ctx);
    },
  },
};

// Maekawa's algorithm, in which each quorum member grants one request at a time ("A √N Algorithm for Mutual
// Exclusion", TOCS 3(2), 1985).

/** Gives this member's grant to the earliest waiting request. */
function grantFirst(node: MutexNode, ctx: Ctx): void {
  node.granted = takeFirst(node, ctx) ?? null;
  node.inquired = false;
  if (node.granted === null) return;
  node.told.delete(node.granted.node);
  post(node, node.granted.node, "grant", node.granted.stamp, ctx);
}

/**
 * Tells a requester that its request is queued, by sending `failed` at most once. The requester may then give
 * up the grants that it holds (Sanders, TOCS 5(3), 1987).
 */
function sendFailed(node: MutexNode, request: Request, ctx: Ctx): void {
  if (node.told.has(request.node)) return;
  node.told.add(request.node);
  post(node, request.node, "failed", request.stamp, ctx);
}

/**
 * Returns grants to the quorum members that have recalled them with `inquire`. Does nothing unless
 * `mayRelinquish` allows it.
 */
function relinquish(node: MutexNode, ctx: Ctx): void {
  if (!ctx.rules.mayRelinquish(node)) return;
  for (const member of node.inquiredBy) {
    node.grants.delete(member);
    node.failedBy.add(member);
    post(node, member, "relinquish", node.stamp, ctx);
  }
  node.inquiredBy.clear();
}

export const maekawa: Algorithm = {
  ask(node, ctx) {
    newStamp(node);
    node.failedBy.clear();
    node.inquiredBy.clear();
    for (const member of quorumOf(node.self, ctx.nodes)) post(node, member, "request", node.stamp, ctx);
  },
  leave(node, ctx) {
    for (const member of quorumOf(node.self, ctx.nodes)) post(node, member, "release", node.stamp, ctx);
  },
  on: {
    request(node, letter, from, ctx) {
      updateClock(node, letter);
      const { rules } = ctx;
      const request = { node: from, stamp: letter.stamp };
      const { requests, granted } = node;
      requests.push(request);
      if (granted === null) {
        grantFirst(node, ctx);
        return;
      }
      const isFirst =
        rules.comesBefore(request, granted) &&
        requests.every((other) => other === request || rules.comesBefore(request, other));
      for (const other of isFirst ? requests.slice(0, -1) : [request]) sendFailed(node, other, ctx);
      if (!isFirst || node.inquired) return;
      node.inquired = true;
      post(node, granted.node, "inquire", granted.stamp, ctx);
    },
    grant(node, letter, from, ctx) {
      recordGrant(node, letter, from);
      node.failedBy.delete(from);
      if (node.grants.size === quorumOf(node.self, ctx.nodes).length) enter(node, ctx);
    },
    failed(node, letter, from, ctx) {
      if (letter.stamp !== node.stamp) return;
      node.failedBy.add(from);
      relinquish(node, ctx);
    },
    inquire(node, letter, from, ctx) {
      if (letter.stamp !== node.stamp || node.phase === "outside") return;
      node.inquiredBy.add(from);
      relinquish(node, ctx);
    },
    relinquish(node, _letter, from, ctx) {
      if (node.granted === null) return;
      node.told.add(from);
      node.requests.push(node.granted);
      grantFirst(node, ctx);
    },
    release: (node, _letter, _from, ctx) => grantFirst(node, ctx),
  },
};
