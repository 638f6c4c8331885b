/** Token-based mutual exclusion: Suzuki-Kasami, Raymond, and a token ring. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { post, postAll } from "./messaging.ts";
import { type Algorithm, type Ctx, enter, type MutexNode, type Token } from "./state.ts";

/** Passes the token to another node. */
function pass(node: MutexNode, to: NodeId, token: Token, ctx: Ctx): void {
  node.token = ctx.rules.afterPassing(token);
  post(node, to, "token", 0, ctx, token);
}

// Suzuki & Kasami's algorithm, which broadcasts requests ("A Distributed Mutual Exclusion Algorithm", TOCS
// 3(4), 1985).

export const suzukiKasami: Algorithm = {
  ask(node, ctx) {
    if (node.token !== null) {
      enter(node, ctx);
      return;
    }
    node.asked[node.self] = ++node.stamp;
    postAll(node, "request", node.stamp, ctx);
  },
  leave(node, ctx) {
    const token = node.token as Token;
    const { asked, self } = node;
    const granted = token.granted.slice();
    granted[self] = node.stamp;
    const waiting = token.waiting.slice();
    // Queue new requesters in cyclic order from the next node, so that no node starves.
    for (let i = 1; i < ctx.nodes; i++) {
      const other = (self + i) % ctx.nodes;
      if (asked[other] > granted[other] && !waiting.includes(other)) waiting.push(other);
    }
    const next = waiting.shift();
    node.token = { granted, waiting };
    if (next !== undefined) pass(node, next, node.token, ctx);
  },
  on: {
    request(node, { stamp }, from, ctx) {
      node.asked[from] = stamp;
      const { token, phase } = node;
      if (token !== null && phase !== "inside" && stamp > token.granted[from]) pass(node, from, token, ctx);
    },
    token(node, letter, _from, ctx) {
      node.token = letter.token;
      enter(node, ctx);
    },
  },
};

// Raymond's algorithm, which routes requests along a tree ("A Tree-Based Algorithm for Distributed Mutual
// Exclusion", TOCS 7(1), 1989).

/**
 * The paper's ASSIGN_PRIVILEGE and MAKE_REQUEST: passes the token to the first requester, and requests the
 * token if others are still waiting.
 */
function serveTree(node: MutexNode, ctx: Ctx): void {
  const { requests, token, self } = node;
  if (token !== null && node.phase !== "inside" && requests.length > 0) {
    const next = (requests.shift() as { node: NodeId }).node;
    if (next === self) enter(node, ctx);
    else {
      node.towards = next;
      node.hasAsked = false;
      pass(node, next, token, ctx);
    }
  }
  if (node.token !== null || node.hasAsked || requests.length === 0) return;
  node.hasAsked = true;
  post(node, node.towards, "request", 0, ctx);
}

export const raymond: Algorithm = {
  ask(node, ctx) {
    node.requests.push({ node: node.self, stamp: 0 });
    serveTree(node, ctx);
  },
  leave: serveTree,
  on: {
    request(node, _letter, from, ctx) {
      node.requests.push({ node: from, stamp: 0 });
      serveTree(node, ctx);
    },
    token(node, letter, _from, ctx) {
      node.token = letter.token;
      serveTree(node, ctx);
    },
  },
};

/** Returns a node's parent in the tree rooted at node 0, which holds the token initially. */
export const parentOf = (node: NodeId, branches: number): NodeId =>
  node === 0 ? 0 : Math.floor((node - 1) / branches);

// Token ring (Le Lann, "Distributed Systems: Towards a Formal Approach", IFIP 1977).

function passOn(node: MutexNode, ctx: Ctx): void {
  // A single node keeps the token. Otherwise, it would circulate forever without time advancing.
  if (node.token !== null && ctx.nodes > 1) pass(node, (node.self + 1) % ctx.nodes, node.token, ctx);
}

export const tokenRing: Algorithm = {
  ask(node, ctx) {
    if (node.token !== null) enter(node, ctx);
  },
  leave: passOn,
  on: {
    token(node, letter, _from, ctx) {
      node.token = letter.token;
      if (node.phase === "waiting") enter(node, ctx);
      else passOn(node, ctx);
    },
  },
};
