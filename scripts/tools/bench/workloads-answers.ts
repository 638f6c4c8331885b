/** Benchmarks of whole studies, which measure how fast results reach a requested precision. */
import { ours } from "./engines.ts";
import { RAFT_STUDY } from "./shared-settings.ts";
import type { Workload } from "./workloads.ts";

/**
 * Returns the workload that estimates Raft's mean latency at `load` percent utilization.
 *
 * @param studies number of studies per run. Keep it small, because one study can take ten seconds.
 */
const loaded = (load: number, studies: number, slowest: number): Workload => ({
  name: `answers-${load}`,
  title: `estimating Raft's mean latency at ${load}% load to ±2%`,
  settings:
    `${RAFT_STUDY} The network has \`rtt=1ms\` and \`jitter=0.05\`. The study makes up to 1,000 runs of 5,000 ` +
    "operations. Plain means use `controlVariate: false`.",
  unit: "answers/s",
  size: load,
  operations: studies,
  mean: { of: "commit latencies in seconds", expected: null },
  engines: [
    ours("plain means", "answers.ts", "plain", slowest),
    ours("control variates", "answers.ts", "controlled", 2 * slowest),
  ],
});

const brief: Workload = {
  name: "answers-wide",
  title: "estimating Raft's mean latency over a wide-area network to ±5%",
  settings:
    `${RAFT_STUDY} The network has \`rtt=80ms\` and \`jitter=0.02\`. The study sweeps 20 rates from 100 to ` +
    "4,000 requests per second. Short runs use `minOperations: 500`.",
  unit: "answers/s",
  size: 20,
  operations: 40,
  mean: { of: "commit latencies in seconds", expected: null },
  engines: [
    ours("full-length runs", "answers.ts", "full", 20),
    ours("short runs first", "answers.ts", "brief", 40),
  ],
};

const points: Workload = {
  name: "short-points",
  title: "overhead of a study's statistics, on 1,200 points of 2,500 operations each",
  settings:
    "A `station` with exponential service times of 1 ms and no network delay receives 100 to 500 requests " +
    "per second. Each point has five runs of 500 operations on one thread, without a warm-up or " +
    "histories.",
  unit: "points/s",
  size: 2500,
  operations: 1200,
  mean: { of: "response times in seconds", expected: null },
  engines: [
    ours("simulations alone", "answers.ts", "alone", 400),
    ours("protolab study", "answers.ts", "points", 200),
  ],
};

export const answers: readonly Workload[] = [loaded(90, 4, 0.7), loaded(95, 2, 0.15), brief, points];
