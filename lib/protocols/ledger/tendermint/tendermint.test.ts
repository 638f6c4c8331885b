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
import { tendermint as build } from "../../builders.ts";
import { tendermint } from "./tendermint.ts";

const lan = networks.lan({ nodes: 4, rtt: ms(1) });
const load = workload.poisson(20, { clients: ["node 0"], timeout: 60 });

slow("a block takes three message delays, and a transaction waits for the next block", () => {
  const system = build({ network: lan, signTime: 0, verifyTime: 0 });
  const run = simulateRun(erased(tendermint), system, load, {
    seed: 1,
    warmUp: 100,
    operations: 4000,
    history: "keep",
  });
  assert.ok(Math.abs(run.own["blockTime"] / ms(1.5) - 1) < 1e-6, `${run.own["blockTime"]} s`);
  // The next block starts after 0.5 s on average.
  const measured = run.history.filter((row) => row.measured);
  const mean =
    measured.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0) / measured.length;
  assert.ok(Math.abs(mean / 0.502 - 1) < 0.04, `${mean} s`);
});

slow("transaction validation lengthens the block interval under load", () => {
  const system = build({ network: lan, signTime: 0, verifyTime: 0, checkTime: ms(20) });
  const { own } = simulateRun(erased(tendermint), system, load, { seed: 1, warmUp: 100, operations: 4000 });
  // The proposer sends its block before validating it. Validation takes 40% of the time, and commitWait the
  // rest.
  assert.ok(Math.abs(own["blockInterval"] * 0.6 - 1) < 0.03, `${own["blockInterval"]} s`);
});

test("a crashed validator costs one timeout whenever it is the proposer", () => {
  const faults = [fault.crash({ node: 1, at: 0 })];
  const run = simulateRun(erased(tendermint), build({ network: lan, faults }), load, {
    seed: 1,
    warmUp: 100,
    operations: 2000,
    history: "keep",
  });
  // At one height in four, nodes wait 3 s for a proposal and then vote nil.
  assert.ok(Math.abs(run.own["lostRoundShare"] - 1 / 5) < 0.02, `${run.own["lostRoundShare"]}`);
  const measured = run.history.filter((row) => row.measured);
  const longest = Math.max(...measured.map(({ invoked, completed }) => completed - invoked));
  assert.ok(longest > 3.9 && longest < 5.1, `${longest} s`);
});

slow("f Byzantine nodes out of 3f + 1 cannot cause conflicting decisions, but f + 1 can", () => {
  const { walks, schedules } = campaign(erased(tendermint), {
    walks: cases(500),
    schedules: cases(20),
    nodes: 4,
  });
  assert.equal(walks.violations + schedules.violations + schedules.stuck, 0);
  const tooMany = erased({ ...tendermint, maxByzantine: () => 2 });
  const found = campaign(tooMany, { walks: 0, schedules: 200, nodes: 4, stopAtFirst: true });
  assert.equal(found.schedules.violation?.name, "block");
});
