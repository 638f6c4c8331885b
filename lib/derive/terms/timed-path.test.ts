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
