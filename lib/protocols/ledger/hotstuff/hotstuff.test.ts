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
import { hotstuff as build } from "../../builders.ts";
import { hotstuff } from "./hotstuff.ts";

/**
 * Round trips in ms, averaged over both directions (relab/hotstuff@3179c6e,
 * cmd/latencygen/latencies/aws.csv).
 */
const SITES = ["us-east-1", "eu-north-1", "ap-southeast-2", "us-west-1", "ap-northeast-1"];
const RTT = [
  [5.06, 110.09, 200.905, 63.885, 155.895],
  [110.09, 3.59, 295.64, 168.86, 243.515],
  [200.905, 295.64, 3.53, 139.925, 113.82],
  [63.885, 168.86, 139.925, 2.7, 110.365],
  [155.895, 243.515, 113.82, 110.365, 3.69],
];

test("the commit time of 10 nodes in five regions matches the published measurement", () => {
  const regions = networks.fromMatrix({
    sites: SITES,
    rtt: RTT.map((row) => row.map((time) => time / 1000)),
    place: Object.fromEntries(SITES.map((site) => [site, 2])),
  });
  const load = workload.poisson(50, { clients: SITES, timeout: 60 });
  const { own, operations } = simulateRun(erased(hotstuff), build({ network: regions }), load, {
    seed: 1,
    warmUp: 100,
    operations: 400,
  });
  assert.equal(operations.ok, operations.issued - operations.inProgress);
  // Measured at low load: 502 to 554 ms (facebookresearch/narwhal@727530c, paper-data/baseline-hs). The
  // tolerance is 15% of the midpoint.
  const time = 1000 * own["blockTime"];
  assert.ok(Math.abs(time / 528 - 1) < 0.15, `${time} ms, measured 528 ms`);
});

slow("without TCP_NODELAY, votes wait for batches that Nagle's algorithm delays", () => {
  const place = Object.fromEntries(SITES.map((site) => [site, 2]));
  const rtt = RTT.map((row) => row.map((time) => time / 1000));
  const network = networks.fromMatrix({ sites: SITES, rtt, place, interleave: true });
  const clients = Array.from({ length: 10 }, (_, node) => `node ${node}`);
  const load = workload.poisson(200, { clients, payload: "10 kB", timeout: 60 });
  const [atOnce, held] = [true, false].map((noDelay) => {
    const system = build({ network, chain: 2, spread: "everyone", batchDelay: ms(50), noDelay });
    return simulateRun(erased(hotstuff), system, load, { seed: 1, warmUp: 200, operations: 2000 }).own[
      "blockTime"
    ];
  });
  // A batch waits for the next one, 100 ms later on average, and a block takes two views.
  assert.ok(held > atOnce + ms(50) && held < atOnce + ms(200), `${held} s, and ${atOnce} s with TCP_NODELAY`);
});

slow("a block costs one proposal to each other node and one vote from each", () => {
  const lan = networks.lan({ nodes: 4, rtt: ms(1) });
  const load = workload.poisson(1000);
  const { own, messages } = simulateRun(erased(hotstuff), build({ network: lan }), load, {
    seed: 1,
    warmUp: 200,
    operations: 2000,
  });
  assert.equal(own["lostViewShare"], 0);
  // The leader's proposal to itself and the next leader's vote to itself do not cross the network.
  const { propose, vote, late, ask, state } = messages.sentByKind;
  assert.equal(late + ask + state, 0);
  assert.ok(Math.abs(propose / vote - 1) < 0.01, `${propose} blocks sent, ${vote} votes`);
  // Three nodes verify the leader's signature and a 3-vote certificate. The next leader verifies 2 more
  // votes.
  const checked = own["signaturesPerBlock"];
  assert.ok(Math.abs(checked / ((3 * 4 + 2) / 4) - 1) < 0.02, `${checked} signatures checked`);
});

slow("a crashed node costs two views per rotation, which stops all 3-chain commits among four nodes", () => {
  const commits = (chain: number, nodes: number) => {
    const lan = networks.lan({ nodes, rtt: ms(1) });
    const faults = [fault.crash({ node: 1, at: 0 })];
    const load = workload.poisson(50, { clients: ["node 0"], timeout: 60 });
    const run = simulateRun(
      erased(hotstuff),
      build({ network: lan, chain, viewTimeout: 0.1, faults }),
      load,
      {
        seed: 1,
        warmUp: 50,
        operations: 300,
        maxSeconds: 30,
      },
    );
    return { served: run.operations.ok, lost: run.own["lostViewShare"] };
  };
  // The view before the crashed leader's also fails, because its votes go to that leader.
  assert.ok(Math.abs(commits(2, 4).lost - 2 / 4) < 0.02);
  assert.ok(Math.abs(commits(3, 7).lost - 2 / 7) < 0.02);
  assert.equal(commits(3, 4).served, 0);
});

slow("f Byzantine nodes out of 3f + 1 cannot cause conflicting commits, but f + 1 can", () => {
  const runs = { walks: cases(1000), schedules: cases(30), nodes: 4 };
  const tooMany = erased({ ...hotstuff, maxByzantine: () => 2 } as typeof hotstuff);
  for (const chain of [2, 3]) {
    const { walks, schedules } = campaign(erased(hotstuff), { ...runs, settings: { chain } });
    assert.equal(walks.violations + schedules.violations + schedules.stuck, 0);
    assert.ok(walks.sometimes["committed"] > walks.tried / 10, `${walks.sometimes["committed"]} commit`);
  }
  const found = campaign(tooMany, { ...runs, walks: 0, schedules: 100, settings: { chain: 2 } });
  assert.equal(found.schedules.violation?.name, "block");
});
