import assert from "node:assert/strict";
import { test } from "node:test";
import { hits, stemOf, subjectOf } from "./search-words.ts";

test("inflected forms share a stem, but short nouns keep their endings", () => {
  assert.equal(stemOf("balancing"), stemOf("balancer"));
  assert.deepEqual(["retries", "leaders", "loss"].map(stemOf), ["retry", "leader", "loss"]);
});

test("a question is reduced to its keywords, unless it has none", () => {
  assert.deepEqual(subjectOf("How many servers do I need?"), ["servers"]);
  assert.deepEqual(subjectOf("what if"), ["what", "if"]);
});

test("words match by stem, by prefix, within a camel-case name, and in British spelling", () => {
  const text = "TrueTime bounds the utilisation of a balancer";
  assert.equal(hits(["balancing", "bou", "time", "truetime", "utilization"], text), 5);
  assert.equal(hits(["quorum", "lancer"], text), 0);
});
