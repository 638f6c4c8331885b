/**
 * Runs every protocol in extreme conditions: on one node, nearly idle, overloaded, and with 50% message loss.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DomainError, LimitError, UsageError } from "../core/errors.ts";
import { fault } from "../core/spec/faults.ts";
import { cpu } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { ms } from "../core/units.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../simulation/timed/run.ts";
import { protocolIndex } from "./index.ts";
import { buildSystem } from "./system.ts";

interface Edge {
  readonly nodes: number;
  readonly rate: number;
  readonly loss?: number;
}
const EDGES: Readonly<Record<string, Edge>> = {
  "one node": { nodes: 1, rate: 100 },
  "nearly idle": { nodes: 6, rate: 10 },
  overloaded: { nodes: 6, rate: 2e5 },
  "half of the messages lost": { nodes: 6, rate: 100, loss: 0.5 },
};
const OPERATIONS = 40;

/** Returns null if the protocol rejects a single node, or if the overload makes the run exceed a limit. */
function run(protocol: AnyProtocol, { nodes, rate, loss }: Edge): RunResult | null {
  const faults = loss === undefined ? [] : [fault.loss({ probability: loss })];
  const network = networks.lan({ nodes, rtt: ms(0.5), bandwidth: 1e9 });
  try {
    const system = buildSystem(protocol, { network, cpu: cpu({ receive: "5 us", send: "5 us" }), faults });
    return simulateRun(protocol, system, workload.poisson(rate, { payload: 1024, timeout: 1 }), {
      seed: 1,
      operations: OPERATIONS,
      warmUp: 10,
      maxSeconds: (20 * OPERATIONS) / rate,
    });
  } catch (error) {
    if (error instanceof LimitError && rate > 1e5) return null;
    assert.ok(nodes === 1 && (error instanceof DomainError || error instanceof UsageError), `${error}`);
    assert.match(`${error}`, /nodes|servers|masters|replicas|acceptors/);
    return null;
  }
}

for (const [name, edge] of Object.entries(EDGES))
  test(`${name}: every protocol terminates, with finite metrics and fractions between 0 and 1`, () => {
    for (const protocol of protocolIndex.values()) {
      const result = run(protocol, edge);
      if (result === null) continue;
      const { cpu: processors, egress, ingress } = result.utilisation;
      const shares = [...processors, ...egress, ...ingress];
      for (const [measure, value] of Object.entries(result.own)) {
        if (value === null || Number.isNaN(value)) continue;
        assert.ok(value >= 0 && value < Number.POSITIVE_INFINITY, `${protocol.name}: ${measure} is ${value}`);
        if (/Share$|^availability$|^residue$/.test(measure)) shares.push(value);
      }
      for (const share of shares) assert.ok(share >= 0 && share <= 1 + 1e-9, `${protocol.name}: ${share}`);
    }
  });
