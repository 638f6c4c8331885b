import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { modeledCapacity, requireRate, simulatedCapacity } from "./capacity.ts";
import { COMMIT, OPTIONS, STATION } from "./search.fixture.ts";
import { settingsOf, withSimulator } from "./simulator.ts";
import { type Subject, specOf } from "./subject.ts";
import { formula, MM1 } from "./validity.fixture.ts";

slow("a search finds the capacity that a sweep measures, also under a recurring fault", async () => {
  const links = { nodes: 3, payload: "100 kB", bandwidth: "100 Mbit/s", transport: "ideal", rate: 10 };
  for (const [faults, exact] of [
    [[], 62.5],
    [["bandwidth node=0 factor=0.1 at=1s lasts=1s every=2s"], 0.55 * 62.5],
  ] as const) {
    const raft = study(scenario("raft", links, faults));
    const from = { systemAt: () => raft.systemAt({}), workloadAt: () => raft.workloadAt({}) };
    const setup = { where: "test", from, points: [{}], settings: settingsOf("test", OPTIONS, COMMIT, 5) };
    const { low, mean, high } = await withSimulator(
      { ...setup, options: { workers: 1, progress: false } },
      (on) => simulatedCapacity(on, from, {}),
    );
    assert.ok(low < exact && exact < high && high - low < 0.1 * mean, `${low} to ${high}`);
  }
});

test("a model's capacity is its own output, or else the rate at which it becomes unstable", () => {
  const capacity = (stable: string, outputs = {}) =>
    Number(modeledCapacity(specOf("test", formula("limited", "S", stable, outputs)), STATION, {}));
  near(capacity("rho < 0.7"), 700, 5e-5);
  near(capacity("rho < 0.003"), 3, 5e-5);
  near(capacity("rho < 0.003", { capacity: "7 * S" }), 0.007);
  assert.deepEqual([capacity("rho < 0"), capacity("rho >= 0")], [0, Number.POSITIVE_INFINITY]);
  assert.equal(
    modeledCapacity({ ...specOf("test", MM1), protocols: [] }, STATION, {}),
    "mm1Latency does not model station",
  );
});

test("closed-loop clients have no rate to vary", () => {
  const closed: Subject = {
    ...STATION,
    workloadAt: () => ({
      ...STATION.workloadAt({}),
      arrivals: { process: "closed", clients: 1, think: { distribution: "deterministic", value: 0 } },
    }),
  };
  requireRate("test", STATION, {});
  assert.throws(() => requireRate("test", closed, {}), /needs an open-loop workload/);
});
