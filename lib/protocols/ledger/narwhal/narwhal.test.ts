import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { campaign } from "../../../fuzzing/campaign.ts";
import { erased } from "../../../simulation/protocol.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { narwhal as build } from "../../builders.ts";
import { narwhal } from "./narwhal.ts";

const everywhere = (nodes: number): string[] => Array.from({ length: nodes }, (_, node) => `node ${node}`);
/** Settings with no batching delays and no signature costs, so rounds run at network speed. */
const FAST = {
  headerSize: 0,
  batchDelay: 0,
  noDelay: true,
  signTime: 0,
  verifyTime: 0,
  certificateTime: 0,
};

slow("bullshark's ordering time matches the number of rounds that a batch needs", () => {
  const lan = networks.lan({ nodes: 4, rtt: ms(100) });
  const load = workload.poisson(100, { clients: everywhere(4) });
  const { own } = simulateRun(erased(narwhal), build({ network: lan, ...FAST, headerDelay: 5 }), load, {
    seed: 1,
    warmUp: 200,
    operations: 8000,
  });
  // A round takes three delays of 50 ms. In a leader round, the leader's header waits two rounds and the
  // others four. In the round before, the three headers that the leader references wait three rounds and the
  // fourth waits five.
  const time = ms(150) * (0.5 * (0.25 * 2 + 0.75 * 4) + 0.5 * (0.75 * 3 + 0.25 * 5));
  assert.ok(Math.abs(own["orderTime"] / time - 1) < 0.01, `${own["orderTime"]} s, expected ${time} s`);
  assert.ok(Math.abs(own["certificateTime"] / ms(100) - 1) < 1e-6, `${own["certificateTime"]} s`);
  assert.equal(own["skippedLeaderShare"], 0);
});

test("a header costs three messages per other node: the header, a vote, and the certificate", () => {
  const lan = networks.lan({ nodes: 7, rtt: ms(1) });
  const load = workload.poisson(100, { clients: everywhere(7) });
  const { messages } = simulateRun(erased(narwhal), build({ network: lan }), load, {
    seed: 1,
    warmUp: 100,
    operations: 2000,
  });
  const { header, vote, certificate, batch, stored, ...others } = messages.sentByKind;
  assert.ok(
    header > 1000 && header - vote < 50 && header - certificate < 50,
    `${header} ${vote} ${certificate}`,
  );
  assert.ok(batch - stored < 50);
  assert.deepEqual([...new Set(Object.values(others))], [0]);
});

slow("bullshark waits headerDelay for a crashed leader and then skips it", () => {
  const lan = networks.lan({ nodes: 4, rtt: ms(1) });
  const faults = [fault.crash({ node: 1, at: 0 })];
  const load = workload.poisson(200, { clients: ["node 0", "node 2", "node 3"], timeout: 60 });
  const system = build({ network: lan, faults, ...FAST, headerDelay: 1 });
  const run = simulateRun(erased(narwhal), system, load, {
    seed: 1,
    warmUp: 200,
    operations: 4000,
    history: "keep",
  });
  assert.ok(Math.abs(run.own["skippedLeaderShare"] - 1 / 4) < 0.02, `${run.own["skippedLeaderShare"]}`);
  // Nearly all transactions arrive during the 1 s wait, and are ordered when it ends.
  const served = run.history.filter(({ outcome }) => outcome === "ok");
  const mean = served.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0) / served.length;
  assert.ok(Math.abs(mean / 0.5 - 1) < 0.05, `${mean} s`);
});

slow("tusk rotates leaders, so a crashed node leads exactly one turn in four", () => {
  const faults = [fault.crash({ node: 1, at: 0 })];
  const system = build({ network: networks.lan({ nodes: 4, rtt: ms(1) }), faults, rule: "tusk" });
  const load = workload.deterministic(1, { clients: ["node 0"], timeout: 60 });
  for (const seed of [1, 2, 3]) {
    const { own } = simulateRun(erased(narwhal), system, load, { seed, operations: 40 });
    assert.ok(Math.abs(own["skippedLeaderShare"] - 1 / 4) < 0.01, `${own["skippedLeaderShare"]}`);
  }
});

