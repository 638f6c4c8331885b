import assert from "node:assert/strict";
import { test } from "node:test";
import { type PackedJob, plainSubject, runJob } from "../../derive/trace/jobs.ts";
import { screen } from "../../derive/trace/screening.ts";
import { type Subject, subjectOf } from "../../derive/trace/subject.ts";
import { scenario, study } from "../../index.ts";
import { costly } from "../../slow.fixture.ts";
import { SCREEN_JOB, screenedOf } from "./screen-job.ts";

/** Returns a subject whose backend copies each job and its result, as a worker does. */
function subjectWith(name: string, nodes: number, jobs: string[] = []): Subject {
  const given = study(scenario(name, { nodes }));
  const run = async (job: PackedJob) => {
    jobs.push(job.name);
    return structuredClone(runJob(SCREEN_JOB, subject.protocol, structuredClone(job)));
  };
  const backend = { workers: 1, run };
  const subject = subjectOf(given.systemAt({}), given.workloadAt({}), {
    seed: 1,
    pause: async () => {},
    backend,
  });
  return subject;
}

test("a small cluster is screened on this thread", async () => {
  const jobs: string[] = [];
  const { messages } = await screenedOf(subjectWith("chain", 3, jobs));
  assert.deepEqual([jobs, messages > 0], [[], true]);
});

costly("a large cluster is screened on the backend, with the same outcome", async () => {
  for (const name of ["raft", "chain"]) {
    const jobs: string[] = [];
    const both = [await screenedOf(subjectWith(name, 33, jobs)), screen(subjectWith(name, 33))];
    const [there, here] = both.map(({ subject, ...found }) => [found, plainSubject(subject), subject.spent]);
    assert.deepEqual([jobs, there], [["screen"], here]);
  }
});
