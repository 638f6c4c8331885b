/** Tests `ServiceStation` against small schedules worked out by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Discipline, ServiceStation } from "./service-station.ts";

interface Arrival {
  readonly at: number;
  readonly work: number;
  readonly rank?: number;
}

/** Returns each job's departure time. */
function departures(discipline: Discipline, servers: number, arrivals: readonly Arrival[]): number[] {
  const ends: number[] = [];
  let now = 0;
  let due = Number.POSITIVE_INFINITY;
  const host = {
    runTime: () => now,
    setWorkTimer: (_name: string, delay: number) => {
      due = now + delay;
    },
    queued: () => {},
    served: (job: object, seconds: number) => assert.equal(seconds, (job as Arrival).work),
  };
  const station = new ServiceStation<Arrival>(discipline, servers, "served");
  const leaveUntil = (time: number): void => {
    while (due <= time) {
      now = due;
      due = Number.POSITIVE_INFINITY;
      ends[arrivals.indexOf(station.leave(host))] = now;
    }
  };
  for (const job of arrivals) {
    leaveUntil(job.at);
    now = job.at;
    station.arrive(job, job.work, job.rank ?? 0, host);
  }
  leaveUntil(Number.MAX_VALUE);
  assert.equal(station.length, 0);
  const all = arrivals.reduce((sum, { work }) => sum + work, 0);
  assert.ok(Math.abs(station.busySeconds - all) < 1e-12, "busy time must equal the jobs' total work");
  return ends.map((end) => Number(end.toPrecision(12)));
}

test("FCFS serves jobs in arrival order, on one server or two", () => {
  const jobs = [
    { at: 0, work: 4 },
    { at: 1, work: 1 },
    { at: 2, work: 2 },
  ];
  assert.deepEqual(departures("fcfs", 1, jobs), [4, 5, 7]);
  assert.deepEqual(departures("fcfs", 2, jobs), [4, 2, 4]);
});

test("processor sharing divides the servers equally among the jobs present", () => {
  // Job 1 gets half of the server from time 1 to 2 and a third from then on, so it finishes at 3.5.
  const jobs = [
    { at: 0, work: 4 },
    { at: 1, work: 1 },
    { at: 2, work: 2 },
  ];
  // At 3.5, jobs 0 and 2 have 2 and 1.5 left. Job 2 finishes at 6.5, and job 0 runs alone for its last 0.5.
  assert.deepEqual(departures("sharing", 1, jobs), [7, 3.5, 6.5]);
  // At most two jobs are present at once, so with two servers each runs at full speed.
  assert.deepEqual(departures("sharing", 2, jobs), [4, 2, 4]);
});

test("priority serves an urgent job next, without interrupting the running one", () => {
  const jobs = [
    { at: 0, work: 3, rank: 1 },
    { at: 1, work: 2, rank: 1 },
    { at: 2, work: 1, rank: 0 },
  ];
  assert.deepEqual(departures("priority", 1, jobs), [3, 6, 4]);
  assert.deepEqual(departures("fcfs", 1, jobs), [3, 5, 6], "FCFS must ignore ranks");
});

test("preemptive priority interrupts a job, which later resumes ahead of others of its rank", () => {
  const jobs = [
    { at: 0, work: 3, rank: 2 },
    { at: 1, work: 2, rank: 1 },
    { at: 1.5, work: 1, rank: 2 },
    { at: 2, work: 1, rank: 0 },
  ];
  // The schedule: job 0 runs 0–1, job 1 runs 1–2, job 3 runs 2–3, job 1 runs 3–4, job 0 runs 4–6, and job 2
  // runs 6–7.
  assert.deepEqual(departures("preemptive", 1, jobs), [6, 4, 7, 3]);
});

test("with two servers, preemption interrupts the newest job of the lowest priority", () => {
  const jobs = [
    { at: 0, work: 4, rank: 1 },
    { at: 0.5, work: 4, rank: 1 },
    { at: 1, work: 1, rank: 0 },
  ];
  // Job 1 is preempted at 1 with 3.5 left, resumes at 2, and finishes at 5.5.
  assert.deepEqual(departures("preemptive", 2, jobs), [4, 5.5, 2]);
});