slow("a node that is down for longer than the retained rounds installs a snapshot and serves clients", () => {
  const lan = networks.lan({ nodes: 4, rtt: ms(1) });
  const faults = [fault.crash({ node: 3, at: 1, lasts: 5 })];
  const system = build({ network: lan, faults, headerDelay: 0.02, batchDelay: 0.01 });
  const load = workload.poisson(100, { clients: everywhere(4), timeout: 1 });
  const { history, messages } = simulateRun(erased(narwhal), system, load, {
    seed: 1,
    warmUp: 0,
    operations: 1000,
    history: "keep",
  });
  assert.ok(messages.sentByKind["state"] > 0);
  const served = history.filter(({ client, invoked }) => client === 3 && invoked > 6.5 && invoked < 9);
  assert.ok(served.length > 50 && served.every(({ outcome }) => outcome === "ok"));
});

slow("f Byzantine nodes out of 3f + 1 cannot cause conflicting orders, but f + 1 can", () => {
  for (const rule of ["tusk", "bullshark"]) {
    const { walks, schedules } = campaign(erased(narwhal), {
      walks: cases(300),
      schedules: cases(20),
      nodes: 4,
      settings: { rule, headerSize: 0 },
    });
    assert.equal(walks.violations + schedules.violations + schedules.stuck, 0);
    assert.ok(walks.sometimes["ordered"] > walks.tried / 10, `${walks.sometimes["ordered"]} order`);
    const tooMany = erased({ ...narwhal, maxByzantine: () => 2 });
    const found = campaign(tooMany, {
      walks: 0,
      schedules: 100,
      nodes: 4,
      settings: { rule },
      stopAtFirst: true,
    });
    assert.equal(found.schedules.violation?.name, "order");
  }
});

slow("a backlog of batches delays the first commit, but not the ordering of headers", () => {
  // A connection carries 1 MB/s. Each node receives 0.2 MB/s or 1.2 MB/s.
  const network = { ...networks.lan({ nodes: 4, rtt: ms(100) }), transport: "tcp", tcpWindow: 1e5 } as const;
  const system = build({ network, noDelay: true });
  const [light, heavy] = [1e4, 6e4].map((payload) => {
    const load = workload.poisson(80, { clients: everywhere(4), payload });
    return simulateRun(erased(narwhal), system, load, { seed: 1, warmUp: 80, operations: 1600 }).own;
  });
  assert.ok(Math.abs(heavy.orderTime / light.orderTime - 1) < 0.1, `${heavy.orderTime}, ${light.orderTime}`);
  // A transaction waits 120 ms for its batch, 100 ms for the acknowledgments, and up to 200 ms for a header.
  const before = light.firstCommitTime - light.orderTime;
  assert.ok(before > 0.2 && before < 0.42, `${before} s`);
  // The backlog grows by 0.2 s per second, for 20 s.
  assert.ok(heavy.firstCommitTime > light.firstCommitTime + 1.5, `${heavy.firstCommitTime} s`);
});

slow("the ordering time of a batch that is proposed again runs from its first header", () => {
  const network = networks.lan({ nodes: 4, rtt: ms(20) });
  const faults = [fault.delay({ node: 3, extra: ms(400), at: 5, lasts: 10 })];
  const system = build({ network, noDelay: true, faults });
  const load = workload.poisson(50, { clients: "node 3", timeout: 60 });
  const { own } = simulateRun(erased(narwhal), system, load, { seed: 1, warmUp: 100, operations: 1000 });
  // Before its first header, a transaction waits for its batch, at most 820 ms for acknowledgments, and a round.
  const before = own.firstCommitTime - own.orderTime;
  assert.ok(own.firstCommitTime > 2 && before < 1.2, `${own.firstCommitTime} s, ${own.orderTime} s`);
});
