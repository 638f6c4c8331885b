import assert from "node:assert/strict";
import { test } from "node:test";
import { KvCache, type SharedPart, Span } from "./kv-cache.ts";

const PREFIX: SharedPart = { id: 1, tokens: 10 };
const QUESTION: SharedPart = { id: 2, tokens: 4 };
const PROMPT = [PREFIX, QUESTION];
const MEMORY = 20;

/** Returns a cache in which a request with 3 tokens of its own has prefilled its prompt. */
function running(): KvCache {
  const cache = new KvCache();
  cache.use(PROMPT);
  cache.grow(3, MEMORY);
  cache.reached(PROMPT, 17);
  return cache;
}

test("a shared part is stored once, and is found as far as it has been prefilled", () => {
  const cache = new KvCache();
  assert.deepEqual([cache.needed(PROMPT), cache.found(PROMPT)], [14, 0]);
  cache.use([PREFIX]);
  assert.equal(cache.needed(PROMPT), 4);
  cache.use(PROMPT);
  const found = [6, 12, 3, 99].map((read) => {
    cache.reached(PROMPT, read);
    return cache.found(PROMPT);
  });
  assert.deepEqual([found, cache.held], [[6, 12, 12, 14], 14]);
  assert.equal(cache.found([{ id: 3, tokens: 5 }, QUESTION]), 0);
  cache.release(PROMPT, new Span("none", 0));
  assert.equal(cache.held, 10);
});

test("new tokens take unused space, then a request's own tokens, then its question, and last its prefix", () => {
  const cache = running();
  cache.release(PROMPT, new Span("none", 3));
  assert.equal(cache.held, 0);
  const states = [6, 1, 3, 4, 6].map((tokens) => {
    cache.grow(tokens, MEMORY);
    return `${cache.found(PROMPT)} in ${cache.sharedParts}`;
  });
  assert.deepEqual(states, ["14 in 2", "13 in 2", "10 in 1", "6 in 1", "0 in 0"]);
});

test("a preempted request takes back the tokens that were not overwritten", () => {
  const cache = running();
  const own = new Span("preempted", 3);
  cache.release(PROMPT, own);
  cache.grow(4, MEMORY);
  assert.deepEqual([cache.resume(own), cache.held], [2, 6]);
  cache.grow(1, MEMORY);
  assert.equal(cache.found(PROMPT), 13);
});

test("the freed tokens of several requests all go before a prefix that was freed later", () => {
  const cache = running();
  for (const tokens of [1, 1]) cache.release([], new Span("none", tokens));
  cache.release(PROMPT, new Span("none", 1));
  cache.grow(7, MEMORY);
  assert.equal(cache.found(PROMPT), 13);
});
