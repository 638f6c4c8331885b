import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { isAboutStalls } from "./caveats.ts";
import { productCostWarnings } from "./product-costs.ts";
import { asProduct, lan, PLAIN } from "./runs.fixture.ts";

const warningsOf = (system: SystemSpec, payload = 1e6) =>
  productCostWarnings({ system, workload: workload.poisson(1, { payload }) });
const stalling = { ...PLAIN, cpu: { ...PLAIN.cpu, stalls: { lasts: PLAIN.cpu.send, every: 1 } } };

test("a product with clients gets a warning unless its stalls are described", () => {
  assert.deepEqual(warningsOf(asProduct(PLAIN)).map(isAboutStalls), [true]);
  assert.deepEqual([warningsOf(PLAIN), warningsOf(asProduct(stalling))], [[], []]);
  assert.deepEqual(productCostWarnings({ system: asProduct(PLAIN), workload: NO_CLIENTS }), []);
});

test("pacing is mentioned only if the product chose it and large messages cross the network", () => {
  const paced = (nodes: number, pacing: "bbr" | "none", preset = ["pacing"]) =>
    asProduct({ ...stalling, network: { ...lan(nodes), pacing } }, { preset });
  assert.deepEqual(warningsOf(paced(2, "bbr")).map(isAboutStalls), [false]);
  assert.deepEqual(warningsOf(paced(2, "bbr"), 100), []);
  for (const system of [paced(1, "bbr"), paced(2, "none"), paced(2, "bbr", [])])
    assert.deepEqual(warningsOf(system), []);
});
