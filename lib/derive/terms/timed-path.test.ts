import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import { copies, count, finderFor, form, MACHINES, screenedFor, subjectFor } from "../structures.fixture.ts";
import { epochs } from "../topologies.fixture.ts";
import { timedPath } from "./timed-path.ts";

test("large changes of the costs give a ring's counts, and leave no unexplained delay", async () => {
  assert.deepEqual(await timedPath(screenedFor(), finderFor(5), 0), {
    form: form({ delay: 5, ...copies(5), cpuSend: 6, cpuReceive: 6 }),
    fixedDelay: 0,
  });
});

test("a timer adds half its period as a fixed delay", async () => {
  const found = await timedPath(
    screenedFor(subjectFor(epochs(MACHINES)), { latency: 0.002 }),
    finderFor(5, 3),
    0,
  );
  near(found.fixedDelay, 0.002, 0.05);
  assert.deepEqual([found.form.delay, found.form.cpuSend], [undefined, count({ 1: 1 })]);
});

test("a time setting is counted whether it is long or short, and so are messages without a payload", async () => {
  for (const effort of [1e-6, 2e-4, 3e-4]) {
    const given = subjectFor(
      scripted((_i, _operation, settings) => ({ trips: 1, compute: 2 * settings.effort }), { effort }),
    );
    const subject = {
      ...given,
      costs: [...given.costs, { name: "effort", setting: "effort", perByte: false }],
      at: { ...given.at, payload: 0, costs: { ...given.at.costs, effort } },
    };
    assert.deepEqual(
      (await timedPath(screenedFor(subject), finderFor(5), 0)).form,
      form({ delay: 2, ...copies(2), cpuSend: 3, cpuReceive: 3, effort: 2 }),
    );
  }
});

/**
 * Derives the path of a leader that computes for `effort` and a fixed time, and records the efforts that it
 * sees.
 */
async function effortPath(effort: number, fixed: number, times = 1) {
  const efforts = new Set<number>();
  let requests = 0;
  const system = scripted(
    (i, _operation, settings) => {
      requests = i;
      efforts.add(Math.round(1e6 * settings.effort));
      return { compute: fixed + times * settings.effort };
    },
    { effort },
  );
  const given = subjectFor(system);
  const costs = { ...given.at.costs, cpuSend: 0, cpuReceive: 0, effort };
  const subject = {
    ...given,
    costs: [{ name: "effort", setting: "effort", perByte: false }],
    at: { ...given.at, costs },
  };
  const found = await timedPath(screenedFor(subject, { latency: fixed + times * effort }), finderFor(5), 0);
  return { ...found, efforts: [...efforts], requests };
}

test("a time above a tenth of the latency is doubled, and a smaller one is raised until the latency grows by half", async () => {
  const long = await effortPath(330e-6, 2670e-6);
  assert.deepEqual([long.efforts, long.requests], [[330, 660], 96]);
  // The first step is the latency of 3 ms over three times the nodes.
  assert.deepEqual((await effortPath(270e-6, 2730e-6)).efforts, [270, 470, 1770]);
  assert.deepEqual((await effortPath(10e-6, 2960e-6, 4)).efforts, [10, 210, 385]);
});

test("a first step that adds 30% to 100% is enough, and a second one is at most 1.5 times the nodes larger", async () => {
  const effortsWith = async (times: number): Promise<number[]> =>
    (await effortPath(10e-6, 3000e-6 - times * 10e-6, times)).efforts;
  assert.deepEqual(
    [await effortsWith(5), await effortsWith(14), await effortsWith(20), await effortsWith(0)],
    [
      [10, 210],
      [10, 210],
      [10, 210, 85],
      [10, 210, 1510],
    ],
  );
});

test("a rest below 6% of the latency counts as noise", async () => {
  assert.equal((await effortPath(945e-6, 55e-6)).fixedDelay, 0);
  near((await effortPath(935e-6, 65e-6)).fixedDelay, 65e-6, 1e-3);
});
