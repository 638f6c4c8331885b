/** Tests the backend that uses worker threads. */
import assert from "node:assert/strict";
import { syncBuiltinESMExports } from "node:module";
import { test } from "node:test";
import v8 from "node:v8";
import { tuneNewThreads } from "./threads.ts";

test("threads are tuned where the runtime allows it, and a runtime without V8 flags is not an error", (t) => {
  const { mock } = t.mock.method(v8, "setFlagsFromString", () => {});
  syncBuiltinESMExports();
  tuneNewThreads(1024);
  assert.deepEqual(mock.calls.at(-1)?.arguments, ["--no-concurrent-recompilation"]);
  mock.mockImplementation(() => {
    throw new Error("node:v8 setFlagsFromString is not yet implemented in Bun.");
  });
  assert.doesNotThrow(() => tuneNewThreads(1024));
});
