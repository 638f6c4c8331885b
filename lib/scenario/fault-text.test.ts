import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../core/spec/faults.ts";
import { readFaults } from "./fault-text.ts";

test("a time may have a space before its unit", () => {
  assert.deepEqual(
    readFaults(["crash at=2 s node=1 lasts=500 ms"]),
    readFaults(["crash at=2s node=1 lasts=500ms"]),
  );
});

test("a site's name may have spaces", () => {
  for (const site of ["zone b", '"zone b"'])
    assert.deepEqual(readFaults([`crash node=each site=${site} at=1 s`]), [
      fault.crash({ node: "each", site: "zone b", at: 1 }),
    ]);
});
