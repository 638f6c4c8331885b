/** Benchmarks of service simulations: a chain of services, and a recorded day of traffic. */
import { ours } from "./engines.ts";
import type { Workload } from "./workloads.ts";

export const chain: Workload = {
  name: "services",
  title: "requests through four services, compared with four requests each through one balancer",
  unit: "requests/s",
  size: 4,
  mean: { of: "times of four services, in services", expected: 8 },
  engines: [
    ours("four requests through one balancer", "services.ts", "balancer", 2e5),
    ours("one request through four services", "services.ts", "services", 2e5),
  ],
};

export const recordedDay: Workload = {
  name: "day",
  title: "a recorded day with 10^8 requests, estimated from a sample",
  unit: "ms",
  size: 1e8,
  operations: 1,
  mean: { of: "share of the requests answered", expected: 1 },
  engines: [
    ours("94 servers", "day.ts", "servers", 1),
    ours("Kubernetes' autoscaler", "day.ts", "autoscaler", 1),
  ],
  reading: "time",
  limit: { name: "limit of a minute", value: 60_000 },
};
