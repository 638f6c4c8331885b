/** Tests the proof-of-stake time to finality against hand calculations, and the conditions that halt it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { systemBuilder } from "../../system.ts";
import { proofOfStake } from "./proof-of-stake.ts";

const build = systemBuilder(proofOfStake);
const EPOCH = 32 * 12;

function run(epochs: number, given: Partial<Parameters<typeof build>[0]> = {}): RunResult {
  const system = build({ network: networks.lan({ nodes: 32, rtt: 0.2 }), ...given });
  return simulateRun(erased(proofOfStake), system, null, { seed: 1, maxSeconds: epochs * EPOCH + 1 });
}
const finalEpoch = ({ outcome }: RunResult): number => Number(outcome["Final epoch"]);

slow("a block is final after 64 to 95 slots, on average 79.5", () => {
  const result = run(60);
  assert.equal(finalEpoch(result), 58);
  assert.ok(Math.abs(result.own.finalityTime / (79.5 * 12) - 1) < 0.01, `${result.own.finalityTime}`);
});

test("with fewer than two thirds of the votes, the chain grows but nothing is finalized", () => {
  assert.equal(finalEpoch(run(10, { offline: 0.3 })), 8);
  const stopped = run(10, { offline: 0.4 });
  assert.equal(finalEpoch(stopped), 0);
  assert.ok(stopped.messages.sentByKind.block > 0);
});

test("finality stops only if more than a third of the validators are offline", () => {
  const network = networks.lan({ nodes: 30, rtt: 0.2 });
  assert.ok(finalEpoch(run(6, { network, offline: 10 / 30 })) > 0);
  assert.equal(finalEpoch(run(6, { network, offline: 11 / 30 })), 0);
});

slow("an even partition halts finality until it heals", () => {
  const half = Array.from({ length: 16 }, (_, node) => node);
  const groups = [half, half.map((node) => node + 16)];
  const faults = [fault.partition({ groups, at: 4.5 * EPOCH, lasts: 4 * EPOCH })];
  const during = run(8, { faults: [fault.partition({ groups, at: 4.5 * EPOCH, lasts: 4 * EPOCH })] });
  assert.equal(finalEpoch(during), 3);
  assert.ok(finalEpoch(run(14, { faults })) >= 11);
});
