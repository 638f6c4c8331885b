import assert from "node:assert/strict";
import { test } from "node:test";
import { textOf } from "../algebra/terms.ts";
import { finderFor, screenedFor, structureFor, subjectFor } from "../structures.fixture.ts";
import type { Measured } from "../trace/measured.ts";
import type { Screened } from "../trace/screening.ts";
import type { Point } from "../trace/subject.ts";
import type { MeasuredLoad } from "./load.ts";
import { SATURATED_JOB } from "./load.ts";
import { saturatedLoad } from "./saturated-load.ts";
import { withJob } from "./scripted-jobs.fixture.ts";

const exactly = (value: number): Measured => ({ value, error: 0 });

/**
 * The leader sends to every other node. Clusters of more than four nodes also have learners, which differ at
 * 12 nodes.
 */
function measuredAt({ shape: { nodes } }: Point): MeasuredLoad {
  const roleWith = (sends: number, isUniform: boolean) => ({
    isUniform,
    syncs: exactly(2),
    busy: { cpu: { cpuSend: exactly(sends) }, worker: {}, egress: {}, ingress: {}, disk: {} },
  });
  const roles = new Map([["leader", roleWith(nodes - 1, true)]]);
  if (nodes > 4) roles.set("learner", roleWith(3, nodes < 12));
  return { messages: exactly(nodes), demand: 0, roles };
}

test("each role's work is fitted at the sizes that have the role", async () => {
  const { messages, roles } = await saturatedLoad(
    structureFor({}, withJob(subjectFor(), SATURATED_JOB, measuredAt)),
    0,
  );
  assert.equal(textOf(messages), "nodes");
  assert.deepEqual(
    roles.map(({ role: name, isUniform, busy, syncs }) => [
      name,
      isUniform,
      textOf(busy.cpu["cpuSend"]),
      textOf(syncs),
    ]),
    [
      ["leader", true, "nodes - 1", "2"],
      ["learner", false, "3", "2"],
    ],
  );
});

test("after 3 million events, six sizes are enough, unless the protocol works in timed rounds", async () => {
  const sizesWith = async (events: number, behavior: Screened["behavior"] = "same"): Promise<number> => {
    const subject = withJob(subjectFor(), SATURATED_JOB, measuredAt, events);
    const { shapes } = finderFor(3, 4, 5, 6, 7, 8, 9, 10, 11, 12);
    await saturatedLoad(structureFor({ near: shapes, screened: screenedFor(subject, { behavior }) }), 0);
    return subject.spent.events / events;
  };
  assert.deepEqual(
    [await sizesWith(1), await sizesWith(4e5), await sizesWith(3e6), await sizesWith(3e6, "timed")],
    [10, 8, 6, 10],
  );
});
