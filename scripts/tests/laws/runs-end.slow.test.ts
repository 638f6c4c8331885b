/** Tests that a run of every system ends, with utilizations of at most 1, under workloads that strain it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../../lib/cases.fixture.ts";
import { DomainError, UsageError } from "../../../lib/core/errors.ts";
import { hasClients } from "../../../lib/core/spec/no-clients.ts";
import { type ScenarioSettings, scenario } from "../../../lib/scenario/scenario.ts";
import { runOnce } from "../../../lib/scenario/simulation/run-once.ts";
import { SYSTEMS } from "../settings/checks.fixture.ts";

const VARIANTS: Readonly<Record<string, ScenarioSettings>> = {
  "users everywhere": { users: 6, clients: "every node" },
  regions: { testbed: "regions", rate: "50/s" },
  "reordered messages": { order: "datagram", jitter: 0.3 },
  "large values over TCP": { transport: "tcp", payload: "200 kB", rate: "50/s" },
  "disks and cores": { fsync: "1 ms", diskBandwidth: "100 MB/s", cores: 4 },
  "one hot key": { conflictRate: 1 },
  stalls: { stalls: "20 ms every 200 ms" },
  bursts: { arrivals: "on-off", on: "20 ms", off: "20 ms" },
  "retried reads": { timeout: "2 s", retry: "500 ms", readShare: 1 },
};

/** Returns whether a system has clients. Returns null if it rejects the settings, which is also a way to end. */
function takesClients(name: string, settings: ScenarioSettings): boolean | null {
  try {
    const described = scenario(name, settings);
    described.system();
    return hasClients(described.workload());
  } catch (error) {
    if (error instanceof UsageError || error instanceof DomainError) return null;
    throw error;
  }
}

for (const [variant, settings] of Object.entries(VARIANTS))
  test(`every run ends: ${variant}`, () => {
    const problems: string[] = [];
    let accepted = 0;
    for (const name of SYSTEMS) {
      const withClients = takesClients(name, settings);
      if (withClients === null) continue;
      accepted++;
      // A run with clients has no time limit, so it must end by itself.
      const length = withClients ? { operations: sized(15, 40), warmUp: sized(3, 10) } : { maxSeconds: 2 };
      try {
        const run = runOnce(scenario(name, settings), { seed: 1, maxEvents: 5e5, ...length });
        const busiest = Math.max(...Object.values(run.utilisation).flat());
        if (!(busiest <= 1 + 1e-9)) problems.push(`${name}: a utilization is ${busiest}`);
      } catch (error) {
        problems.push(`${name}: ${error}`);
      }
    }
    assert.deepEqual(problems, []);
    assert.ok(accepted > SYSTEMS.length / 2, `only ${accepted} systems accept the settings`);
  });
