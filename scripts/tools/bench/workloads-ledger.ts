/**
 * Benchmarks of Byzantine consensus: the time to simulate a large cluster, and the cost per message by
 * cluster size.
 */
import { ours } from "./engines.ts";
import type { Workload } from "./workloads.ts";

const PROTOCOLS = ["hotstuff", "tendermint", "pbft", "narwhal", "mysticeti"];
const SETTINGS =
  "HotStuff has `spread=everyone`. PBFT has `inFlight=1`, because with the default of 16 it orders almost " +
  "every request separately, which takes about 70 million messages per minute with 100 nodes. The network " +
  "has `rtt=150ms`, `jitter=0.05`, and unlimited bandwidth. Clients at every node send a total of 100 " +
  "requests per second, and each is a batch of 1,000 transactions (`payload=512kB`). Only signatures take " +
  "CPU time, and there is no disk. The runs have no study, warm-up, or histories.";
const mean = { of: "the fraction of batches completed", expected: 1 };

export const validators: Workload = {
  name: "validators",
  title: "simulating one minute of 100 validators at 10^5 transactions per second, in batches",
  settings: SETTINGS,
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
  settings: SETTINGS,
  unit: "messages/s",
  size: 100,
  mean,
  engines: PROTOCOLS.flatMap((name) =>
    [4, 100].map((nodes) => ours(`${name}, ${nodes} nodes`, "validators.ts", `${name}/${nodes}`, 6e5)),
  ),
};
