/** Benchmarks of the wall-clock time of commands and notebooks, including startup. */
import { ours } from "./engines.ts";
import type { Engine, Workload } from "./workloads.ts";

const ALL_SUCCEED = { of: "the fraction of commands that succeeded", expected: 1 } as const;

const commandEngine = (engine: string, variant: string): Engine => ours(engine, "start.ts", variant, 1);

export const start: Workload = {
  name: "start",
  title: "wall-clock time of commands, including startup",
  settings:
    "The simulation has `nodes=3`, `rtt=10ms`, `rate=1000/s`, and `seed=1`. The model has " +
    "`arrivalRate=800/s` and `serviceTime=1ms`.",
  unit: "ms",
  size: 1,
  operations: 3,
  mean: ALL_SUCCEED,
  engines: [
    commandEngine("node --import tsx -e 0", "bare"),
    commandEngine("a script that imports the library", "script"),
    commandEngine("protolab --help", "help"),
    commandEngine("protolab models", "models"),
    commandEngine("protolab model mm1", "model"),
    commandEngine("protolab simulate raft", "simulate"),
  ],
  reading: "time",
};

export const notebookStart: Workload = {
  name: "notebook",
  title: "wall-clock time of rerunning a notebook, including startup",
  settings:
    "The notebooks run with `--quiet`, after an untimed first run. Only an edited cell is compiled again.",
  unit: "ms",
  size: 1,
  operations: 1,
  mean: ALL_SUCCEED,
  engines: [
    commandEngine("one cell that imports the library", "import"),
    commandEngine("the same cell after an edit", "edited"),
    commandEngine("npm start", "study"),
  ],
  reading: "time",
};
