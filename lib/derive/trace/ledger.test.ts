import assert from "node:assert/strict";
import { test } from "node:test";
import { sum } from "../../core/math/sum.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import { constant, MACHINES, RING, subjectFor } from "../structures.fixture.ts";
import { epochs, voting } from "../topologies.fixture.ts";
import { byCodePoint, type Chain, chainOf, copiesUntil, isSameTime, type Use } from "./ledger.ts";
import { probe } from "./probe.ts";
import { bookedOf, use } from "./programs.fixture.ts";
import type { Subject } from "./subject.ts";

const copy = (ready: number, end: number): Use => ({
  activity: "out",
  node: 0,
  peer: 1,
  kind: "data",
  bytes: 1,
  seconds: 10,
  ready,
  end,
  cause: null,
});

test("a copy waits for those ahead of it on a link that takes turns, and for all on a shared link", () => {
  const inTurn = [copy(0, 10), copy(1, 20), copy(2, 30), copy(50, 60)];
  assert.deepEqual(copiesUntil(inTurn[1], inTurn), inTurn.slice(0, 2));
  assert.deepEqual(copiesUntil(inTurn[3], inTurn), [inTurn[3]]);
  const late = [copy(4096, 4106)];
  assert.deepEqual(copiesUntil(late[0], late), late);
  const shared = [copy(0, 29), copy(1, 29.5), copy(2, 30)];
  assert.deepEqual(copiesUntil(shared[0], shared), shared);
});

/** Returns the chain of the second request, and its latency. */
function traced(subject: Subject, costs: Record<string, number> = {}): Chain & { readonly latency: number } {
  const point = { ...subject.at, costs: { ...subject.at.costs, ...costs } };
  const plan = { gaps: [1, 1], latency: 1, book: { longestTimer: 1e-6 } };
  const { booked, clientLatencies } = probe(subject, point, plan);
  return { ...chainOf(booked[1]), latency: clientLatencies[1] };
}

test("the uses that a reply waited for add up to its latency, whichever resource makes it wait", () => {
  const network = { ...MACHINES.network, ingress: 8e7 };
  const systems = [RING, voting({ ...MACHINES, votes: 3 }), voting({ ...MACHINES, network, votes: 3 })];
  for (const system of systems)
    for (const costs of [{}, { cpuSend: 0.01 }, { cpuReceive: 0.01 }, { bandwidth: 1e-5 }]) {
      const { uses, isWhole, latency } = traced(subjectFor(system), costs);
      assert.ok(isWhole);
      near(sum(uses.map(({ seconds }) => seconds)), latency, 1e-9);
    }
});

test("work that the reply does not wait for is booked, but is not on its chain", () => {
  const subject = subjectFor({
    ...scripted(() => ({ trips: 1, notices: 2 })),
    disk: { fsync: constant(0), bandwidth: null },
  });
  const { booked } = probe(subject, subject.at, { gaps: [1], latency: 1, book: { longestTimer: 1 } });
  const hops = (uses: readonly Use[]): number => uses.filter(({ activity }) => activity === "delay").length;
  assert.deepEqual([hops(booked[0].uses), hops(chainOf(booked[0]).uses)], [4, 2]);
});

test("a reply that waits for a periodic timer does not lead back to its request", () => {
  assert.equal(traced(subjectFor(epochs(MACHINES))).isWhole, false);
});

test("times are equal within a rounding error, and texts are ordered by code point", () => {
  assert.deepEqual(
    [2 ** -45, 2 ** -44].map((more) => isSameTime(1, 1 + more)),
    [true, false],
  );
  assert.deepEqual(["b", "a", "Z", "a"].sort(byCodePoint), ["Z", "a", "a", "b"]);
});

test("a chain follows the CPU's previous user after a wait, and the cause otherwise", () => {
  const booked = bookedOf();
  const other = use("compute", { seconds: 5, end: 5, cause: booked.start });
  const chainAfter = (seconds: number) => {
    const delay = use("delay", { seconds, end: seconds, cause: booked.start });
    const reply = use("receive", { ready: seconds, end: 6, cause: delay });
    return chainOf({ ...booked, reply, uses: [other, delay, reply] }).uses.map(({ activity }) => activity);
  };
  assert.deepEqual(
    [chainAfter(3), chainAfter(5)],
    [
      ["compute", "receive"],
      ["delay", "receive"],
    ],
  );
});
