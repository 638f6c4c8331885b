import assert from "node:assert/strict";
import { test } from "node:test";
import { fault, raft, scenario, study } from "../index.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import { slow } from "../slow.fixture.ts";

const RUN = { seed: 11, workers: 1, progress: false, runs: 5, operations: 300, warmUp: 50 } as const;
const ZONES = { testbed: "zones", sites: "a,b,c", nodes: 6, rate: 500 };

async function meanOf(
  system: string,
  settings: Record<string, string | number>,
  measure: string,
): Promise<number> {
  const { rows } = await study(scenario(system, settings)).run({ ...RUN, measure });
  return Number(rows[0].measures[measure]?.mean);
}

slow("PigPaxos has relays on a testbed", async () => {
  // The leader sends to three relays, and to the clients of eight followers through them.
  for (const testbed of ["lan", "zones"])
    near(await meanOf("pig-paxos", { testbed, nodes: 9, rate: 2000 }, "sentMessagesPerOperation"), 4, 0.05);
});

slow("traffic within a real site neither crosses sites nor costs money", async () => {
  const load = { nodes: 6, payload: "10 kB", rate: 500 };
  assert.equal(await meanOf("raft", { testbed: "lan", ...load }, "siteBytesPerOperation"), 0);
  // Four copies leave the leader's zone, and four of six requests are forwarded to it.
  near(
    await meanOf("raft", { ...ZONES, ...load }, "siteBytesPerOperation"),
    (4 + 4 / 6) * 10_100 * (1538 / 1448),
    0.03,
  );
  const priced = { testbed: "lan", ...load, price: 1 };
  const free = await meanOf("raft", priced, "monthlyCost");
  assert.equal(await meanOf("raft", { ...priced, traffic: 0.02 }, "monthlyCost"), free);
});

test("a fault at a site hits all of its servers, and one at a numbered site hits that server", () => {
  const nodesHit = (site: string): unknown[] => {
    const { network } = study(scenario("raft", ZONES)).systemAt({});
    const { faults = [] } = raft({ network, faults: [fault.crash({ node: "each", site, at: 1 })] });
    return faults.map((fault) => "node" in fault && fault.node);
  };
  assert.deepEqual([nodesHit("b"), nodesHit("b 2")], [[1, 4], [4]]);
});

test("a standby can be named after its site, or after its own", () => {
  const backupOf = (backups: string): unknown =>
    study(scenario("primary-backup", { ...ZONES, mode: "semi-synchronous", backups })).systemAt({}).settings
      .backups;
  assert.deepEqual(["a", "b", "b 2"].map(backupOf), ["3", "1", "4"]);
});

slow("surviving a zone takes all of its servers down", async () => {
  const two = study(scenario("raft", { testbed: "zones", sites: "a,b", rate: 100 }));
  const options = { ...RUN, meet: "clientLatency <= 1 s" };
  assert.equal((await two.size({ nodes: [4, 5] }, { ...options, survive: "1 zone" })).answer, null);
  assert.deepEqual((await two.size({ nodes: [4, 5] }, { ...options, survive: "b 2" })).answer, { nodes: 4 });
});
