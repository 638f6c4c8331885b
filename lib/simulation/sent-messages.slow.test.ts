/**
 * Tests that `sentByKind` sums to `sent`: it excludes local messages and includes lost and in-flight ones.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../core/spec/faults.ts";
import { cpu } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { ms, us } from "../core/units.ts";
import { protocolIndex, protocolNamed } from "../protocols/index.ts";
import { buildSystem } from "../protocols/system.ts";
import { type RunResult, simulateRun } from "./timed/run.ts";

const sum = (counts: Readonly<Record<string, number>>): number =>
  Object.values(counts).reduce((total, count) => total + count, 0);

function run(name: string, given: object): RunResult["messages"] {
  const protocol = protocolNamed(name);
  const system = buildSystem(protocol, { network: networks.lan({ nodes: 5, rtt: ms(2) }), ...given });
  const load = workload.poisson(200, { reads: 0.5, keys: 5, timeout: 1 });
  return simulateRun(protocol, system, load, { seed: 1, operations: 100, maxSeconds: 10 }).messages;
}

test("counts by kind sum to the total when the commit coordinator is also a participant", () => {
  const { sent, sentByKind } = run("atomic-commit", { colocated: true });
  assert.equal(sum(sentByKind), sent);
});

test("counts by kind sum to the total for every protocol, with one or two cores and with faults", () => {
  const two = cpu({ receive: us(50), send: us(50), cores: 2 });
  const faults = [
    fault.loss({ probability: 0.02 }),
    fault.duplication({ probability: 0.02 }),
    fault.crash({ node: 1, at: 0.1, lasts: 0.1 }),
  ];
  for (const { name, durable } of protocolIndex.values())
    for (const given of [{}, { cpu: two }, ...(durable === undefined ? [] : [{ cpu: two, faults }])]) {
      const { sent, sentByKind } = run(name, given);
      assert.equal(sum(sentByKind), sent, `${name} ${Object.keys(given)}`);
    }
});
