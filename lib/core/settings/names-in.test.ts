import assert from "node:assert/strict";
import { test } from "node:test";
import { namesIn } from "./names-in.ts";

test("a name may contain a comma, with or without quotes", () => {
  const count = /=[^=]*$/;
  const capital = ["Washington, D.C.=1", "Oslo=2"];
  assert.deepEqual(namesIn("Washington, D.C.=1,Oslo=2", count), capital);
  assert.deepEqual(namesIn('"Washington, D.C."=1, Oslo=2', count), capital);
  assert.deepEqual(namesIn("Tokyo", count), ["Tokyo"]);
  assert.deepEqual(namesIn("Tokyo=1,Oslo", count), ["Tokyo=1", "Oslo"]);
  const sites = ["Washington, D.C.", "Oslo", "node 1"];
  assert.deepEqual(namesIn("Washington, D.C.,Oslo", sites), ["Washington, D.C.", "Oslo"]);
  assert.deepEqual(namesIn('node 1, "Washington, D.C."', sites), ["node 1", "Washington, D.C."]);
  assert.deepEqual(namesIn("Olso,Oslo", sites), ["Olso", "Oslo"]);
  assert.deepEqual(namesIn("Oslo,,Lima", ["Oslo", "Lima"]), ["Oslo", "", "Lima"]);
});
