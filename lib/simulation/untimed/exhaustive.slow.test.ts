/**
 * Tests the model checker: known state counts, agreement between search orders, and shortest counterexamples.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../cases.fixture.ts";
import { campaignSystem } from "../../fuzzing/campaign.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { mutantNamed } from "../../protocols/mutants.ts";
import { type AnyProtocol, erased, type Protocol } from "../protocol.ts";
import { type Bounds, type Explored, explore } from "./exhaustive.fixture.ts";
import type { WalkAction } from "./walk-action.ts";

type Parcel = { readonly kind: "parcel"; readonly bit: number };
interface Collector {
  got: number;
}

/**
 * Returns a protocol in which node 0 sends `count` distinct messages to node 1, which records their arrival.
 */
function parcels(count: number): AnyProtocol {
  const protocol: Protocol<Record<string, never>, Collector, Parcel> = {
    name: "parcels",
    title: "parcels",
    source: "this test",
    promises: "none",
    assumes: "none",
    leavesOut: "all",
    parameters: {},
    entry: "any",
    boot(ctx) {
      if (ctx.self === 0) for (let bit = 0; bit < count; bit++) ctx.send(1, { kind: "parcel", bit });
      return { got: 0 };
    },
    ready: () => true,
    request() {},
    timers: {},
    messages: {
      parcel(node, m) {
        node.got |= 1 << m.bit;
      },
    },
    bytes: () => 0,
    always: { notAll: (nodes) => nodes.every((node) => node.got !== 2 ** count - 1 || count > 6) },
    sometimes: {},
  };
  return erased(protocol);
}

const ORDERS = ["breadth", "depth"] as const;

/** Searches in each order, asserts that the results agree, and returns the first. */
function both(
  search: (order: "breadth" | "depth") => Explored,
  orders: readonly (typeof ORDERS)[number][] = ORDERS,
) {
  const [first, ...others] = orders.map(search);
  for (const { states, violation } of others)
    assert.deepEqual([states, violation], [first.states, first.violation]);
  return first;
}

test("k unordered messages give 2^k states and k · 2^(k − 1) transitions, and a depth bound limits them", () => {
  const system = { nodes: 2, settings: {} };
  const k = 9;
  const whole = both((order) => explore(parcels(k), system, { order }));
  assert.deepEqual([whole.states, whole.transitions, whole.deepest], [2 ** k, k * 2 ** (k - 1), k]);
  // Exactly half of the subsets of 9 elements have at most 4 members.
  assert.equal(both((order) => explore(parcels(k), system, { order, depth: 4 })).states, 2 ** (k - 1));
  const found = explore(parcels(4), system, {});
  assert.equal(found.violation?.violation.name, "notAll");
  assert.equal(found.violation?.actions.length, 4);
});

const write = (node: number): WalkAction => ({ verb: "write", node, key: 0, client: node });
const twoProposers: Bounds = { start: [write(0), write(1)] };

function search(protocol: AnyProtocol, bounds: Bounds): Explored {
  return explore(protocol, { nodes: 3, settings: campaignSystem(protocol, 3).settings }, bounds);
}

test("Paxos with 2 proposers and 3 acceptors has the known number of states within 10 actions", () => {
  const bounds: Bounds = { ...twoProposers, depth: 10 };
  const { states, transitions } = both(
    (order) => search(protocolNamed("paxos"), { ...bounds, order }),
    few(ORDERS),
  );
  assert.deepEqual([states, transitions], [7326, 22_678]); // Both orders agree.
});

test("the search finds Paxos mutants with 2 proposers and 3 acceptors", () => {
  for (const id of ["P1", "P7", "P10", "P11"]) {
    const { violation } = search(mutantNamed("paxos", id).protocol, twoProposers);
    assert.ok(violation !== null, `${id} must be found`);
  }
});

test("3-node Raft elections have the known number of states, and a double vote is found in 6 actions", () => {
  const bounds: Bounds = { fires: { election: 3 }, depth: 6 };
  const { states } = both((order) => search(protocolNamed("raft"), { ...bounds, order }), few(ORDERS));
  assert.equal(states, 4921); // Both orders agree.
  const { violation } = search(mutantNamed("raft", "R8").protocol, { fires: { election: 2 }, depth: 6 });
  // One node votes for both candidates: two timeouts, two vote requests, and two replies.
  assert.equal(violation?.violation.name, "leader");
  assert.equal(violation?.actions.length, 6);
});
