import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../index.ts";

const build = (name: string, settings: object): unknown =>
  study(scenario(name, settings as never)).systemAt({});

test("a term of the literature leads to its setting or policy", () => {
  assert.throws(() => build("balancer", { policy: "power-of-two" }), /did you mean d-choices\?/);
  assert.throws(() => build("quorum-store", { readQuorum: 2 }), /did you mean read\?/);
  assert.throws(() => build("quorum-store", { writeQuorum: 2 }), /did you mean write\?/);
});
