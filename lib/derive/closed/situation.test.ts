import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf, textOf } from "./algebra.ts";
import { withFields } from "./situation.ts";

test("an eighth of a header of 64 B is a field, and whole or half headers stay", () => {
  const written = (text: string): string => textOf(withFields(termOf(text), 64));
  assert.equal(written("(nodes / 8 + 2) * header"), "nodes * fieldSize + 2 * header");
  assert.equal(written("payload + 3 * nodes * header / 8"), "payload + 3 * nodes * fieldSize");
  for (const text of ["(nodes - 1) * header", "nodes * header / 2"]) assert.equal(written(text), text);
});
