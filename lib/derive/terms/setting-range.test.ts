import assert from "node:assert/strict";
import { test } from "node:test";
import type { Shape } from "../algebra/named-counts.ts";
import { textOf } from "../algebra/terms.ts";
import { LOCAL } from "../behaviors.fixture.ts";
import { form, screenedFor, structureFor, subjectFor } from "../structures.fixture.ts";
import type { Point } from "../trace/subject.ts";
import type { Traces } from "../trace/traces.ts";
import { settingRange } from "./setting-range.ts";

/**
 * Returns the range of a path of four delays, if requests take `delaysAt` of them, and the shapes that were
 * traced.
 */
async function rangeFor(delaysAt: (width: number) => number, width = 4) {
  const traced: Shape[] = [];
  const screened = screenedFor({ ...subjectFor(LOCAL), variables: ["width"] });
  const latencies = ({ shape, costs }: Point): number[] => {
    traced.push(shape);
    return [delaysAt(shape["width"]) * costs["delay"]];
  };
  const traces = { screened, reads: 0, varies: false, latencies } as unknown as Traces;
  const found = await settingRange({ ...structureFor({ screened, swept: [{ nodes: 5, width }] }), traces }, [
    form({ delay: 4 }),
  ]);
  return { traced, condition: found && `${textOf(found.term.term)} >= ${found.least}` };
}

test("the values that give a shorter path are excluded by a condition", async () => {
  assert.equal((await rangeFor((width) => (width < 3 ? 2 : 4))).condition, "width >= 3");
  assert.equal((await rangeFor(() => 4)).condition, null);
});

test("every whole value below the cluster size is traced at four sizes, and a fraction is not varied", async () => {
  const bySize = Map.groupBy((await rangeFor(() => 4)).traced, ({ nodes }) => nodes);
  assert.deepEqual(
    [...bySize].map(([nodes, own]) => [nodes, own[0]["width"], own.length]),
    [
      [5, 1, 4],
      [8, 1, 7],
      [13, 1, 12],
      [25, 1, 24],
    ],
  );
  assert.deepEqual((await rangeFor(() => 4, 0.5)).traced, []);
});
