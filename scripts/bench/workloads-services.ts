/** Benchmarks of service simulations: a chain of services, and a recorded day of traffic. */
import { ours } from "./engines.ts";
import type { Workload } from "./workloads.ts";

export const chain: Workload = {
  name: "services",
  title: "one request through four services, compared with four requests through one load balancer",
  unit: "requests/s",
  size: 4,
  mean: { of: "total times over four services, in units of the mean service time", expected: 8 },
  engines: [
    ours("four requests through one balancer", "services.ts", "balancer", 2e5),
    ours("one request through four services", "services.ts", "services", 2e5),
  ],
};

export const recordedDay: Workload = {
  name: "day",
  title: "simulating a recorded day of 10^8 requests by sampling",
  unit: "ms",
  size: 1e8,
  operations: 1,
  mean: { of: "the fraction of requests served", expected: 1 },
  engines: [
    ours("94 servers", "day.ts", "servers", 1),
    ours("Kubernetes' autoscaler", "day.ts", "autoscaler", 1),
  ],
  reading: "time",
  limit: { name: "limit of a minute", value: 60_000 },
};
