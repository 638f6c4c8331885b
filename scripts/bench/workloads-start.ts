/** Benchmarks of the wall-clock time of commands and notebooks, including startup. */
import { ours } from "./engines.ts";
import type { Engine, Workload } from "./workloads.ts";

const RIGHT = { of: "the fraction of commands that succeeded", expected: 1 } as const;

const started = (engine: string, variant: string): Engine => ours(engine, "start.ts", variant, 1);

export const start: Workload = {
  name: "start",
  title: "wall-clock time of commands, including startup",
  unit: "ms",
  size: 1,
  operations: 3,
  mean: RIGHT,
  engines: [
    started("node --import tsx -e 0", "bare"),
    started("protolab --help", "help"),
    started("protolab models", "models"),
    started("protolab model mm1", "model"),
    started("protolab simulate raft", "simulate"),
  ],
  reading: "time",
};

export const notebookStart: Workload = {
  name: "notebook",
  title: "wall-clock time of rerunning a notebook, including startup",
  unit: "ms",
  size: 1,
  operations: 1,
  mean: RIGHT,
  engines: [
    started("one cell that imports the library", "import"),
    started("npm start", "study"), //
  ],
  reading: "time",
};
