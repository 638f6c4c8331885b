import assert from "node:assert/strict";
import { test } from "node:test";
import { type FittedColumn, fittedColumns, widthOf } from "./table-fit.ts";

const OTHERS: FittedColumn[] = [
  { heading: "model [ms]", shortHeading: "model", spared: "unit of a model", cells: ["1"] },
  { heading: "error", spared: "error of a load", cells: ["+1%"] },
  { heading: "runs", spared: "runs", cells: ["5"] },
];

const headingsBeside = (width: number): string =>
  fittedColumns([{ heading: "", cells: ["x".repeat(width)] }, ...OTHERS])
    .slice(1)
    .map(({ heading }) => heading)
    .join();

test("a table gives up only as much as it must to fit 120 characters", () => {
  assert.equal(widthOf(OTHERS), 23);
  assert.deepEqual([95, 96, 101, 102, 107, 200].map(headingsBeside), [
    "model [ms],error,runs",
    "model [ms],error",
    "model [ms],error",
    "model,error",
    "model",
    "model",
  ]);
});
