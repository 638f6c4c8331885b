/** Benchmark of rerunning a sweep with stored results, as a notebook does. */
import { ours } from "./engines.ts";
import type { Workload } from "./workloads.ts";

export const reuse: Workload = {
  name: "reuse",
  title: "rerunning a sweep after adding one point",
  settings: "Raft is swept over 13 rates with `runs=10` on one thread. In the rerun, 12 rates are stored.",
  unit: "ms",
  size: 13,
  operations: 1,
  mean: { of: "the commit latency", expected: null },
  engines: [
    ours("first run", "reuse.ts", "first", 1),
    ours("rerun with one more point", "reuse.ts", "rerun", 1),
  ],
  reading: "time",
};
