/**
 * Tests the block store's re-replication time against the model, plus rack placement, erasure coding, and
 * transfer times.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { models } from "../../../models/index.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { costly, slow } from "../../../slow.fixture.ts";
import { systemBuilder } from "../../system.ts";
import { blockStore, blockStoreRules } from "./block-store.ts";

const build = systemBuilder(blockStore);
type Given = Omit<Parameters<typeof build>[0], "network">;

function run(nodes: number, given: Given, seed = 1, protocol = blockStore): RunResult {
  const network = networks.lan({ nodes, rtt: 0.0005, bandwidth: 1e9 });
  const faults = [fault.crash({ node: 3, at: 10 })];
  const system = build({ network, faults, ...given });
  const options = { seed, maxSeconds: 5000, moments: ["allCopiedAfterCrash"] };
  return simulateRun(erased(protocol), system, null, options);
}

slow(
  "recovery time is close to the model's bound, whether scheduling, disks, or streams are the bottleneck",
  () => {
    const cases: [Given, keyof ReturnType<typeof models.blockRecovery>][] = [
      [{ streams: 10 }, "streamTime"],
      [{ blockBytes: 4e6, streamRate: 1e9, heartbeat: 10 }, "orderTime"],
      [{ streamRate: 1e9, diskRate: 100e6, heartbeat: 0.5 }, "diskTime"],
    ];
    for (const [given, slowest] of cases) {
      const settings = { blocks: 600, deadAfter: 60, ...given };
      const { own } = run(41, settings);
      // The dead node's block count is random, so give the model the actual number.
      const law = models.blockRecovery({ ...settings, liveNodes: 39, blocks: own.restored });
      assert.equal(law[slowest], law.copyTime);
      const took = own.allCopiedAfterCrash / law.allCopiedAfterCrash;
      // The 40% tolerance, chosen before the first run, covers the start and end of recovery, when some streams
      // are idle.
      assert.ok(took > 0.97 && took < 1.4, `${slowest}: ${took} times ${law.allCopiedAfterCrash} s`);
    }
  },
);

costly("a 6 + 3 erasure code reads six fragments per rebuild and tolerates three dead nodes", () => {
  const code = { copies: 9, rebuiltFrom: 6, blocks: 200, deadAfter: 30 };
  const { own, messages } = run(21, code);
  const packets = Math.ceil(64e6 / 1e6);
  assert.equal(messages.byKind.packet, 6 * packets * own.restored);
  // A second node dies while sending fragments. A block must not count as rebuilt without all six.
  const faults = [fault.crash({ node: 3, at: 10 }), fault.crash({ node: 4, at: 48 })];
  const cut = run(21, { ...code, faults });
  assert.ok(cut.messages.byKind.packet >= 6 * packets * cut.own.restored);
  const dead = (count: number) =>
    run(21, {
      ...code,
      faults: Array.from({ length: count }, (_, i) => fault.crash({ node: 3 + i, at: 10 })),
    }).own;
  assert.equal(dead(3).lostBlocks, 0);
  assert.ok(dead(3).atOneCopy > 0);
  assert.ok(dead(4).lostBlocks > 0);
});

slow(
  "repair never puts all replicas of a block in one rack, and the invariant catches a mutant that does",
  () => {
    const given = { blocks: 100, racks: 2, deadAfter: 30 };
    assert.ok(run(9, given).own.restored > 50);
    const careless = { ...blockStore, rules: { ...blockStoreRules, mayHold: () => true } };
    assert.throws(() => run(9, given, 1, careless), /repairsUseTwoRacks/);
  },
);

slow("a node that recovers before it is declared dead triggers no re-replication", () => {
  const faults = [fault.crash({ node: 3, at: 10, lasts: 20 })];
  assert.equal(run(9, { blocks: 100, deadAfter: 30, faults }).own.restored, 0);
});

slow(
  "a pipelined write takes one transfer plus one packet per extra replica; a read takes one transfer",
  () => {
    const nodes = 8;
    const rtt = 0.0005;
    const bandwidth = 1e9;
    const network = networks.lan({ nodes, rtt, bandwidth });
    const transfer = (8 * (64e6 + 64 * 64)) / bandwidth;
    for (const copies of [2, 3, 5]) {
      // The client's node stores no blocks, so every replica crosses the network.
      const system = build({ network, copies, clientNodes: 1, diskRate: 1e12, blocks: 20 });
      const load = (reads: number) => workload.closed(1, { clients: "node 7", reads, payload: 64e6 });
      // With one closed-loop client, the mean latency is the inverse of the throughput.
      const mean = (reads: number): number => {
        const options = { seed: 1, operations: 30, maxSeconds: 100 };
        return 1 / simulateRun(erased(blockStore), system, load(reads), options).throughput;
      };
      const law = models.blockPipeline({ copies, hop: rtt / 2, bandwidth });
      // The 2% tolerance, chosen before the first run, covers headers and name node requests.
      for (const [ours, formula] of [
        [mean(0), law.writeTime],
        [mean(1), transfer],
      ])
        assert.ok(Math.abs(ours / formula - 1) < 0.02, `${copies}: ${ours} s, model ${formula} s`);
    }
  },
);

slow(
  "a read or write takes as long as its slowest resource needs, even if that is longer than the timeout",
  () => {
    const network = networks.lan({ nodes: 8, rtt: 0.0005, bandwidth: 1e9 });
    const seconds = (given: Given, payload: number, reads: number): number => {
      const system = build({ network, clientNodes: 1, blocks: 3, ...given });
      const load = workload.closed(1, { clients: "node 7", reads, payload });
      return (
        1 /
        simulateRun(erased(blockStore), system, load, { seed: 1, operations: 3, maxSeconds: 1e4 }).throughput
      );
    };
    // The sizes are one packet, 64 packets, and a block that outlasts the name node's timeout for abandoned
    // writes.
    for (const megabytes of [1, 64, 700])
      for (const reads of [0, 1])
        for (const given of [{ diskRate: 8e6 }, { clientRate: 8e6 }]) {
          const ratio = seconds(given, megabytes * 1e6, reads) / megabytes;
          assert.ok(ratio >= 1 && ratio < 1.04, `${JSON.stringify({ given, megabytes, reads })}: ${ratio}`);
        }
  },
);

test("a re-replication that outlasts copyTimeout completes at its rate limit without being rescheduled", () => {
  const given = { blocks: 3, blockBytes: 2.5e9, packetBytes: 1e8, deadAfter: 30 };
  const { own, messages } = run(6, given);
  assert.equal(messages.byKind.copy, own.restored);
  assert.ok(own.allCopiedAfterCrash > 427 && own.allCopiedAfterCrash < 440, `${own.allCopiedAfterCrash} s`);
});

slow("nodeOrders limits the re-replication rate, however many streams are allowed", () => {
  const given = { blocks: 2000, blockBytes: 1e6, deadAfter: 30, nodeStreams: 20 };
  const { own } = run(22, given);
  const least = models.blockRecovery({ ...given, liveNodes: 20, blocks: own.restored }).allCopiedAfterCrash;
  assert.ok(
    own.allCopiedAfterCrash >= Math.max(180, least),
    `${own.allCopiedAfterCrash} s, at least ${least} s`,
  );
  assert.equal(models.blockRecovery({ ...given, liveNodes: 20 }).allCopiedAfterCrash, 180);
  assert.ok(run(22, { ...given, nodeOrders: 20 }).own.allCopiedAfterCrash < 60);
});

test("invalid settings are rejected", () => {
  assert.throws(() => run(1, { faults: [] }), {
    message: "block-store: nodes must be >= 2 (one name node, one data node, and 0 client nodes), got 1",
  });
});

test("reads of lost blocks fail, and a loss during the warm-up is counted", () => {
  const network = networks.lan({ nodes: 5, rtt: 0.0005, bandwidth: 1e9 });
  const faults = [fault.crash({ node: 1, at: 0 })];
  const system = build({ network, faults, copies: 1, clientNodes: 1, deadAfter: 10 });
  const load = workload.poisson(5, { reads: 1, keys: 3000, clients: "node 4", timeout: 10 });
  const { operations, own } = simulateRun(erased(blockStore), system, load, {
    seed: 1,
    warmUp: 200,
    operations: 800,
  });
  // One of three data nodes is gone. Both bounds are four standard deviations of a binomial count.
  assert.ok(Math.abs(operations.ok - 667) < 60, `${operations.ok}`);
  assert.ok(Math.abs(own.lostBlocks - 1000) < 105, `${own.lostBlocks}`);
});

test("blocks count as lost before the name node has noticed the crash", () => {
  const network = networks.lan({ nodes: 5, rtt: 0.0005 });
  const system = build({ network, faults: [fault.crash({ node: 1, at: 1 })], copies: 1, deadAfter: 100 });
  const [early, late] = [50, 500].map(
    (maxSeconds) => simulateRun(erased(blockStore), system, null, { seed: 1, maxSeconds }).own.lostBlocks,
  );
  assert.ok(late > 0);
  assert.equal(early, late);
});
