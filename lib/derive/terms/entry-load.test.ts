import assert from "node:assert/strict";
import { test } from "node:test";
import { textOf } from "../algebra/terms.ts";
import { CountLaws } from "../laws/count-laws.ts";
import { clientsAt, MACHINES, screenedFor, subjectFor } from "../structures.fixture.ts";
import type { Subject } from "../trace/subject.ts";
import type { EntryLoad } from "./entry-load.ts";
import { entryLoad } from "./entry-load.ts";
import { shapesAt, textsOf } from "./items.fixture.ts";
import { Parts } from "./role-items.ts";
import { checkingAll } from "./small-protocols.fixture.ts";

function splitFor(subject: Subject, sizes: readonly number[]): EntryLoad | null {
  const shapes = shapesAt(screenedFor(subject), sizes);
  return entryLoad(shapes, shapes.traces, new CountLaws(shapes), new Parts(shapes));
}

test("the entry node exchanges a message with each other node and with the client", () => {
  const { entries, own, others } =
    splitFor(subjectFor(checkingAll(MACHINES), clientsAt(0, 1, 2, 3, 4)), [5, 2, 3, 4]) ??
    assert.fail("no split");
  assert.deepEqual([textOf(entries), own.roles[0].role], ["nodes", "node"]);
  assert.deepEqual(
    [own, others].map(({ roles: [{ busy }] }) => textsOf(busy.cpu)),
    [
      { cpuSend: "nodes", cpuReceive: "nodes" },
      { cpuSend: "1", cpuReceive: "1" },
    ],
  );
});

test("there is no split if requests enter at one node", () => {
  assert.equal(splitFor(subjectFor(), [5]), null);
});
