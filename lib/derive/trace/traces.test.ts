import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { LOCAL, scripted } from "../behaviors.fixture.ts";
import { clientsAt, RING, screenedFor, subjectFor } from "../structures.fixture.ts";
import type { Booked } from "./ledger.ts";
import { asShipped, bookedOf, inSequence, programmed, use } from "./programs.fixture.ts";
import type { Screened } from "./screening.ts";
import { quietGap } from "./slopes.ts";
import { isUneven, kindsByNode, kindsOf, Traces, tiersOf, turnsOf } from "./traces.ts";

const FIVE = { nodes: 5 };

function tracesOf(
  system: SystemSpec,
  changes: Partial<Screened> = {},
  workload: Partial<WorkloadSpec> = {},
  isUserDefined = true,
): Traces {
  const subject = subjectFor(system, workload);
  return new Traces(screenedFor(isUserDefined ? subject : asShipped(subject), changes), 0);
}

/** The leader replies at once, and notifies the nodes that `targets` lists for the request's position. */
const notifying = (targets: (position: number, nodes: number) => number[]): SystemSpec =>
  programmed({
    request(node, operation, context) {
      context.reply(operation, operation.id);
      for (const to of targets(node.count++, context.nodes)) context.send(to, { kind: "ping", operation });
    },
    ping() {},
  });
const IN_TURN = notifying((i, nodes) => [1 + (i % (nodes - 1))]);

test("a node's kinds are those of the messages that take its CPU time", () => {
  const booked = bookedOf(
    use("send", { kind: "propose" }),
    use("reply", { kind: "answer" }),
    use("send", { kind: "free", seconds: 0 }),
    use("receive", { node: 1, peer: 0, kind: "propose" }),
    use("receive", { node: 1, kind: "timer" }),
    use("send", { node: 2, kind: "request" }),
  );
  assert.deepEqual(kindsByNode([booked], 2), [
    { sends: ["answer", "propose"], receives: [] },
    { sends: [], receives: ["propose"] },
  ]);
  assert.deepEqual(kindsOf(bookedOf(use("delay"), use("delay"), use("send", { kind: "local" }))), ["data"]);
});

test("nodes form tiers if each is reached after its own numbers of hops", () => {
  const passing = (...nodes: number[]): Booked =>
    inSequence(...nodes.flatMap((node) => [use("delay"), use("receive", { node })]));
  assert.deepEqual(tiersOf([passing(1, 3), passing(2, 3)], [1, 2, 3]), [[1, 2], [3]]);
  assert.deepEqual(tiersOf([passing(1, 3), passing(3, 2)], [1, 2, 3]), [[1, 2, 3]]);
  assert.deepEqual(tiersOf([passing(1, 3)], [1, 2, 3]), [[1, 2, 3]]);
});

test("a node is busier if it exceeds the mean by 5% and by five standard errors", () => {
  const around = (excess: number, error: number) =>
    isUneven([100 + excess, 100 - excess].map((mean) => [mean - error, mean + error]));
  assert.deepEqual([around(6, 0), around(4, 0), around(21, 4), around(19, 4)], [true, false, true, false]);
  assert.equal(isUneven([[1, 2]]), false);
});

test("requests form whole turns, and the rest is dropped", () => {
  const booked = [0, 1, 2, 3, 4].map((place) => ({ ...bookedOf(), place }));
  assert.deepEqual(turnsOf(booked, 2), [booked.slice(0, 2), booked.slice(2, 4)]);
});

test("if all requests are alike, one turn is traced, after two requests of warm-up", () => {
  let last = 0;
  const system = scripted((position) => {
    last = position;
    return {};
  });
  const traces = tracesOf(system, {}, clientsAt("leader", "lan"));
  assert.equal(last, 2 + 24);
  assert.deepEqual([traces.varies, traces.loadVaries, traces.rotating.size], [false, false, 0]);
  const { point, booked } = traces.ofLoad(FIVE);
  assert.deepEqual([booked.length, last, traces.latencies(point).length], [2, 4, 2]);
  assert.equal(traces.ofLoad({ nodes: 5 }).booked, booked);
});

test("a choice that only a cluster of nine nodes shows makes requests vary", () => {
  const from = (least: number) =>
    tracesOf(
      notifying((i, nodes) => (nodes >= least && i % 2 === 0 ? [1] : [])),
      {},
      {},
      false,
    ).loadVaries;
  assert.deepEqual([from(9), from(10)], [true, false]);
});

