import assert from "node:assert/strict";
import { test } from "node:test";
import { tornadoFigure } from "./tornado.ts";

test("a tornado chart has a y label only if one is given", () => {
  const ends = [
    { label: "low", value: 1 },
    { label: "high", value: 3 },
  ] as const;
  const input = { title: "T", x: { name: "cost" }, centre: 2, bars: [{ name: "rate", ends }] };
  assert.equal(tornadoFigure(input).layout.yaxis?.title, undefined);
  assert.equal(tornadoFigure({ ...input, yLabel: "setting" }).layout.yaxis?.title?.text, "setting");
});
