import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolCodes } from "./protocol-code.ts";

let count = 0;

/** Returns the warnings and the journal of a job whose protocol calls `read`. */
function jobOf(read: () => unknown): { readonly lines: string[]; readonly journal: string | null } {
  const name = `unseeded${count++}`;
  const lines = [] as string[];
  defineProtocol({ name, boot: () => ({}), request: () => void read(), messages: {} } as never);
  const { journal } = protocolCodes("study", [name], { journal: "runs", warn: (line) => lines.push(line) });
  return { lines, journal };
}

slow("a handler that uses Math.random or the real clock gets one warning and no journal", () => {
  const { random } = Math;
  for (const [read, expected] of [
    [() => Math.random() + Math.random(), /uses Math\.random, .*seed.*context\.random.*journal/],
    [() => new Date().getMilliseconds(), /uses Date, /],
    [() => random(), /uses Math\.random, /],
    [() => Date.now() + performance.now(), /uses Date\.now and performance\.now, .*context\.localTime/],
  ] as const) {
    const { lines, journal } = jobOf(read);
    assert.deepEqual([lines.length, journal], [1, null]);
    assert.match(lines[0], expected);
  }
});

test("a value that the script drew before the runs gets no warning", () => {
  const drawn = Math.random();
  const day = new Date();
  assert.deepEqual(
    jobOf(() => Math.round(drawn) + day.getDay()),
    { lines: [], journal: "runs" },
  );
});
