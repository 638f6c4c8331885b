import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { LOCAL } from "../behaviors.fixture.ts";
import { relayTree } from "../protocols.fixture.ts";
import { clientsAt, MACHINES, RING, screenedFor, subjectFor } from "../structures.fixture.ts";
import { voting } from "../topologies.fixture.ts";
import type { Subject } from "../trace/subject.ts";
import { shapesFor, timedShapes } from "./shapes.ts";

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
