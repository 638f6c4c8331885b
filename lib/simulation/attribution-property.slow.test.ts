/**
 * Property test: latency components sum to the latency, for every protocol under random settings and loads.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Distribution, exponential, lognormal } from "../core/distributions.ts";
import { DomainError, LimitError } from "../core/errors.ts";
import { type RandomStream, randomStreams } from "../core/random/random.ts";
import { isData } from "../core/settings/data-settings.ts";
import type { Parameter } from "../core/settings/parameters.ts";
import { cpu, disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { workload } from "../core/spec/workloads.ts";
import { Mbps, ms, type Seconds, us } from "../core/units.ts";
import { protocolIndex } from "../protocols/index.ts";
import { buildSystem } from "../protocols/system.ts";
import type { AnyProtocol } from "./protocol.ts";
import { OK } from "./timed/history.ts";
import { type RunResult, simulateRun } from "./timed/run.ts";

/** Number of systems per protocol. All protocols share a fixed budget. */
const SYSTEMS = Math.ceil(120 / protocolIndex.size);
/** The test fails if a protocol rejects this many random settings in a row. */
const DRAWS = 2000;

const one = <T>(random: RandomStream, ...choices: readonly T[]): T => choices[random.integer(choices.length)];

/**
 * Draws a plausible value for a setting: any choice or flag, a small integer, or a time on this network's
 * scale.
 */
function value(random: RandomStream, parameter: Parameter): unknown {
  if (parameter.kind === "boolean") return random.integer(2) === 1;
  if (parameter.kind === "choice") return one(random, ...parameter.choices);
  if (isData(parameter)) return parameter.default;
  if (parameter.integer) return one(random, 0, 1, 2, 3, 4, 8, 16);
  if (parameter.dimension === "time") return one(random, 0, 0.004, 0.05, 0.5);
  return (parameter.default ?? 1) * one(random, 0.5, 1, 2);
}

function randomMachines(random: RandomStream): Parameters<typeof buildSystem>[1] {
  const ports = {
    jitter: one(random, 0, 0, 0.3),
    order: one(random, "stream", "datagram"),
    bandwidth: Mbps(one(random, 20, 200)),
  } as const;
  const nodes = one(random, 1, 2, 3, 3, 4, 5, 7);
  const rtts = Array.from({ length: nodes - 1 }, (_, i) => 0.004 * (i + 1));
  const costs = one<Distribution | Seconds>(random, us(0), us(20), exponential(us(50)));
  return {
    network:
      random.integer(2) === 0
        ? networks.lan({ nodes, rtt: ms(2), ...ports })
        : networks.star({ rtts, ...ports }),
    cpu: cpu({ receive: costs, send: one(random, us(0), us(10)), cores: one(random, 1, 1, 2) }),
    disk: one(
      random,
      null,
      disk.fsync(ms(1)),
      disk.fsync(exponential(ms(1))),
      disk.fsync(lognormal({ mean: 0.001, scv: 2 })),
    ),
  };
}

function randomLoad(random: RandomStream, decidesOnce: boolean): WorkloadSpec {
  const options = {
    payload: one(random, 0, 100, 20_000),
    reads: one(random, 0, 0.5, 1),
    keys: one(random, 1, 4),
  };
  if (decidesOnce) return workload.closed(1, { payload: options.payload });
  return random.integer(3) === 0
    ? workload.closed(one(random, 1, 4), { ...options, think: ms(one(random, 0, 2)) })
    : workload.poisson(one(random, 20, 200), options);
}

/** Draws settings until the protocol accepts them. Invalid combinations must throw `DomainError`. */
function randomSystem(random: RandomStream, protocol: AnyProtocol): SystemSpec {
  for (let draw = 0; draw < DRAWS; draw++) {
    const chosen = Object.entries(protocol.parameters).filter(() => random.integer(4) === 0);
    const settings = Object.fromEntries(chosen.map(([name, rule]) => [name, value(random, rule)]));
    try {
      const system = buildSystem(protocol, { ...randomMachines(random), ...settings });
      // A block store with an erasure code serves no clients.
      if ((system.settings.rebuiltFrom ?? 1) === 1) return system;
    } catch (error) {
      assert.ok(error instanceof DomainError, String(error));
    }
  }
  throw new Error(`${protocol.name} rejected all ${DRAWS} random systems`);
}

/** Returns a run's result, or null if it cannot finish, as with dueling proposers or overload. */
function finished(...given: Parameters<typeof simulateRun>): RunResult | null {
  try {
    return simulateRun(...given);
  } catch (error) {
    if (error instanceof LimitError) return null;
    throw error;
  }
}

for (const protocol of protocolIndex.values())
  test(`${protocol.name}: latency components sum to within 1e-9 on ${SYSTEMS} random systems and loads`, () => {
    const random = randomStreams(11).child(protocol.name).stream("systems");
    let checked = 0;
    for (let i = 0; i < SYSTEMS; i++) {
      const system = randomSystem(random, protocol);
      const load = randomLoad(random, protocol.name === "paxos");
      const told = JSON.stringify({ system, load });
      let traced = 0;
      let ok = 0;
      const run = finished(protocol, system, load, {
        seed: i,
        operations: protocol.name === "paxos" ? 1 : 60,
        attribution: true,
        maxEvents: 60_000,
        completion: (_commit, latency, _read, outcome, parts) => {
          if (outcome !== OK) return;
          ok++;
          if (parts === null) return;
          traced++;
          const sum = Object.values(parts).reduce((a, b) => a + b, 0);
          assert.ok(Math.abs(sum - latency) <= 1e-9 * latency, `${sum} is not ${latency}: ${told}`);
          for (const [part, seconds] of Object.entries(parts))
            assert.ok(seconds >= -1e-12, `${part} ${seconds}: ${told}`);
        },
      });
      if (run === null) continue;
      assert.equal(run.untraced, ok - traced, told);
      // The tracer keeps 2^18 steps, so a very long queue, such as heartbeats on a saturated link, can evict
      // a path.
      if (run.events < 50_000) assert.equal(run.untraced, 0, told);
      checked += traced;
    }
    assert.ok(checked > 0);
  });
