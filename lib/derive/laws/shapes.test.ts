import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { LOCAL, scripted } from "../behaviors.fixture.ts";
import { collecting, relayTree } from "../protocols.fixture.ts";
import { clientsAt, MACHINES, RING, screenedFor, subjectFor } from "../structures.fixture.ts";
import { voting } from "../topologies.fixture.ts";
import { asShipped, bookedOf, use } from "../trace/programs.fixture.ts";
import type { Subject } from "../trace/subject.ts";
import {
  isKnob,
  otherValues,
  Probed,
  roomyShapes,
  ShapeMaker,
  shapesFor,
  thinned,
  timedShapes,
  withSwept,
} from "./shapes.ts";

const sizes = (shapes: readonly Shape[]): string => shapes.map(({ nodes }) => nodes).join(" ");

test("with timers, the user's size is probed first, and validation uses other sizes, including a larger one", () => {
  const { finder, sampled, unseen } = timedShapes(
    screenedFor(subjectFor({ ...RING, network: { ...RING.network, placement: new Array(21).fill(0) } }), {
      behavior: "timed",
    }),
  );
  assert.deepEqual([finder.shapes, sampled.slice(7), unseen].map(sizes), [
    "21 3 4 5 7 10 13",
    "20 24",
    "14 15 19 23 25 27 31 32",
  ]);
});

slow("a size is skipped if the protocol rejects it, never replies, or lacks a client's node", () => {
  const probed = (subject: Subject) => sizes(shapesFor(screenedFor(subject), 0).finder.shapes);
  assert.equal(probed(subjectFor(voting({ ...MACHINES, votes: 3 }))), "5 7 9 11 13 15 17 19 21 23 29 25 37");
  assert.equal(probed(subjectFor(LOCAL, clientsAt(3))), "5 4 6 7 8 9 10 11 12 13 15 28 22 37");
});

slow("a variable takes values from 2 on that the cluster allows", () => {
  const { sampled, unseen, screened } = shapesFor(
    screenedFor(subjectFor(voting({ ...MACHINES, votes: 3 })), { variables: ["votes"] }),
    0,
  );
  const all = [...sampled, ...unseen];
  assert.deepEqual(
    [screened.typical.shape, sampled[1]],
    [
      { nodes: 5, votes: 3 },
      { nodes: 3, votes: 2 },
    ],
  );
  assert.ok(
    all.every(({ nodes, votes }) => votes >= 2 && votes < nodes && votes <= 10) &&
      all.some(({ votes }) => votes > 6),
  );
});

slow("a setting that follows the cluster size stays a symbol unless one term describes it", () => {
  const isSymbol = (width: (nodes: number) => number) => {
    const given = subjectFor({ ...LOCAL, settings: { ...LOCAL.settings, width: width(5) } });
    const subject: Subject = {
      ...given,
      protocol: {
        ...given.protocol,
        derive: (settings, { nodes }) => ({ ...settings, width: width(nodes) }),
      },
    };
    return "width" in shapesFor(screenedFor(subject), 0).unseen[0];
  };
  assert.deepEqual(
    [
      isSymbol((n) => Math.floor(n / 2) + 1),
      isSymbol((n) => n + Math.floor(n / 2)),
      isSymbol((n) => 9 + (n % 7)),
    ],
    [false, true, true],
  );
});

test("a value that the protocol overrides is not probed", () => {
  const given = subjectFor({ ...LOCAL, settings: { ...LOCAL.settings, width: 3 } });
  const subject: Subject = {
    ...given,
    protocol: { ...given.protocol, derive: (settings) => ({ ...settings, width: 3 }) },
  };
  assert.ok(
    shapesFor(screenedFor(subject, { variables: ["width"] }), 0).sampled.every(({ width }) => width === 3),
  );
});

