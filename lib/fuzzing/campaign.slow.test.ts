/** Tests that fuzzing counts correctly, finds injected bugs, and reports them reproducibly. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../cases.fixture.ts";
import { readDataFile } from "../input/data-file.ts";
import { protocolNamed } from "../protocols/index.ts";
import { mutantIndex, mutantNamed } from "../protocols/mutants.ts";
import type { Mutant } from "../simulation/mutant.ts";
import { hasSlowDisk, replay } from "../simulation/untimed/shrink.ts";
import { recordWalk, traceHash, Walker } from "../simulation/untimed/walk.ts";
import { formatAction, parseAction } from "../simulation/untimed/walk-action.ts";
import { clockViolation } from "../simulation/untimed/walk-clocks.ts";
import { WalkWorld } from "../simulation/untimed/walk-world.ts";
import {
  campaign,
  campaignSystem,
  type FailureReport,
  mergeResults,
  reportWalk,
  runsFor95,
  walkJudge,
} from "./campaign.ts";

const paxos = protocolNamed("paxos");
/** Number of walks per mutant in the test that checks every invariant after every action. */
const WALKS_ASKED = 12;
const p5 = mutantNamed("paxos", "P5").protocol;

test("merging the results of two batches gives the result of the whole run", () => {
  const part = (from: number, count: number) => campaign(p5, { from, walks: count, schedules: count / 10 });
  const whole = part(0, 1000);
  const { walks, schedules } = mergeResults(
    { walks: part(0, 400).walks, schedules: part(0, 400).schedules },
    { walks: part(400, 600).walks, schedules: part(40, 600).schedules },
  );
  assert.deepEqual(walks, whole.walks);
  assert.deepEqual(schedules, whole.schedules);
  assert.ok(whole.walks.violations > 0);
});

test("a failing walk reproduces with the same hash, and shrinks to a minimal script with the same failure", () => {
  const first = campaign(p5, { walks: 1000, schedules: 0, stopAtFirst: true }).walks.first;
  assert.ok(first !== null);
  const report = reportWalk(p5, first);
  assert.deepEqual(reportWalk(p5, first), report);
  assert.ok(report.actions.length <= 25, `${report.actions.length} actions`);
  const system = campaignSystem(p5);
  const shape = { nodes: 3, settings: system.settings };
  const walk = recordWalk(p5, shape, first);
  assert.equal(walk.hash, report.hash);
  const actions = report.actions.map((line, i) => parseAction(line, `line ${i + 1}`));
  const again = (protocol: typeof paxos, leaveOut: number) => {
    const left = actions.filter((_, i) => i !== leaveOut);
    const world = new WalkWorld(protocol, 3, system.settings);
    return replay(world, left, { seed: first, slowDisk: hasSlowDisk(left) }).violation;
  };
  assert.equal(again(p5, -1)?.name, report.violation.name);
  assert.equal(again(paxos, -1), null, "the correct protocol passes the same script");
  for (let i = 0; i < actions.length; i++) assert.equal(again(p5, i), null, `action ${i} can be left out`);
});

/** Replays a report's actions on its mutant and returns the violation. */
function playedAgain({ protocol, nodes = 3, settings }: Mutant, { seed, actions }: FailureReport) {
  const system = campaignSystem(protocol, nodes, settings);
  const script = actions.map((line, i) => parseAction(line, `line ${i + 1}`));
  const judge = walkJudge(protocol, system.settings);
  const world = new WalkWorld(protocol, nodes, system.settings);
  return replay(world, script, { seed, slowDisk: hasSlowDisk(script), judge }).violation;
}

/** Returns the walk options that a mutant specifies. */
const optionsOf = ({ nodes, settings, semantics }: ReturnType<typeof mutantNamed>) =>
  ({ nodes, settings, semantics }) as Parameters<typeof reportWalk>[2];

