import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { sha256, sha256Hex } from "./sha256.ts";

test("SHA-256 matches the FIPS example, and Node's crypto for various lengths and characters", () => {
  // FIPS 180-4, example "abc".
  assert.equal(sha256Hex("abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  for (const text of ["", "é😀", "x".repeat(55), "x".repeat(56), "x".repeat(1000)])
    assert.deepEqual(Buffer.from(sha256(text)), createHash("sha256").update(text).digest());
});
