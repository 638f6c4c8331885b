/**
 * Benchmarks of Byzantine consensus: the time to simulate a large cluster, and the cost per message by
 * cluster size.
 */
import { ours } from "./engines.ts";
import type { Workload } from "./workloads.ts";

const PROTOCOLS = ["hotstuff", "tendermint", "pbft", "narwhal", "mysticeti"];
const mean = { of: "the fraction of batches completed", expected: 1 };

export const validators: Workload = {
  name: "validators",
  title: "simulating one minute of 100 validators at 10^5 transactions per second, in batches",
  unit: "ms",
  size: 100,
  operations: 1,
  mean,
  reading: "time",
  engines: PROTOCOLS.map((name) => ours(name, "validators.ts", name, 1)),
  limit: { name: "limit of 10 s", value: 10_000 },
};

export const validatorMessages: Workload = {
  name: "validator-messages",
  title: "message throughput when simulating Byzantine consensus with 4 and with 100 nodes",
  unit: "messages/s",
  size: 100,
  mean,
  engines: PROTOCOLS.flatMap((name) =>
    [4, 100].map((nodes) => ours(`${name}, ${nodes} nodes`, "validators.ts", `${name}/${nodes}`, 6e5)),
  ),
};
