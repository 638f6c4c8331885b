/**
 * Runs fuzzing tasks in parallel. Each task is split into fixed-size batches. The batches' results are merged
 * in seed order, so the counts do not depend on the number of workers.
 */
import { setEngineFlags } from "../runs/builtin.ts";
import { type CallTask, callTask } from "../runs/call-task.ts";
import { protocolCodes } from "../runs/code/protocol-code.ts";
import { inThisThread } from "../runs/executor.ts";
import { useUsualFlags } from "../runs/long-runs.ts";
import { runCalls } from "../runs/run-calls.ts";
import { type CampaignResult, mergeResults } from "./campaign.ts";
import { campaignParts, type Part } from "./campaign-part.ts";

/**
 * Number of runs per batch. It is large enough to amortize the overhead of a batch, and small enough for
 * smooth progress reports.
 */
const WALKS = 20_000;
const SCHEDULES = 250;

/** A protocol or mutant to fuzz, with the numbers of walks and schedules to run. */
export interface CampaignTask extends Omit<Part, "from"> {
  readonly from?: number;
}

/** Options for `runCampaigns`. */
export interface CampaignRun {
  /** Number of threads. Defaults to the number of cores. */
  readonly workers?: number | undefined;
  /** The backend: `threads` (the default) or a Redis URL, as in `study.run`. */
  readonly on?: string | undefined;
  /** Path of a journal that stores each finished batch, so that a rerun can resume from it. */
  readonly journal?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly progress?: (fraction: number, task: CampaignTask) => void;
  /** Receives each task's result once it is complete, in task order. */
  readonly done?: (task: CampaignTask, result: CampaignResult) => void;
}

/**
 * Runs fuzzing tasks in order, spreading each across all workers.
 *
 * @returns the result of each task
 * @throws the signal's reason if it aborts. `done` has already received the tasks completed by then.
 * @example (await runCampaigns([{ protocol: "paxos", mutant: null, nodes: 3, settings: {}, walks: 50, schedules: 0 }], { workers: 1 }))[0].walks.violations; // => 0
 */
export async function runCampaigns(
  tasks: readonly CampaignTask[],
  { workers, on, journal, signal, progress, done }: CampaignRun = {},
): Promise<CampaignResult[]> {
  // Restore V8's default inlining budgets, which a study may have changed. Higher budgets gain nothing in many
  // short runs, and they can double the compile time.
  setEngineFlags("--max-inlined-bytecode-size=460", "--max-inlined-bytecode-size-cumulative=920");
  const results: CampaignResult[] = [];
  const names = tasks.map(({ protocol }) => protocol);
  const { codes, portable, ...usable } = protocolCodes("check", names, { journal: journal ?? null });
  const all = tasks.map((task) => {
    const code = codes.get(task.protocol)?.text;
    return partsOf(code === undefined ? task : { ...task, code });
  });
  const counts = all.map((parts) => new Array<CampaignResult | undefined>(parts.length).fill(undefined));
  const queue = all.flatMap((parts, task) => parts.map((part, slot) => ({ task, part, slot })));
  let count = 0;
  const finished = (index: number, result: CampaignResult): void => {
    const { task, slot } = queue[index];
    counts[task][slot] = result;
    progress?.(++count / queue.length, tasks[task]);
    for (let i = results.length; i < tasks.length && isComplete(counts[i]); i++) {
      results.push((counts[i] as CampaignResult[]).reduce(mergeResults));
      done?.(tasks[i], results[i]);
    }
  };
  const parts = queue.map(({ part }) => part);
  const executor = portable ? null : inThisThread;
  try {
    await runCalls(campaignParts, parts, { workers, on, executor, ...usable, signal, finished });
  } finally {
    // Restore the flags for any study that runs next in this process.
    useUsualFlags();
  }
  signal?.throwIfAborted();
  return results;
}

const isComplete = (parts: readonly (CampaignResult | undefined)[]): boolean => !parts.includes(undefined);

function partsOf(task: CampaignTask): CallTask<Part>[] {
  const { from = 0, walks, schedules } = task;
  const point = task.mutant === null ? task.protocol : `${task.protocol} ${task.mutant}`;
  const none = { walks: 0, schedules: 0 };
  return [
    ...slices(from, walks, WALKS).map(([first, count]) =>
      callTask("walks", point, first, { ...task, ...none, from: first, walks: count }),
    ),
    ...slices(from, schedules, SCHEDULES).map(([first, count]) =>
      callTask("schedules", point, first, { ...task, ...none, from: first, schedules: count }),
    ),
  ];
}

/** Splits `total` consecutive seeds, starting at `from`, into slices of at most `most` seeds. */
function slices(from: number, total: number, most: number): [first: number, count: number][] {
  const count = Math.ceil(total / most);
  return Array.from({ length: count }, (_, i) => [from + i * most, Math.min(most, total - i * most)]);
}