test("followers that take turns rotate, and share their work evenly", () => {
  const { rotating, uneven, divided, loadVaries } = tracesOf(IN_TURN);
  assert.deepEqual([[...rotating], uneven.size, divided.size, loadVaries], [["follower"], 0, 0, false]);
});

test("a rotating role is uneven if one of its nodes also has a fixed job", () => {
  const { uneven, divided, loadVaries } = tracesOf(notifying((i, nodes) => [1, 1, 1 + (i % (nodes - 1))]));
  assert.deepEqual([[...uneven], divided.size, loadVaries], [["follower"], 0, true]);
});

test("a rotating role is uneven if keys decide, and are skewed or fewer than 50 per node", () => {
  const isSkewed = (workload: Partial<WorkloadSpec>, dependsOnKeys = true) =>
    tracesOf(IN_TURN, { dependsOnKeys }, workload, false).uneven.size;
  assert.deepEqual(
    [1, 2, 249, 250].map((keys) => isSkewed({ keys })),
    [0, 1, 1, 0],
  );
  assert.equal(isSkewed({ keys: 2 }, false), 0);
});

test("a role with idle nodes is divided, and its load takes 160 requests or twelve per node", () => {
  const traces = tracesOf(notifying((i) => [1 + (i % 2)]));
  assert.deepEqual([[...traces.divided], traces.uneven.size], [["follower"], 0]);
  assert.deepEqual(
    [5, 20].map((nodes) => traces.ofLoad({ nodes }).booked.length),
    [160, 240],
  );
  // A request has six uses, and a long trace is shared by six short ones.
  near(traces.costOf({ nodes: 20 }), (6 * 240) / 6);
});

/** Every other request notifies node 1 before its reply, and the others after it. */
const REORDERING = programmed({
  request(node, operation, context) {
    const isFirst = node.count++ % 2 === 0;
    if (isFirst) context.reply(operation, operation.id);
    context.send(1, { kind: "ping", operation });
    if (!isFirst) context.reply(operation, operation.id);
  },
  ping() {},
});

test("if only latencies vary, a shipped protocol gets eight requests, unless keys decide", () => {
  const counts = (isUserDefined: boolean, keys = 1) => {
    const traces = tracesOf(REORDERING, { dependsOnKeys: true }, { keys }, isUserDefined);
    const { point, booked } = traces.ofLoad(FIVE);
    return [booked.length, traces.at(point).length];
  };
  assert.deepEqual(
    [counts(false), counts(false, 2), counts(true)],
    [
      [1, 8],
      [1, 160],
      [1, 160],
    ],
  );
});

test("rare work takes a thousand requests, or fewer if each has many uses, but at least an eighth of them", () => {
  const count = (notices: number) => {
    let isCounting = false;
    const traces = tracesOf(
      scripted(() => ({ notices: isCounting ? 0 : notices })),
      { hasRareWork: true },
    );
    isCounting = true;
    return traces.ofLoad(FIVE).booked.length;
  };
  // A request has two uses, and four for each notice.
  assert.deepEqual([0, 7, 40].map(count), [1000, 15_000 / 30, 125]);
});

test("the uses of a shape grow as they do between the traced sizes, and quadratically after one size", () => {
  // A ring has four uses per node, and two for the client.
  near(tracesOf(RING).costOf({ nodes: 81 }), 38 * 9 ** (Math.log(38 / 22) / Math.log(9 / 5)));
  const nine = { ...LOCAL, network: { ...LOCAL.network, placement: new Array(9).fill(0) } };
  near(tracesOf(nine, {}, clientsAt("leader", "node 0")).costOf({ nodes: 27 }), 2 * 9 * 2);
});

test("a long trace halves its gap while that stays six times a request's span, at most eight times", () => {
  const fraction = (system: SystemSpec, delay: number) => {
    const traces = tracesOf(system);
    const { subject, typical } = traces.screened;
    const point = { ...typical, costs: { ...typical.costs, delay } };
    const [first, second] = traces.at(point);
    return Math.round(quietGap(subject, point) / (second.start.end - first.start.end));
  };
  // The quiet gap is 64.8 ms for a delay of 1 ms. A request spans just over one delay, or 50 µs if it stays local.
  assert.equal(fraction(REORDERING, 1e-3), 8);
  const local = scripted((i) => ({ compute: (i % 2) * 20e-6 }));
  assert.deepEqual([fraction(local, 1e-3), fraction(local, 1)], [128, 256]);
});
