/** Benchmarks of simulations that are written as processes. */
import { ours, SIMPY } from "./engines.ts";
import type { Workload } from "./workloads.ts";

/** @param wait the exact mean wait */
export const processes = (wait: number): Workload => ({
  name: "processes",
  title: "an M/M/4 queue at 80% load, as processes and as handlers",
  settings:
    "Protolab runs a study of five runs on one thread. Its processes record each wait, and its handlers are those of a " +
    "`defineProtocol` with one timer per server.",
  unit: "customers/s",
  size: 4,
  mean: { of: "waiting times, in units of the mean service time", expected: wait },
  engines: [
    { engine: "SimPy", tool: SIMPY, first: ["mmc"], pace: 1e5, length: 4 },
    ours("protolab handlers", "processes.ts", "handlers", 1e6, 5),
    ours("protolab processes", "processes.ts", "processes", 1e6, 5),
  ],
});

/** @param wait the exact mean wait */
export const wholeScript = (name: string, customers: number, wait: number): Workload => ({
  name,
  title: `a script that simulates ${customers.toLocaleString("en-US")} customers of an M/M/1 queue as processes, including startup`,
  settings: "The load is 80%. Protolab runs a study of five runs on one thread.",
  unit: "customers/s",
  size: 1,
  operations: customers,
  includesStartup: true,
  mean: { of: "waiting times, in units of the mean service time", expected: wait },
  engines: [
    { engine: "SimPy", tool: SIMPY, first: ["mmc"], pace: 1e5 },
    ours("protolab processes", "processes.ts", "processes", 1e6),
  ],
});

export const sleepers: Workload = {
  name: "memory-processes",
  title: "peak memory for 100,000 processes that sleep 100 times each",
  settings: "Each sleep is exponential with a mean of 1 s, and is recorded.",
  unit: "MB",
  size: 1e5,
  operations: 1e7,
  mean: { of: "sleeps in seconds", expected: 1 },
  engines: [ours("protolab", "processes.ts", "sleepers", 2e6)],
  reading: "peak",
  limit: { name: "limit of 500 MB", value: 500 },
};
