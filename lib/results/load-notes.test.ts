import assert from "node:assert/strict";
import { test } from "node:test";
import { busiestText } from "./load-notes.ts";
import type { StudyRow } from "./row.ts";

test("the busiest resources account for every point, the most frequent first", () => {
  const textOf = (names: string): string | undefined =>
    busiestText(
      [...names].map(
        (busiest) =>
          ({
            point: {},
            busiest,
            measures: { utilization: {} },
            system: { protocol: "raft" },
          }) as unknown as StudyRow,
      ),
    );
  assert.equal(textOf("aa"), "The busiest resource is the a");
  assert.equal(
    textOf("abbcde"),
    "The busiest resource is the b at 2 points, the a at 1 point, the c at 1 point, and others at 2 points",
  );
});
