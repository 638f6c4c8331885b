import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import type { ProtocolCode } from "../../runs/code/protocol-code.ts";
import type { Executor } from "../../runs/executor.ts";
import type { Outcome, Outcomes } from "../../runs/task.ts";
import { UNDIAGNOSED } from "../diagnosis/diagnose.ts";
import { PLAIN } from "../diagnosis/runs.fixture.ts";
import { studyRuns } from "../estimation/single-run.ts";
import type { RunSummary, StudyTask } from "../estimation/task.ts";
import { readRunOptions } from "../planning/options.ts";
import type { PointPlan } from "../planning/plan.ts";
import type { RunContext } from "./point-run.ts";
import { runRound, withTrials } from "./rounds.ts";

test("each trial goes to the executor with the protocol's code, and only a finding adds a warning", async () => {
  const outcomes: Outcome<unknown>[] = [
    { is: "done", value: null },
    { is: "error", name: "DomainError", message: "failed" },
    { is: "done", value: "packets have headers" },
  ];
  const sent: unknown[] = [];
  const executor: Executor = {
    workers: 1,
    async run(work, task) {
      sent.push([work.name, task.point, "code" in task && task.code]);
      return [outcomes[sent.length - 1]] as Outcomes<never>;
    },
  };
  const trial = { workload: workload.poisson(1), operations: 400, isOverloaded: true, metrics: ["capacity"] };
  const earlier = { kind: "assumption", message: "earlier" } as const;
  const plan = { key: "rate=1", system: PLAIN, protocol: "mine" } as PointPlan;
  const codes = new Map([["mine", { text: "source" } as ProtocolCode]]);
  const { diagnosis } = await withTrials(
    { plan, diagnosis: { ...UNDIAGNOSED, warnings: [earlier], trials: [trial, trial, trial] } },
    { executor, work: studyRuns, codes, signal: undefined },
  );
  assert.deepEqual(sent, new Array(3).fill(["runTrialsTask", "rate=1", "source"]));
  const message =
    "over TCP, the capacity would differ by more than 10%, because packets have headers; set transport=tcp, or transport=ideal to keep this network";
  const added = { kind: "assumption", code: "ideal-transport", message, metrics: ["capacity"] };
  assert.deepEqual(diagnosis, { ...UNDIAGNOSED, warnings: [earlier, added] });
});

test("expensive runs get a task each, whether their cost is seen or follows from the number of nodes", async () => {
  const sizesOf = async (nodes: number, done: readonly { events: number }[]): Promise<number[]> => {
    const sizes: number[] = [];
    const run = async (_: unknown, { seeds }: StudyTask) => {
      sizes.push(seeds.length);
      return [];
    };
    const system = { ...PLAIN, network: { ...PLAIN.network, placement: new Array(nodes).fill(0) } };
    const plan = {
      key: "",
      system,
      protocol: PLAIN.protocol,
      workload: workload.poisson(1),
      operations: 1000,
      moments: [],
    };
    const context = {
      settings: readRunOptions({ seed: 1 }),
      measures: [],
      codes: new Map(),
      executor: { run },
      finished() {},
    };
    const round = { first: done.length, count: 3, warmUp: 200 };
    await runRound(
      plan as unknown as PointPlan,
      context as unknown as RunContext,
      round,
      done as RunSummary[],
    );
    return sizes;
  };
  assert.deepEqual(await sizesOf(3, []), [3]);
  assert.deepEqual(await sizesOf(101, []), [1, 1, 1]);
  assert.deepEqual(await sizesOf(3, [{ events: 250_000 }]), [2, 1]);
});
