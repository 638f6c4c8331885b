/** A protocol's default run length applies only to the kind of run that it was meant for. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed } from "../protocols/index.ts";
import { readSimulateInput } from "./input.ts";

const read = (name: string, ...settings: string[]) => readSimulateInput(protocolNamed(name), settings);

test("a default horizon is dropped when there are clients", () => {
  for (const name of ["block-store", "proof-of-work", "proof-of-stake", "swim", "failure-detector"]) {
    assert.ok((read(name).horizon ?? 0) > 0, name);
    const { horizon, used } = read(name, "clients=node 1", "rate=1/s");
    assert.deepEqual([horizon, used.some(({ key }) => key === "horizon")], [null, false], name);
  }
  // An explicit horizon must be passed on, so that the study can reject it.
  assert.equal(read("block-store", "clients=node 1", "horizon=5s").horizon, 5);
});

test("a default number of operations is dropped when there are no clients", () => {
  assert.equal(read("job-scheduler").operations, 500);
  assert.equal(read("job-scheduler", "clients=none", "horizon=5s").operations, null);
});
