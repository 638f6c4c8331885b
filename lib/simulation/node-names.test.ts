import assert from "node:assert/strict";
import { test } from "node:test";
import { nodeNames } from "./node-names.ts";

test("node labels include the role and the site only if those differ between nodes", () => {
  const protocol = { role: (node: number) => (node < 2 ? "server" : "client") };
  assert.deepEqual(nodeNames({}, {}, ["Oslo", "Oslo"]), ["node 0", "node 1"]);
  assert.deepEqual(nodeNames(protocol, {}, ["LAN", "LAN"]), ["node 0", "node 1"]);
  assert.deepEqual(nodeNames(protocol, {}, ["Oslo", "Rome", "Rome"]), [
    "node 0 (server, Oslo)",
    "node 1 (server, Rome)",
    "node 2 (client, Rome)",
  ]);
});