slow(
  "a sweep's formulas are checked at twice and four times its size, and at other values of a setting",
  () => {
    const screened = screenedFor(subjectFor(relayTree({ ...MACHINES, relays: 2 })), {
      variables: ["relays"],
    });
    const { beyond, regular, finder } = shapesFor(screened, 0, [{ nodes: 9, settings: { relays: 2 } }]);
    assert.deepEqual(
      beyond.map(({ nodes, relays }) => `${nodes}/${relays}`),
      ["19/2", "36/2", "9/3", "9/4", "36/3", "36/4"],
    );
    // Without leaves, a write causes other messages.
    assert.deepEqual(
      regular,
      finder.shapes.filter(({ nodes, relays }) => nodes > relays + 1),
    );
    assert.ok(regular.length < finder.shapes.length);
  },
);

const sweepOf = (...all: number[]) => all.map((nodes) => ({ nodes, settings: LOCAL.settings }));
const widths = (shapes: readonly (Shape | null)[]): string =>
  shapes.map((shape) => (shape ? `${shape.nodes}/${shape["width"]}` : "none")).join(" ");

/** Returns a subject whose variable `width` the protocol accepts if `allows` does. */
function withWidth(width: number, allows = (_width: number, _nodes: number) => true): Subject {
  const given = subjectFor({ ...LOCAL, settings: { ...LOCAL.settings, width } });
  const check: Subject["protocol"]["check"] = (settings, nodes) => {
    if (!allows(Number(settings["width"]), nodes)) throw new Error("not allowed");
  };
  return {
    ...given,
    protocol: { ...given.protocol, check },
    variables: ["width"],
    at: { ...given.at, shape: { nodes: 5, width } },
  };
}
const makerOf = (subject: Subject): ShapeMaker => new ShapeMaker(subject, []);
const FRACTIONAL: Subject = {
  ...subjectFor(collecting("fraction", { min: 0, default: 0.4 }, () => ({ needed: 1 }))(MACHINES)),
  variables: ["knob"],
};

test("ten nearby sizes and four distant ones are probed, and validation uses none of them", () => {
  const { finder, near, listed, sampled, unseen, beyond } = shapesFor(screenedFor(subjectFor(LOCAL)), 0);
  const nearby = "5 3 4 6 7 8 9 10 11 12";
  assert.deepEqual([finder.shapes, near, listed, sampled, unseen, beyond].map(sizes), [
    `${nearby} 15 28 22 37`,
    nearby,
    `${nearby} 15 28`,
    `${nearby} 20 24`,
    "14 19 21 23 25 27 31",
    "",
  ]);
});

test("distant sizes follow the largest of a sweep up to a limit, and only its small sizes are near", () => {
  const shapesOf = (...swept: number[]) => shapesFor(screenedFor(subjectFor(LOCAL)), 0, sweepOf(...swept));
  const small = shapesOf(3, 6);
  assert.deepEqual(
    [small.swept, small.beyond, small.finder.shapes.slice(10), small.sampled, small.unseen].map(sizes),
    ["5 3 6", "13 24", "13 24 22 37", "", ""],
  );
  const large = shapesOf(32, 33);
  assert.deepEqual([large.near.slice(0, 3), large.finder.shapes.slice(10)].map(sizes), [
    "5 32 3",
    "32 33 67 130 100 132",
  ]);
});

test("a distant size gives way to the next allowed one, and nearby sizes are sought up to 48", () => {
  const subject = { ...withWidth(1, (_, nodes) => nodes % 6 === 5), variables: [] };
  const { finder } = shapesFor(screenedFor(subject), 0, sweepOf(5));
  assert.equal(sizes(finder.shapes), "5 11 17 23 29 35 41 47");
  const sparse = { ...withWidth(1, (_, nodes) => [5, 16, 26].includes(nodes)), variables: [] };
  // The sizes of 11 and 20 nodes are wanted.
  assert.equal(sizes(shapesFor(screenedFor(sparse), 0, sweepOf(5)).beyond), "16");
});

test("a variable is probed with equal groups of several sizes, with and without a spare node", () => {
  const { regular } = shapesFor(screenedFor(withWidth(3), { variables: ["width"] }), 0, []);
  const probed = widths(regular).split(" ");
  for (const [width, nodes] of [
    [2, 10],
    [3, 9],
    [4, 28],
    [5, 10],
    [6, 24],
    [7, 21],
    [8, 16],
  ])
    for (const shape of [`${nodes}/${width}`, `${nodes + 1}/${width}`])
      assert.ok(probed.includes(shape), shape);
});

