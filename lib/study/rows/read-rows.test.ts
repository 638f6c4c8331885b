import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { readRows } from "./read-rows.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-read-rows-"));
after(() => rmSync(folder, { recursive: true }));

function read(name: string, text: string): ReturnType<typeof readRows> {
  writeFileSync(join(folder, name), text);
  return readRows(join(folder, name));
}

test("addresses, versions, dates, and lists stay text, and do not change the numbers beside them", () => {
  const labels = [
    "10.0.0.1|10.0.0.2",
    "192.168.100.101|192.168.100.102",
    "3.4.27|3.5",
    "04.03.2026|05.03.2026",
    "1,2,3|4,5,6",
    "1 2|3 4",
  ];
  for (const [a, b] of labels.map((pair) => pair.split("|")))
    for (const ms of [1.125, 5.5])
      assert.deepEqual(read("a.csv", `label,nodes,rtt\n"${a}",3,${ms}\n"${b}",5,2.250\n`), [
        { label: a, nodes: 3, rtt: ms },
        { label: b, nodes: 5, rtt: 2.25 },
      ]);
});

test("numbers keep their groups of thousands, signs, and exponents", () => {
  const forms = {
    "1.234.567": 1234567,
    "1,234,567.5": 1234567.5,
    "1.234,5": 1234.5,
    "1 234,5": 1234.5,
    "1'234": 1234,
    "−,5": -0.5,
    "2.E3": 2000,
  };
  for (const [text, value] of Object.entries(forms))
    assert.deepEqual(
      read("b.csv", `name;value\na;${text}\nb;7\n`).map((row) => row.value),
      [value, 7],
      text,
    );
});

test("numerals in JSON strings become numbers, unless distinct ones would merge", () => {
  const text = '[{"version":"1.1","ms":"5"},{"version":"1.10","ms":"5"}]';
  assert.deepEqual(read("c.json", text), [
    { version: "1.1", ms: 5 },
    { version: "1.10", ms: 5 },
  ]);
});
