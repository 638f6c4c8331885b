import assert from "node:assert/strict";
import { test } from "node:test";
import { declaredIn } from "./cell-parameters.ts";
import { parameterKnob } from "./parameter-knobs.ts";

const knobOf = (line: string) => parameterKnob(declaredIn(line)[0]);

test("a slider's range comes from the comment or the value, and edits keep the code's unit", () => {
  const ends = (line: string): unknown => {
    const found = knobOf(line);
    return found === null ? null : [found.text, found.knob.min, found.knob.max, found.knob.whole ?? false];
  };
  assert.deepEqual(ends("let nodes = 5;"), ["5", 1, 15, true]);
  assert.deepEqual(ends("let nodes = 5; // machines, 3 to 9"), ["5", 3, 9, true]);
  assert.deepEqual(ends("let rate = 2_000;"), ["2000", 200, 20_000, false]);
  assert.deepEqual(ends("let loss = 0.2;"), ["0.2", 0.02, 1, false]);
  assert.deepEqual(ends("let rtt = ms(20); // 1 to 300 ms"), ["20 ms", 0.001, 0.3, false]);
  for (const line of ['let name = "raft";', "let full = true;", "let all = [1, 2];", "let x = f(2);"])
    assert.equal(ends(line), null, line);
  assert.equal(knobOf("let rtt = ms(20);")?.code("0.5 s"), "ms(500)");
  assert.equal(knobOf("let size = KiB(1);")?.code("2048 B"), "KiB(2)");
});