test("a variable that random values never fit still takes five values", () => {
  const subject = withWidth(200, (width) => width >= 200 && width < 210);
  const shipped = asShipped(subject);
  const { regular } = shapesFor(screenedFor(shipped, { variables: ["width"] }), 0, []);
  assert.equal(widths(regular.slice(0, 6)), "5/200 6/201 7/202 8/203 9/204 11/200");
});

test("a timed sweep replaces usual sizes with its own, and is checked at twice its largest", () => {
  const { near, beyond, sampled, unseen } = timedShapes(
    screenedFor(subjectFor(LOCAL), { behavior: "timed" }),
    sweepOf(5, 9),
  );
  assert.deepEqual([near, beyond, sampled, unseen].map(sizes), ["5 3 4 7 9 13", "19", "", ""]);
});

test("only swept sizes from 2 to 32 replace a usual one, and never one that is swept itself", () => {
  assert.deepEqual(
    [[2, 32], [1, 33], [6], [4, 5]].map((swept) => withSwept([3, 4, 7, 13], swept).join(" ")),
    ["2 4 7 32", "3 4 7 13", "3 4 6 13", "4 5 7 13"],
  );
});

test("a long sweep is thinned to eight evenly spaced shapes", () => {
  const kept = (all: number[]) => sizes(thinned(all.map((nodes) => ({ nodes }))));
  assert.equal(kept(Array.from({ length: 15 }, (_, i) => 17 - i)), "3 5 7 9 11 13 15 17");
  assert.deepEqual([kept([9, 3, 9]), kept([4]), kept([])], ["3 9", "4", ""]);
});

test("a shape needs the protocol's consent and the node of every client", () => {
  const maker = makerOf(withWidth(3, (width, nodes) => width < nodes));
  assert.equal(
    widths([maker.with(7, { width: 6 }), maker.with(7, { width: 7 }), maker.own(4), maker.own(3)]),
    "7/6 none 4/3 none",
  );
  const named = makerOf(subjectFor(LOCAL, clientsAt(3)));
  assert.deepEqual([named.with(4, {}), named.with(3, {})], [{ nodes: 4 }, null]);
});

test("the cluster grows to fit a value, with spare nodes unless the settings fix its size", () => {
  const loose = makerOf(withWidth(3, (width, nodes) => width < nodes));
  assert.equal(
    widths([loose.fitted({ width: 9 }, 2), loose.fitted({ width: 2 }, 2), loose.fitted({ width: 500 }, 2)]),
    "12/9 7/2 none",
  );
  const tied = makerOf(withWidth(2, (width, nodes) => nodes === 2 * width + 1));
  assert.equal(widths([tied.with(20, { width: 4 }), tied.fitted({ width: 1 }, 2)]), "9/4 3/1");
});

function drawnRange(subject: Subject, nodes: number): number[] {
  const maker = makerOf(subject);
  const values = Array.from({ length: 150 }, () =>
    Number(maker.drawn(nodes, () => true)?.[subject.variables[0]]),
  );
  return [Math.min(...values), Math.max(...values)];
}

test("a drawn count is at least 2, and stays below the cluster size and near the user's value", () => {
  assert.deepEqual(
    [
      drawnRange(withWidth(3), 30),
      drawnRange(withWidth(3), 6),
      drawnRange(withWidth(3), 3),
      drawnRange(withWidth(16), 6),
    ],
    [
      [2, 10],
      [2, 5],
      [2, 3],
      [2, 5],
    ],
  );
});

test("a fraction or a large value varies by a factor of up to 2.5", () => {
  const [low, high] = drawnRange(FRACTIONAL, 6);
  assert.ok(low >= 0.16 && low < 0.18 && high > 0.9 && high <= 1, `${low} to ${high}`);
  const [least, most] = drawnRange(withWidth(20), 6);
  assert.ok(least === 2 && most > 40 && most <= 50, `${least} to ${most}`);
});

