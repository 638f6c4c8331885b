/** Tests the registry of user-defined protocols. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { require as requireWithTsx } from "tsx/cjs/api";
import { type OwnProtocol, ownProtocol, registerProtocol } from "./registry.ts";

test("a protocol that the CommonJS copy of the library registers is known to the ES module copy", () => {
  const copy = requireWithTsx("./registry.ts", import.meta.url) as {
    readonly registerProtocol: typeof registerProtocol;
  };
  assert.notEqual(copy.registerProtocol, registerProtocol);
  const own = { protocol: { name: "from-a-copy" }, mutants: [], place: undefined } as unknown as OwnProtocol;
  copy.registerProtocol(own);
  assert.equal(ownProtocol("from-a-copy"), own);
});