test("the first walk that catches a safety mutant of Raft shrinks to a script of 25 actions or fewer", () => {
  const table = readDataFile("data/golden/mutants.csv");
  let shrunk = 0;
  const places = ["protocol", "id", "class", "walk_first_seed"].map((name) => table.columns.indexOf(name));
  for (const { cells } of table.rows) {
    const [protocol, id, kind, first] = places.map((place) => cells[place]);
    if (protocol !== "raft" || kind !== "safety" || first === "") continue;
    const mutant = mutantNamed(protocol, id);
    const report = reportWalk(mutant.protocol, Number(first), optionsOf(mutant));
    assert.ok(report.actions.length <= 25, `${id}: ${report.actions.length} actions`);
    assert.deepEqual(playedAgain(mutant, report), report.violation, id);
    shrunk++;
  }
  assert.ok(shrunk >= 15, `${shrunk} mutants`);
});

test("a walk that ends in an exception is shrunk and keeps the action that throws", () => {
  const mutant = mutantNamed("mencius", "M9");
  const report = reportWalk(mutant.protocol, 5, optionsOf(mutant));
  assert.equal(report.violation.kind, "exception");
  assert.ok(report.actions.length <= 25, `${report.actions.length} actions`);
  assert.deepEqual(playedAgain(mutant, report), report.violation);
});

thorough("incremental invariant checks agree with a full check after every action", () => {
  let violations = 0;
  // Collect instead of throwing, because a walk blames exceptions on the protocol.
  const missed: string[] = [];
  for (const { id, protocol, nodes = 3, settings } of [...mutantIndex.values()].flat()) {
    const system = campaignSystem(protocol, nodes, settings);
    const walker = new Walker(protocol, { nodes, settings: system.settings });
    const { world } = walker;
    const check = world.check.bind(world);
    world.check = () => {
      const holds = check();
      const broken =
        Object.entries(protocol.always).find(([, always]) => !always(world.up))?.[0] ?? clockViolation(world);
      if (broken !== null) violations++;
      if (world.violation?.kind !== "claim" && (world.violation?.name ?? null) !== broken)
        missed.push(`${protocol.name} ${id} ${broken}`);
      return holds;
    };
    for (let seed = 0; seed < WALKS_ASKED; seed++) walker.run(seed);
  }
  assert.deepEqual(missed, []);
  assert.ok(violations > 50, `${violations} violations found`);
});

test("a recorded walk replays exactly, action by action", () => {
  const system = campaignSystem(paxos, 5);
  const shape = { nodes: 5, settings: system.settings };
  for (let seed = 0; seed < 50; seed++) {
    const walk = recordWalk(paxos, shape, seed);
    const { done } = replay(new WalkWorld(paxos, 5, system.settings), walk.actions, walk);
    assert.deepEqual(done, walk.actions);
    assert.equal(traceHash(done, null), walk.hash);
    assert.deepEqual(
      done.map((action) => parseAction(formatAction(action), "walk")),
      done,
    );
  }
});

test("fuzzing works with 1 node and with 31 nodes", () => {
  for (const nodes of [1, 31]) {
    const { walks, schedules } = campaign(paxos, { nodes, walks: 40, schedules: 10 });
    assert.deepEqual([walks.violation, schedules.violation], [null, null], `${nodes} nodes`);
  }
});

test("runsFor95 returns the fewest runs that find a bug with 95% probability", () => {
  for (const rate of [0.5, 0.03, 0.0003]) {
    const runs = runsFor95(rate);
    assert.ok(1 - (1 - rate) ** runs >= 0.95 && 1 - (1 - rate) ** (runs - 1) < 0.95);
  }
  assert.equal(runsFor95(0), Number.POSITIVE_INFINITY);
});

test("errors for malformed actions give the location and the cause", () => {
  const refuse = (line: string, message: string | RegExp): void => {
    assert.throws(() => parseAction(line, "a.scenario:3"), { message });
  };
  refuse(
    "delver 0>1 append",
    /^a\.scenario:3: unknown action "delver" \(known: deliver, .*did you mean deliver\?\)$/,
  );
  refuse(
    "deliver 0-1 append",
    'a.scenario:3: action must be of the form "deliver FROM>TO KIND [#N]", got "deliver 0-1 append"',
  );
  refuse("crash one", 'a.scenario:3: action must be of the form "crash NODE", got "crash one"');
});
