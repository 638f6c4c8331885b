import assert from "node:assert/strict";
import { test } from "node:test";
import { chart } from "./chart.ts";
import { IS_EDITED } from "./drawing.ts";
import { watchInput } from "./watch-input.ts";

test("any change within plain data is noticed, and an instance may always have changed", () => {
  const input = () => ({ series: [{ y: [1, Number.NaN] }], samples: Float64Array.of(1) });
  const after = (change: (given: ReturnType<typeof input>) => unknown): boolean => {
    const given = input();
    const mayDiffer = watchInput(given);
    change(given);
    return mayDiffer();
  };
  assert.ok(!after(() => {}));
  assert.ok(after(({ series }) => series[0].y.reverse()));
  assert.ok(after(({ samples }) => samples.fill(2)));
  assert.ok(after((given) => Reflect.deleteProperty(given, "samples")));
  assert.ok(watchInput({ counts: new Map() })());
});

test("a chart detects an edit by hand without drawing, and is not redrawn from a changed input", () => {
  let drawings = 0;
  const y = [1, 2];
  const figure = chart("test", ["y"], { title: "", y }, (_, input) => {
    drawings++;
    return { data: [{ type: "scatter", y: [...input.y] }], layout: { width: 300, height: 200 }, config: {} };
  });
  const isEdited: () => boolean = Reflect.get(figure, IS_EDITED);
  const built = drawings;
  assert.equal(isEdited(), false);
  Object.assign(figure.layout, { width: 301 });
  assert.deepEqual([isEdited(), drawings], [true, built]);
  Object.assign(figure.layout, { width: 300 });
  y.push(3);
  assert.equal(isEdited(), true);
});
