/** Checks the format version of a deployment's description, on each way to open one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { services } from "../protocols/services/describe-services.ts";
import { readSystem } from "./systems.ts";

const web = { steps: [{ work: "1 ms" }] };
const fromText = (description: object, ...settings: string[]): unknown =>
  readSystem("test", "services", [`services=${JSON.stringify(description)}`, ...settings]).system.network;
const fromObject = (description: object): unknown => services(JSON.parse(JSON.stringify(description)));

test("a description without a format version is version 1", () => {
  for (const settings of [[], ["web.replicas=2"], ["cores=2"]])
    assert.deepEqual(fromText({ format: 1, web }, ...settings), fromText({ web }, ...settings));
  assert.deepEqual(fromObject({ format: 1, web }), fromObject({ web }));
  assert.deepEqual(fromText({ format: web }), fromText({ web }));
});

test("a newer description is rejected before its unknown fields are", () => {
  const message =
    "services: format must be at most 1, got 2: this file was written by a newer version of Protolab";
  for (const open of [fromText, fromObject])
    assert.throws(() => open({ format: 2, web: { lanes: [] } }), { message });
});
