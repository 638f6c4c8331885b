/**
 * Latency of chain replication and CRAQ under open-loop load, with clients at any node.
 *
 * In chain replication, an update passes through every server from head to tail. The tail replies and sends
 * an acknowledgment back up the chain. Only the tail serves queries (van Renesse and Schneider, "Chain
 * Replication for Supporting High Throughput and Availability", OSDI 2004, §2).
 *
 * In CRAQ, any server can serve queries for clean objects (Terrace and Freedman, "Object Storage on CRAQ",
 * ATC 2009, §2.3).
 */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { NumberInput } from "../../formula/model.ts";
import { EXECUTION, type Execution, executing, readExecution } from "../flow/commit-costs.ts";
import { defineFlowModel } from "../flow/flow-model.ts";
import { requireModeledOptions } from "../flow/log-options.ts";
import { type Action, type Flow, forwardTo, HEADER, OPERATION, ringFrom } from "../flow/message-flow.ts";
import { readRegisterInputs, writesAndReads } from "./register-inputs.ts";

/**
 * Returns the flow actions that pass an update from `member` to the end of the chain. The tail replies to the
 * client before it sends the ack back up the chain.
 */
function updateAt(chain: readonly number[], member: number, execute: readonly Action[]): readonly Action[] {
  const write: readonly Action[] = [...execute, { persist: OPERATION }];
  if (member + 1 < chain.length)
    return [...write, { send: OPERATION, to: chain[member + 1], does: updateAt(chain, member + 1, execute) }];
  const back = chain
    .slice(0, -1)
    .reduce((rest: readonly Action[], to): readonly Action[] => [{ send: HEADER, to, does: rest }], []);
  return [...write, { answer: true }, ...back];
}

interface Layout extends Execution {
  readonly replicas: number;
  readonly chains: number;
  readonly reads: number;
}

function flowsOf(nodes: number, { replicas, chains, reads, ...costs }: Layout, anyReads: boolean): Flow[] {
  const execute = executing(costs);
  const servers = nodes - 1;
  const length = replicas || servers;
  const flows: Flow[] = [];
  for (let at = 0; at < nodes; at++)
    for (let first = 0; first < chains; first++) {
      const chain = ringFrom(first, length, servers);
      const reader = !anyReads ? chain[length - 1] : chain.includes(at) ? at : chain[at % length];
      const update = forwardTo(at, chain[0], OPERATION, updateAt(chain, 0, execute));
      const query = forwardTo(at, reader, HEADER, [...execute, { answer: true }]);
      const [write, read] = [update, query].map((does) => ({ at, does, quorums: [] }));
      flows.push(...writesAndReads(reads, write, read, 1 / chains));
    }
  return flows;
}

const count = { dimension: "one", integer: true } as const;
const LAYOUT = {
  replicas: {
    ...count,
    tex: "t",
    min: 0,
    default: 0,
    meaning: "number of servers per chain; 0 means all nodes except the master",
  },
  chains: {
    ...count,
    tex: "c",
    min: 1,
    default: 1,
    meaning: "number of chains; chain i starts at server i",
  },
  reads: {
    tex: "\\rho",
    dimension: "one",
    min: 0,
    max: 1,
    default: 0,
    meaning: "fraction of operations that are queries",
  },
  ...EXECUTION,
} as const satisfies Record<string, NumberInput>;

function readLayout(where: string, protocol: string, system: SystemSpec, workload: WorkloadSpec) {
  const { replicas, chains } = system.settings;
  // These times occupy a server's one worker, which is a queue apart from its CPU.
  requireModeledOptions(where, system, {
    ...(workload.reads < 1 && { updateTime: 0 }),
    ...(workload.reads < 1 && replicas !== 1 && { applyTime: 0 }),
    ...(workload.reads > 0 && { queryTime: 0 }),
  });
  return {
    ...readRegisterInputs(where, protocol, system, workload),
    ...readExecution(system),
    replicas: Number(replicas),
    chains: Number(chains),
    reads: workload.reads,
  };
}

const COMMON = {
  covers: ["reads", "requests timed by replies", "cost of execution"],
  // The tail's reply to a client at another node is timed like a message between nodes.
  ignores: ["delay of messages"],
  own: LAYOUT,
  requires: ["replicas < size(oneWay)"],
  view: "0",
} as const;
const NO_WORK =
  "servers do no work other than handling messages and executing commands; the last node is the master and is not part of any chain";

/**
 * Predicts the latency of updates and queries in chain replication as the sum of their hops.
 *
 * @example
 * models.chainCommitLatency({ oneWay: [[0, "10 ms", "10 ms"], ["10 ms", 0, "10 ms"], ["10 ms", "10 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1 }).commitLatency; // => 0.01
 */
export const chainCommitLatency = defineFlowModel({
  ...COMMON,
  id: "chainCommitLatency",
  title: "Latency of chain replication",
  cites: ["van Renesse, Schneider 2004, §2"],
  assumes: [NO_WORK],
  flows: (nodes, layout) => flowsOf(nodes, layout, false),
  reads: "chain",
  fromSystem: (system, workload) => readLayout("chainCommitLatency", "chain", system, workload),
});

/**
 * Predicts the latency of updates and queries in CRAQ, where any chain member can serve queries.
 *
 * @example
 * models.craqCommitLatency({ oneWay: [[0, "10 ms", "10 ms"], ["10 ms", 0, "10 ms"], ["10 ms", "10 ms", 0]], clients: [{ replica: 2, share: 1, roundTrip: null }], reads: 1, arrivalRate: 1 }).commitLatency; // => 0.01
 */
export const craqCommitLatency = defineFlowModel({
  ...COMMON,
  id: "craqCommitLatency",
  title: "Latency of CRAQ",
  cites: ["Terrace, Freedman 2009, §2.3"],
  assumes: [NO_WORK, "queries rarely overlap an update of the same object, so all objects are clean"],
  flows: (nodes, layout) => flowsOf(nodes, layout, true),
  reads: "craq",
  fromSystem: (system, workload) => readLayout("craqCommitLatency", "craq", system, workload),
});
