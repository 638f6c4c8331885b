/** Benchmarks of `protolab size`, including startup. Each result is checked against the M/M/1 closed form. */
import { ours } from "./engines.ts";
import type { Workload } from "./workloads.ts";

const sizing = (variant: string, title: string, settings: string, servers: number): Workload => ({
  name: `size-${variant}`,
  title,
  settings: `A \`balancer\` has \`policy=random\` and \`seed=1\`, and runs with \`--workers 1\`. ${settings}`,
  unit: "ms",
  size: servers,
  operations: 1,
  mean: { of: "numbers of servers", expected: servers },
  engines: [ours("protolab size", "size.ts", variant, 1)],
  reading: "time",
});

export const sizings: readonly Workload[] = [
  sizing(
    "large",
    "sizing a cluster of about 1,000 servers, including startup",
    "It searches 1 to 2,000 servers for a mean latency of 340 ms, with `serviceTime=100ms` and `rate=7000/s`.",
    993,
  ),
  sizing(
    "day",
    "sizing for a 24-hour schedule, including startup",
    "It searches 1 to 40 servers for a mean latency of 25 ms, with `serviceTime=10ms`. The rate is 100/s, " +
      "and ramps to 1,000/s and back between 8 h and 16 h.",
    12,
  ),
];
