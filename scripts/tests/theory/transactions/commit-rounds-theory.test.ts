/** Compares the round-counting commit model with simulated Spanner and Percolator. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { disk } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { models } from "../../../../lib/models/index.ts";
import { percolator, spanner } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { scenario } from "../../../../lib/scenario/scenario.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { slow } from "../../../../lib/slow.fixture.ts";
import { study } from "../../../../lib/study/study.ts";

test("Spanner's multi-group commit matches the model's latency and number of writes", () => {
  for (const writes of [2, 3, 5]) {
    const system = spanner({
      // A server for each group, the time server, and the client's node.
      network: networks.lan({ nodes: writes + 2, oneWay: ms(5) }),
      disk: disk.fsync(ms(10)),
      groups: writes,
      servers: writes,
      replicas: 1,
      leastDelay: ms(5),
      maxDrift: 0,
    });
    const load = workload.deterministic(2, {
      clients: `node ${writes + 1}`,
      keys: writes,
      transactionSize: writes,
    });
    const [short, long] = [20, 40].map((operations) =>
      simulateRun(protocolNamed("spanner"), system, load, { seed: 1, warmUp: 5, operations }),
    );
    const { commitLatency, storageWrites } = models.commitRounds({
      protocol: "spanner",
      writes,
      roundTrip: ms(10),
      writeTime: ms(10),
    });
    const { commitTime } = long.own;
    assert.ok(Math.abs(commitTime - commitLatency) < 1e-9, `${commitTime} is not ${commitLatency}`);
    // Take the difference of two runs to exclude the writes that leaders make at startup.
    assert.equal((long.diskWrites - short.diskWrites) / 20, storageWrites);
  }
});

test("Percolator's commit latency matches the model with sequential and parallel prewrites", () => {
  const roundTrip = ms(10);
  const writeTime = ms(1);
  for (const prewrites of ["sequential", "parallel"] as const)
    for (const writes of [1, 3, 4]) {
      const system = percolator({
        network: networks.lan({ nodes: writes + 1, rtt: roundTrip }),
        disk: disk.fsync(writeTime),
        servers: writes,
        prewrites,
      });
      const load = workload.deterministic(2, {
        clients: `node ${writes}`,
        keys: writes,
        transactionSize: writes,
        timeout: 0.4,
      });
      const { history } = simulateRun(protocolNamed("percolator"), system, load, {
        seed: 1,
        operations: 5,
        history: "keep",
      });
      const { commitLatency } = models.commitRounds({
        protocol: "percolator",
        prewrites,
        writes,
        roundTrip,
        writeTime,
        clockTime: roundTrip,
      });
      // Before committing, a transaction gets its start timestamp and reads each key.
      const expected = (1 + writes) * roundTrip + commitLatency;
      // Skip the first transaction, which also waits for the timestamp oracle to persist its range.
      for (const { invoked, completed } of history.slice(1))
        assert.ok(
          Math.abs(completed - invoked - expected) < 1e-9,
          `${completed - invoked} is not ${expected}`,
        );
    }
});

slow(
  "a coordinating site's reply waits for the decision to be sent, in the model as in the simulation",
  async () => {
    const settings = {
      nodes: 15,
      cpuSend: "20 us",
      clients: "leader",
      rate: "1/s",
      operations: 20,
      warmUp: 3,
      runs: 5,
    };
    const { rows } = await study(scenario("atomic-commit", settings))
      .sweep({ variant: ["presumed-abort", "presumed-commit", "three-phase"] })
      .run({ seed: 1, workers: 1, progress: false });
    for (const { point, comparisons } of rows)
      assert.ok(Math.abs(comparisons[0].error ?? 1) < 0.01, `${point["variant"]}: ${comparisons[0].error}`);
  },
);
