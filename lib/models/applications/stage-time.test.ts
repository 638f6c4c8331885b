/** Checks `stageTime` and `freeSlots` against hand calculations, enumeration, and a published probability. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { models } from "../index.ts";

const near = (ours: number, truth: number): void =>
  assert.ok(Math.abs(ours - truth) <= 1e-9 * Math.abs(truth), `${ours}, not ${truth}`);

test("a single wave matches an enumeration of straggler outcomes", () => {
  const slowTasks = 0.2;
  const slowFactor = 4;
  const slowerThan = 1.5;
  let both = 0;
  let alone = 0;
  // Each of the three tasks has a fast first attempt, a slow first attempt only, or two slow attempts.
  const kinds = [
    { chance: 0.8, both: 1, alone: 1 },
    { chance: 0.16, both: 2.5, alone: 4 },
    { chance: 0.04, both: 4, alone: 4 },
  ];
  for (const a of kinds)
    for (const b of kinds)
      for (const c of kinds) {
        const chance = a.chance * b.chance * c.chance;
        both += chance * Math.max(a.both, b.both, c.both);
        alone += chance * Math.max(a.alone, b.alone, c.alone);
      }
  const law = models.stageTime({ tasks: 3, slots: 4, taskTime: 10, slowTasks, slowFactor, slowerThan });
  near(law.stageTime, 10 * both);
  near(law.stageTimeAlone, 10 * alone);
  near(law.saved, 1 - both / alone);
});

test("without stragglers the stage time is a whole number of waves, and speculation saves nothing if all attempts are slow", () => {
  for (const [tasks, slots] of [
    [1, 1],
    [10, 3],
    [4000, 1746],
  ] as const) {
    // biome-ignore format: pairs
    const waves = Math.ceil(tasks / slots);
    near(models.stageTime({ tasks, slots, taskTime: 2, slowTasks: 0 }).stageTime, 2 * waves);
    near(models.stageTime({ tasks, slots, taskTime: 2, slowTasks: 1 }).saved + 1, 1);
  }
});

slow("stragglers in early waves delay the stage, which never beats its work bound", () => {
  const given = { tasks: 200, slots: 10, taskTime: 10, slowTasks: 0.2 };
  // The simulated job scheduler takes about 390 s. The work alone takes 200 × 18 s / 10.
  assert.ok(Math.abs(models.stageTime(given).stageTimeAlone / 390 - 1) < 0.03);
  near(models.stageTime({ ...given, slots: 1 }).stageTime, 3600);
  const random = randomStreams(1).stream("stages");
  for (let i = 0; i < cases(1000); i++) {
    const tasks = Math.ceil(1e5 ** random.uniform());
    const slots = Math.ceil(1e3 ** random.uniform());
    const slowTasks = random.uniform() ** 3;
    const slowFactor = 100 ** random.uniform();
    const stage = { tasks, slots, taskTime: 1, slowTasks, slowFactor };
    const { stageTime, stageTimeAlone } = models.stageTime(stage);
    const work = (tasks * (1 + slowTasks * (slowFactor - 1))) / slots;
    // Graham's bound for list scheduling is the upper limit.
    const isInOrder = [tasks / slots, stageTime, stageTimeAlone, work + slowFactor].every(
      (time, at, all) => at === 0 || time >= all[at - 1] * (1 - 1e-6),
    );
    assert.ok(
      isInOrder && stageTimeAlone >= work * (1 - 1e-6),
      `${JSON.stringify(stage)}: ${stageTime}, ${stageTimeAlone}, ${work}`,
    );
  }
});

test("freeSlots: a single task starts immediately unless all its probed slots are busy", () => {
  for (const utilisation of [0, 0.3, 0.9, 1]) {
    const law = models.freeSlots({ tasks: 1, utilisation, probes: 3 });
    near(law.randomStart, 1 - utilisation);
    near(law.sampledStart, 1 - utilisation ** 3);
    near(law.batchStart, 1 - utilisation ** 3);
  }
  // Sparrow, §3: 10 tasks, with half of the slots busy.
  assert.equal(models.freeSlots({ tasks: 10, utilisation: 0.5 }).batchStart.toFixed(4), "0.5881");
});
