/**
 * Times `simulateQueues`, which simulates queues and policies without messages. The variants are `mmc`
 * (workload W2), `balancing` (W2-balancing), and `one` (W2-balancing in two long runs, to measure memory).
 */
import { simulateQueues } from "../../../../lib/analyses/experiments/queues.ts";
import { childArguments, report } from "../child.ts";

const { variant, size, operations, seed } = childArguments();
// A confidence interval needs at least two runs. The benchmark variant named `one` measures memory, so each
// of its two runs simulates the full number of operations.
const replications = variant === "one" ? 2 : 5;
const customers = variant === "one" ? operations : Math.ceil(operations / replications);
const group =
  variant === "mmc" ? ({ workers: size } as const) : ({ servers: size, policy: "d-choices" } as const);
const begun = performance.now();
const { responseTime, waitingTime } = simulateQueues(
  { arrivalRate: 0.8 * size, serviceTime: 1, ...group },
  { seed, customers, replications, warmUp: 0 },
);
const elapsed = (performance.now() - begun) / 1e3;
report(
  variant,
  "protolab queues",
  operations,
  elapsed,
  (variant === "mmc" ? waitingTime : responseTime).mean,
);
