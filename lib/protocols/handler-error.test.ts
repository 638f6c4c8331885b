import assert from "node:assert/strict";
import { test } from "node:test";
import { EngineError } from "../core/errors.ts";
import { randomStreams } from "../core/random/random.ts";
import { defineProtocol } from "./define-protocol.ts";
import { thrownByHandler } from "./handler-error.ts";

test("a call of an unknown method of context.random lists the known ones", () => {
  const { protocol } = defineProtocol({ name: "dice", boot: () => ({}), request(): void {}, messages: {} });
  const context: { readonly random: object } = { random: randomStreams(1).stream("dice") };
  assert.throws(
    () => (context.random as { int(n: number): number }).int(3),
    (error: unknown) =>
      thrownByHandler(protocol, error, []).endsWith(
        "context.random.int is not a function (its methods are uniform, integer, exponential, and normal)",
      ),
  );
});

test("an error of the engine is not blamed on a handler", () => {
  const { protocol } = defineProtocol({ name: "zeno", boot: () => ({}), request(): void {}, messages: {} });
  const error = new EngineError("zeno: simulated time must advance");
  assert.equal(thrownByHandler(protocol, error, []), error.message);
});
