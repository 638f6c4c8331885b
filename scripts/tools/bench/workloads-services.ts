/** Benchmarks of service simulations: a chain of services, and a recorded day of traffic. */
import { ours } from "./engines.ts";
import type { Workload } from "./workloads.ts";

export const chain: Workload = {
  name: "services",
  title: "one request through four services, compared with four requests through one load balancer",
  settings:
    "Each service has one server with `async: true` and 1 s of work, at 50% load and without network " +
    "delay. The balancer has `policy=round-robin` and one such server. One run is timed, without a study " +
    "or histories.",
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
  settings:
    "The schedule is `load_llm_day#chat`. The balancer has `policy=least-connections`, " +
    "`serviceTime=50ms`, and no network delay. The autoscaler has up to 140 servers, `scaleFrom=90`, and " +
    "`scaleDelay=1min`.",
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
