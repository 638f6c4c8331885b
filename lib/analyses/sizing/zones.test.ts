import assert from "node:assert/strict";
import { test } from "node:test";
import { deployment, stub } from "../../measure/diagnosis/runs.fixture.ts";
import { placementText, replicasByZone } from "./zones.ts";

test("replicas are counted by zone and role, without nodes that are down or have no zone", () => {
  const system = stub({
    role: (node) => (node < 3 ? "web" : "db"),
    deployment: deployment({ zones: () => [null, "a", "a", "a", "b"] }),
  });
  assert.deepEqual(placementText(system), "a: web 2, db 1; b: db 1");
  assert.deepEqual(replicasByZone(system, [1, 3, 4]), new Map([["a", new Map([["web", 1]])]]));
});
