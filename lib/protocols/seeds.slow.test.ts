/**
 * Checks that all randomness derives from the run's seed: different seeds differ, and the same seed repeats
 * exactly.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { ms } from "../core/units.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../simulation/timed/run.ts";
import { protocolIndex } from "./index.ts";
import { buildSystem } from "./system.ts";

const OPERATIONS = 150;
/** A probability that makes the measured fractions neither 0 nor 1. */
const CHANCE = 0.3;

/** Returns the protocol's probability settings. Each is tested alone, because some are mutually exclusive. */
const chancesOf = ({ parameters }: AnyProtocol): string[] =>
  Object.keys(parameters).filter((name) => {
    const setting = parameters[name];
    return "min" in setting && setting.dimension === "one" && setting.min === 0 && setting.max === 1;
  });

interface Tried {
  readonly given: object;
  readonly reads: number;
  readonly rate: number;
}

function run(protocol: AnyProtocol, { given, reads, rate }: Tried, seed: number): RunResult {
  const system = buildSystem(protocol, {
    network: networks.lan({ nodes: 5, rtt: ms(2), jitter: 0.5 }),
    ...given,
  });
  const load = workload.poisson(rate, { reads, keys: 5 });
  return simulateRun(protocol, system, load, {
    seed,
    operations: OPERATIONS,
    maxSeconds: (10 * OPERATIONS) / rate,
  });
}

/** Returns a run's metrics and its fraction of failed operations. */
const valuesOf = ({ own, operations }: RunResult): Record<string, number> => ({
  ...own,
  failedShare: operations.failed / operations.issued,
});

/**
 * Deterministic metrics. Mutual exclusion takes a fixed number of messages, and one round trip without
 * contention.
 */
const CERTAIN = ["messagesPerEntry", "timeToEnter"];

for (const protocol of protocolIndex.values())
  test(`${protocol.name}: all randomness derives from the seed`, () => {
    const tried: Tried[] = [{ given: {}, reads: 0.5, rate: 200 }];
    // Use sparse writes only. Other randomness could mask a choice that depends on the operation ID instead
    // of the seed.
    for (const name of chancesOf(protocol)) tried.push({ given: { [name]: CHANCE }, reads: 0, rate: 2 });
    for (const one of tried) {
      const runs = [1, 2, 3].map((seed) => run(protocol, one, seed));
      const [first, ...others] = runs.map(valuesOf);
      for (const [name, value] of Object.entries(first)) {
        // An integer is either deterministic or counts events that did not occur.
        if (Number.isNaN(value) || Number.isInteger(value) || CERTAIN.includes(name)) continue;
        assert.ok(
          others.some((other) => other[name] !== value),
          `${name} is ${value} for every seed with ${JSON.stringify(one.given)}`,
        );
      }
      assert.equal(JSON.stringify(run(protocol, one, 1)), JSON.stringify(runs[0]));
    }
  });
