/** Campaigns count what happened, find planted bugs, and tell them so that they can be seen again. */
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
/** Walks of each mutant in which everything is asked. */
const WALKS_ASKED = 12;
const p5 = mutantNamed("paxos", "P5").protocol;

test("parts of a campaign join to the whole", () => {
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

test("a failing walk is walked again to the same hash, and shrinks to a script that fails alike", () => {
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

/** What goes wrong when the lines of a report are played on the mutant that it is of. */
function playedAgain({ protocol, nodes = 3, settings }: Mutant, { seed, actions }: FailureReport) {
  const system = campaignSystem(protocol, nodes, settings);
  const script = actions.map((line, i) => parseAction(line, `line ${i + 1}`));
  const judge = walkJudge(protocol, system.settings);
  const world = new WalkWorld(protocol, nodes, system.settings);
  return replay(world, script, { seed, slowDisk: hasSlowDisk(script), judge }).violation;
}

/** What a walk reads of a mutant. */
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

test("a script that ends with an action that throws is shrunk too, and has that action", () => {
  const mutant = mutantNamed("mencius", "M9");
  const report = reportWalk(mutant.protocol, 5, optionsOf(mutant));
  assert.equal(report.violation.kind, "exception");
  assert.ok(report.actions.length <= 25, `${report.actions.length} actions`);
  assert.deepEqual(playedAgain(mutant, report), report.violation);
});

thorough(
  "what a walk leaves unasked of nodes that did not change would have held: asked in full after every action",
  () => {
    let violations = 0;
    const missed: string[] = []; // a walk takes what is thrown for the protocol's
    for (const { id, protocol, nodes = 3, settings } of [...mutantIndex.values()].flat()) {
      const system = campaignSystem(protocol, nodes, settings);
      const walker = new Walker(protocol, { nodes, settings: system.settings });
      const { world } = walker;
      const check = world.check.bind(world);
      world.check = () => {
        const holds = check();
        const broken =
          Object.entries(protocol.always).find(([, always]) => !always(world.up))?.[0] ??
          clockViolation(world);
        if (broken !== null) violations++;
        if (world.violation?.kind !== "claim" && (world.violation?.name ?? null) !== broken)
          missed.push(`${protocol.name} ${id} ${broken}`);
        return holds;
      };
      for (let seed = 0; seed < WALKS_ASKED; seed++) walker.run(seed);
    }
    assert.deepEqual(missed, []);
    assert.ok(violations > 50, `${violations} violations met`);
  },
);

test("a recorded walk replays to the same end, action by action", () => {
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

test("a group may be of one node, or of as many as a protocol takes", () => {
  for (const nodes of [1, 31]) {
    const { walks, schedules } = campaign(paxos, { nodes, walks: 40, schedules: 10 });
    assert.deepEqual([walks.violation, schedules.violation], [null, null], `${nodes} nodes`);
  }
});

test("runs for 95 %: the probability of seeing it in so many runs is just above 0.95", () => {
  for (const rate of [0.5, 0.03, 0.0003]) {
    const runs = runsFor95(rate);
    assert.ok(1 - (1 - rate) ** runs >= 0.95 && 1 - (1 - rate) ** (runs - 1) < 0.95);
  }
  assert.equal(runsFor95(0), Number.POSITIVE_INFINITY);
});

test("scripts that cannot be read say where and why", () => {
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
