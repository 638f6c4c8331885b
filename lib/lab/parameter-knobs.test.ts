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
  for (const [line, ...expected] of [
    ["5; // 3 to 9 servers", "5", 3, 9, true],
    ["5; // 3-9", "5", 3, 9, true],
    ["5 // 3 to 9.", "5", 3, 9, true],
    ["500; // 100 to 900/s", "500", 100, 900, true],
    ["2000; // 1,000 to 5,000", "2000", 1000, 5000, true],
    ["0.5; // 0 to 0.9", "0.5", 0, 0.9, false],
    ["0; // 0 to 1", "0", 0, 1, false],
    ["1; // 0.5 to 2", "1", 0.5, 2, false],
    ["0; // -5 to 5", "0", -5, 5, true],
    ["0.5; // 10 to 90%", "0.5", 0.1, 0.9, false],
    ["50; // 10% to 90%", "50", 10, 90, true],
    ["0.002; // 1 to 20 ms", "0.002", 0.001, 0.02, false],
    ["ms(0); // 0 to 5 ms", "0 s", 0, 0.005, false],
    ["ms(2); // 1 to 20", "2 ms", 0.001, 0.02, false],
    ['"2 ms"; // 500 us to 1 s', "2 ms", 0.0005, 1, false],
  ])
    assert.deepEqual(ends(`let x = ${line}`), expected, String(line));
  assert.equal(knobOf('let rtt = "2 ms";')?.code("3 ms"), '"3 ms"');
  for (const line of [
    'let id = "7";',
    'let name = "raft";',
    "let full = true;",
    "let all = [1, 2];",
    "let x = f(2);",
  ])
    assert.equal(ends(line), null, line);
  assert.equal(knobOf("let rtt = ms(20);")?.code("0.5 s"), "ms(500)");
  assert.equal(knobOf("let size = KiB(1);")?.code("2048 B"), "KiB(2)");
});
