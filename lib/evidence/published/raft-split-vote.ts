/** The probability of a split vote in Raft with constant latency, by model and by simulation. */
import { models } from "../../models/index.ts";
import { callTask } from "../../runs/call-task.ts";
import { runCalls } from "../../runs/run-calls.ts";
import { proportionInterval } from "../../statistics/interval.ts";
import { asPrinted, Cases, type ReproduceContext, type Reproduction } from "./case.ts";
import { splitVoteCounts } from "./elections.ts";

const ELECTIONS = 100_000;
/** Elections per task: enough to keep a thread busy, but few enough that an abort takes effect quickly. */
const BATCH = 2500;
const WIDE_INTERVAL_NOTE =
  "with the 1e5 elections that the data file specifies, the confidence interval alone is about as wide as the tolerance; run with --effort 4 to get a verdict";

export const raftSplitVote: Reproduction = {
  table: "raft_split_vote_fixed_latency",
  tried:
    "all 9 rows are computed with the model, and each row is also measured in 1e5 simulated Raft elections",
  async run(context) {
    const cases = new Cases(this.table);
    const formula = cases.tolerance("closed form 0.05pp");
    const simulation = cases.tolerance("sim 1e5 elections +-0.3pp");
    const rows = cases.table.rows.map((row) => ({
      servers: Number(row.n),
      available: Number(row.available_s),
      latency: Number(row.l_over_range),
      closedForm: Number(row.closed_form),
      text: String(row.published),
    }));
    const split = await elections(rows, context);
    for (const [i, { servers, available, latency, closedForm, text }] of rows.entries()) {
      const name = `n ${servers}, s ${available}, latency ${latency} of the range`;
      const model = models.splitVote({ nodes: servers, available, latency, timeoutRange: 1 });
      cases.formula(name, "probability of a split vote, formula", closedForm, model.splitVote, formula);
      const quoted = /^([\d.]+)%$/.exec(text);
      if (quoted !== null) {
        const decimals = quoted[1].split(".")[1]?.length ?? 0;
        const ours = asPrinted(100 * model.splitVote, decimals);
        const note =
          decimals > 0
            ? `the thesis prints "${text}"`
            : `the thesis rounds this to "${text}", but its formula gives ${asPrinted(100 * model.splitVote, 2)}%`;
        cases.formula(
          name,
          "probability of a split vote, formula [%]",
          Number(quoted[1]),
          ours,
          { absolute: 0.05 },
          note,
        );
      }
      const interval = proportionInterval(split[i], ELECTIONS * context.effort);
      const wide = interval.high - interval.low > 0.75 * 2 * 0.003 ? WIDE_INTERVAL_NOTE : undefined;
      cases.simulated(
        name,
        "probability of a split vote, Raft simulated",
        closedForm,
        interval,
        simulation,
        wide,
      );
    }
    return cases.list;
  },
};

/** Simulates each row's elections on the workers and counts the split votes. */
async function elections(
  rows: readonly { readonly servers: number; readonly available: number; readonly latency: number }[],
  context: ReproduceContext,
): Promise<number[]> {
  const count = ELECTIONS * context.effort;
  const batches = Math.ceil(count / BATCH);
  const pieces = rows.flatMap(({ servers, available, latency }) =>
    Array.from({ length: batches }, (_, i) => {
      const first = i * BATCH;
      const size = Math.min(BATCH, count - first);
      const task = { servers, available, latency, seed: context.seed, first, count: size };
      return callTask("elections", `${servers} ${available} ${latency}`, first, task);
    }),
  );
  let done = 0;
  const { workers, on, signal } = context;
  const finished = (): void => context.progress(++done / pieces.length);
  const split = await runCalls(splitVoteCounts, pieces, { workers, on, signal, finished });
  signal.throwIfAborted();
  return rows.map((_, row) =>
    split.slice(row * batches, (row + 1) * batches).reduce((sum: number, some) => sum + (some ?? 0), 0),
  );
}
