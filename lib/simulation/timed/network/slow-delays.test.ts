import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../../core/distributions.ts";
import { randomStreams } from "../../../core/random/random.ts";
import { networks } from "../../../core/spec/networks.ts";
import { slow } from "../../../slow.fixture.ts";
import { Network } from "./network.ts";

/** Sends 1,000 messages per second over one in-order link. Returns their delays, and the link. */
function sent(options: { readonly jitterPeriod?: number }): [delays: number[], Network] {
  const spec = networks.lan({ nodes: 2, oneWay: exponential(0.005), ...options });
  const network = new Network(spec, [], randomStreams(1).stream("links"));
  return [Array.from({ length: 400_000 }, (_, i) => network.send(0, 1, 0, i / 1000) - i / 1000), network];
}

const mean = (values: readonly number[]): number => values.reduce((a, b) => a + b) / values.length;

slow("a new delay for every message inflates the mean, and the link counts by how much", () => {
  const [delays, { heldSeconds, flightSeconds }] = sent({});
  assert.ok(mean(delays) > 0.01);
  assert.ok(Math.abs((0.005 * (1 + heldSeconds / flightSeconds)) / mean(delays) - 1) < 0.01);
});

test("a delay that lasts for a period keeps the stated mean", () => {
  const [delays] = sent({ jitterPeriod: 0.2 });
  // The 2,000 periods give a standard error of 2.2%, and the waits after a drop add about 1%.
  assert.ok(Math.abs(mean(delays) / 0.005 - 1) < 0.08, `${mean(delays)}`);
  const changes = delays.filter((delay, i) => delay > delays[i - 1] + 1e-9).length;
  assert.ok(Math.abs(changes - 1000) < 60, `${changes}`);
});
