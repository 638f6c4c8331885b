/** Compares several systems under the same partition, and checks them against the analytical models. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { models } from "../../models/index.ts";
import { primaryBackup, quorumStore, raft } from "../../protocols/builders.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { slow } from "../../slow.fixture.ts";
import { verdict } from "../../statistics/verdict.ts";
import { type PartitionMeasure, runPartitions } from "./partitions.ts";

after(closeWorkers);

const net = network.fromMatrix({
  sites: ["a", "b", "c"],
  rtt: [
    [ms(0.5), ms(20), ms(80)],
    [ms(20), ms(0.5), ms(80)],
    [ms(80), ms(80), ms(0.5)],
  ],
  place: { a: 1, b: 1, c: 1 },
});
/** 200 operations per second over 50 keys, split evenly between the sides. One in five is a write. */
const rate = 200;
const reads = 0.8;
const keys = 50;
const lasts = 5;
const clients = [
  { at: "node 0", share: 0.25 },
  { at: "node 1", share: 0.25 },
  { at: "node 2", share: 0.5 },
];
const given = {
  workload: workload.poisson(rate, { reads, keys, clients, timeout: 1 }),
  sides: { most: ["a", "b"], one: ["c"] },
  lasts,
  seed: 1,
  workers: 1,
  progress: false,
} as const;
/** Relative tolerance for all the models in this file, fixed before the test was first run. */
const TOLERANCE = 0.1;

thorough(
  "consistent systems stop serving the minority side, while an available one serves it, diverges, and converges",
  async () => {
    const repaired = { readRepair: true, antiEntropy: 1 };
    const found = await runPartitions({
      ...given,
      systems: {
        raft: raft({ network: net }),
        majority: quorumStore({ network: net }),
        one: quorumStore({ network: net, read: 1, write: 1, ...repaired }),
        backup: primaryBackup({ network: net, mode: "asynchronous", reads: "nearest" }),
      },
      replications: 10,
    });
    const mean = (system: string, side: string, measure: PartitionMeasure): number =>
      found.interval(system, side, measure)?.mean ?? Number.NaN;
    for (const system of ["raft", "majority"]) {
      // A request sent less than one timeout before the partition heals may still succeed.
      const latest = (given.workload.timeout ?? 0) / lasts;
      for (const measure of ["readsAnswered", "writesAnswered"] as const)
        assert.ok(mean(system, "one", measure) < latest, `${system}: ${measure}`);
      assert.ok(mean(system, "most", "writesAnswered") > 0.98, system);
      for (const measure of ["staleShare", "lostWrites", "divergedKeys", "agreedAfter"] as const)
        assert.equal(mean(system, "most", measure), 0, `${system}: ${measure}`);
    }
    assert.equal(mean("one", "one", "writesAnswered"), 1);
    assert.equal(mean("backup", "one", "writesAnswered"), 0);
    assert.equal(mean("backup", "one", "readsAnswered"), 1);
    assert.ok(mean("backup", "one", "staleShare") > 0.1);
    assert.ok(mean("one", "one", "agreedAfter") < 3);

    const writes = (rate * (1 - reads)) / keys / 2;
    const theory = models.partitionStaleness({ length: lasts, writesHere: writes, writesThere: writes });
    for (const side of ["most", "one"])
      for (const measure of ["staleShare", "staleAge", "divergedKeys"] as const) {
        const interval = found.interval("one", side, measure);
        assert.ok(interval !== null);
        const said = `${side} ${measure}: formula ${theory[measure]}, simulation ${interval.mean} ± ${interval.halfWidth}`;
        assert.notEqual(verdict(interval, theory[measure], TOLERANCE), "differs", said);
      }
    const { fromSystem } = models.consistencyPrice;
    assert.ok(fromSystem);
    const { price } = models.consistencyPrice(fromSystem(quorumStore({ network: net }), given.workload));
    const quiet = (system: string): number =>
      (mean(system, "most", "quietLatency") + mean(system, "one", "quietLatency")) / 2;
    assert.ok(Math.abs(price / (quiet("majority") - quiet("one")) - 1) < TOLERANCE, `price ${price}`);
    // The minority side has half of the clients, and none of their requests succeed.
    const parted = { partedShare: 1, minorityShare: 0.5 };
    const answered = (side: string): number =>
      reads * mean("majority", side, "readsAnswered") +
      (1 - reads) * mean("majority", side, "writesAnswered");
    const away = 1 - (answered("most") + answered("one")) / 2;
    assert.ok(
      Math.abs(away / models.partitionUnavailability(parted).unavailability - 1) < TOLERANCE,
      `${away}`,
    );
  },
);

test("invalid options are rejected with the reason", async () => {
  const systems = { majority: quorumStore({ network: net }) };
  const refused = (more: object, message: RegExp): Promise<void> =>
    assert.rejects(runPartitions({ ...given, systems, ...more }), message);
  await refused(
    { systems: {} },
    /^UsageError: partitions: systems must contain at least one system, got none$/,
  );
  await refused(
    { sides: { all: ["a", "b", "c"] } },
    /partitions: the "sides" option must split the 3 nodes into 2 or more groups, .* got 0 1 2$/,
  );
  await refused({ sides: { most: ["a"], one: ["d"] } }, /partitions: unknown place "d"/);
  await refused(
    { workload: workload.poisson(10) },
    /partitions: workload timeout must be at most 5 s .* got none/,
  );
  await refused(
    { workload: workload.poisson(10, { clients: "a", timeout: 1 }) },
    /partitions: there must be clients on every side, got none on one/,
  );
});

slow("a column of fractions shows its estimates and its bounds as percentages", async () => {
  const systems = {
    any: quorumStore({ network: net, read: 1, write: 1 }),
    majority: quorumStore({ network: net }),
  };
  const found = await runPartitions({ ...given, systems, lasts: 1, replications: 3 });
  const { columns, cells } = found.table(["staleShare"]);
  assert.equal(columns[2].heading, "stale reads [%]");
  const stale = found.interval("any", "one", "staleShare")?.mean ?? 0;
  assert.ok(stale > 0.05 && Math.abs(Number.parseFloat(cells[1][2]) - 100 * stale) <= 0.5, cells[1][2]);
  assert.match(cells[2][2], /^none seen; at most [\d.]+%$/);
});
