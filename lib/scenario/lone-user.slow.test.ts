/**
 * For one user and no other load, a default model must be within 10% of the simulation, or name an omission whose
 * removal closes the gap.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sampled } from "../cases.fixture.ts";
import { deterministic, meanOf } from "../core/distributions.ts";
import { DomainError, UsageError } from "../core/errors.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { DEFAULT_TOLERANCE } from "../measure/comparison/comparison.ts";
import { usersAt } from "../measure/comparison/operational-laws.ts";
import { productIndex } from "../products/index.ts";
import { protocolIndex } from "../protocols/index.ts";
import { Study } from "../study/study.ts";
import { defaultModels } from "./default-models.ts";
import { scenario } from "./scenario.ts";

interface Case {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

/** Removes a feature from a case, given the simulated latency. The model is then evaluated again too. */
const REMOVALS: Readonly<Record<string, (one: Case, latency: number) => Case>> = {
  "requests timed by replies": ({ system, workload }, latency) => ({
    system,
    workload: {
      ...workload,
      clients: usersAt(workload.clients, 1).map(({ at }) => ({ at, share: 1 })),
      arrivals: { process: "poisson", rate: 1 / Math.max(latency, 0.5) },
    },
  }),
  "unequal links": ({ system, workload }) => {
    const { oneWay } = system.network;
    const delay = deterministic(Math.max(...oneWay.flat().map(meanOf))).spec;
    const network = { ...system.network, oneWay: oneWay.map((row) => row.map(() => delay)) };
    return { system: { ...system, network }, workload };
  },
};

/** Returns the misses of the default models, the features that they name, and the simulated latency. */
async function judged(
  one: Case,
  operations: number,
): Promise<{ misses: string[]; named: string[]; latency: number }> {
  const compared = defaultModels([{ point: {}, ...one }]);
  if (compared.length === 0) return { misses: [], named: [], latency: 0 };
  const { rows } = await new Study(one, {
    factors: [],
    filters: [],
    compared,
    defaultMachines: ["egress", "ingress", "disk", "payload"],
  }).run({
    seed: 1,
    workers: 1,
    progress: false,
    histories: false,
    runs: 5,
    operations,
    warmUp: { rule: "fixed", operations: 10 },
  });
  const [{ comparisons, measures }] = rows;
  const missed = comparisons.filter(
    ({ verdict, error }) => verdict !== null && !(Math.abs(error ?? 1) <= DEFAULT_TOLERANCE),
  );
  return {
    misses: missed.map(({ model, measure, error }) => `${model} misses ${measure} by ${error?.toFixed(2)}`),
    named: [...new Set(missed.flatMap(({ notRepresented }) => notRepresented))],
    latency: measures.clientLatency?.mean ?? 0,
  };
}

/** Returns null if the system has no clients or rejects the testbed. */
function loneUser(name: string, testbed: string | undefined): Case | null {
  if (!hasClients(scenario(name).workload())) return null;
  try {
    const described = scenario(name, { users: 1, ...(testbed && { testbed }) });
    return { system: described.system(), workload: described.workload() };
  } catch (error) {
    if (testbed !== undefined && (error instanceof DomainError || error instanceof UsageError)) return null;
    throw error;
  }
}

for (const [i, name] of [...protocolIndex.keys(), ...productIndex.keys()].entries())
  test(`the default model of ${name} predicts a lone user, or names the cause of its miss`, async () => {
    for (const testbed of [undefined, ...sampled(["lan", "zones", "regions"], 3, i)]) {
      const one = loneUser(name, testbed);
      if (one === null) continue;
      const { misses, named, latency } = await judged(one, 60);
      let open = misses;
      for (const feature of named.filter((name) => name in REMOVALS)) {
        if (open.length === 0) break;
        const without = await judged(REMOVALS[feature](one, latency), 200);
        assert.ok(without.latency > 0, `no model applies without ${feature}`);
        open = without.misses;
      }
      assert.deepEqual(
        open,
        [],
        `on ${testbed ?? "the defaults"}, it names [${named}]: ${misses.join("; ")}`,
      );
    }
  });