test("the second half of the attempts draws from the whole cluster, and fixed values get one attempt", () => {
  const seen: number[] = [];
  const rejects = ({ width }: Shape): boolean => seen.push(width) < 0;
  const maker = makerOf(withWidth(1));
  assert.equal(maker.drawn(100, rejects), null);
  assert.deepEqual([seen.length, seen.findIndex((width) => width > 6)], [24, 12]);
  maker.drawn(9, rejects, { width: 4 });
  assert.deepEqual(seen.slice(24), [4]);
});

test("a sweep's setting is also checked at its half, its successor, and its double", () => {
  const others = (width: number) =>
    widths(otherValues(makerOf(withWidth(3)), withWidth(3), { nodes: 20, width }));
  assert.deepEqual([others(7), others(2)], ["20/3 20/8 20/14", "20/3 20/4"]);
  assert.deepEqual(
    otherValues(makerOf(FRACTIONAL), FRACTIONAL, { nodes: 9, knob: 0.4 }).map(({ knob }) => knob),
    [0.2, 0.8],
  );
});

test("a user's protocol gets a shape with three nodes in a role, and three to spare", () => {
  const roomy = (subject: Subject, counting = ["width"]) =>
    widths(roomyShapes(makerOf(subject), subject, counting));
  const own = withWidth(1);
  const shipped = asShipped(own);
  assert.deepEqual([roomy(own), roomy(withWidth(4)), roomy(own, []), roomy(shipped)], ["8/3", "8/4", "", ""]);
});

test("a derived setting becomes a variable if it changes requests, and its neighbors are allowed in 13 nodes", () => {
  const check = (matters: boolean, allows?: (width: number, nodes: number) => boolean) => {
    const given = subjectFor(
      scripted((_i, _operation, { width }) => ({ notices: matters ? width : 0 }), { width: 3 }),
    );
    const protocol = { ...given.protocol, check: withWidth(3, allows).protocol.check } as Subject["protocol"];
    return isKnob(screenedFor({ ...given, protocol, at: withWidth(3).at }), "width");
  };
  assert.deepEqual([check(true), check(false)], [true, false]);
  assert.deepEqual(
    [
      check(true, (width) => width >= 2 && width <= 5),
      check(true, (width) => width >= 3),
      check(true, (width) => width <= 4),
    ],
    [true, false, false],
  );
  assert.equal(
    check(true, (width, nodes) => width === 3 || nodes === 13),
    true,
  );
});

/** Each size lists the kinds of messages of its requests, one letter each. Other sizes get no reply. */
function probedWith(requests: Record<number, string[]>, loadVaries = false): Probed {
  const ofLoad = ({ nodes }: Shape) => {
    if (!(nodes in requests)) throw new Error("no reply");
    return {
      booked: requests[nodes].map((kinds) => bookedOf(...[...kinds].map((kind) => use("delay", { kind })))),
    };
  };
  return new Probed({ ofLoad, loadVaries, costOf: ({ nodes }: Shape) => 1000 * nodes } as never, {
    nodes: 5,
  });
}

test("a shape is regular if it has all of the user's kinds of messages, and is kept if it gets replies", () => {
  const probed = probedWith({ 5: ["ab"], 3: ["a"], 7: ["cba"] });
  assert.deepEqual(
    [3, 7, 7, 9].map((nodes) => probed.adds({ nodes })),
    [false, true, false, false],
  );
  assert.deepEqual([sizes(probed.regular), probed.all.size, probed.add({ nodes: 9 })], ["5 7", 3, null]);
  assert.deepEqual(
    [30, 31].map((nodes) => probed.isAffordable({ nodes })),
    [true, false],
  );
});

test("if the load varies, a kind of message counts only if most requests cause it", () => {
  const isRegular = (own: string[], loadVaries: boolean) =>
    probedWith({ 5: own, 3: ["a"] }, loadVaries).isRegular({ nodes: 3 });
  assert.deepEqual(
    [isRegular(["ab", "a"], false), isRegular(["ab", "a"], true), isRegular(["ab", "ab", "a"], true)],
    [false, true, false],
  );
});
