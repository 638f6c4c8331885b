/**
 * Conditions under which the settings of the replicated log, the block store, and the job scheduler take
 * effect.
 */

import { occupiedSites } from "../../core/spec/real-sites.ts";
import type { Requirement } from "../../simulation/conditions.ts";
import type { blockStore } from "../applications/block-store/block-store.ts";
import type { jobScheduler } from "../applications/job-scheduler/job-scheduler.ts";
import type { log } from "../applications/log/log.ts";
import {
  anyOf,
  type ConditionsOf,
  clientLinks,
  clients,
  failure,
  given,
  keysFor,
  rejecting,
  type SettingsOf,
  workElsewhere,
  writes,
} from "./common.ts";

type Log = SettingsOf<typeof log>;

const consumers = given<Log>("consumers > 0", (s) => s.consumers > 0);
const deadConsumer = failure<Log>(
  (s) => s.consumerSession - Math.max(s.heartbeatInterval, s.consumerHeartbeat),
);
const pureConsumers: Requirement<Log> = {
  unless: "a consumer runs on a node that is not a broker",
  holds: ({ settings, nodes }) => settings.consumers > 0 && nodes > settings.brokers,
};
const severalSites: Requirement<Log> = {
  unless: "the nodes are at several sites",
  holds: ({ system }) => occupiedSites(system.network) > 1,
};

const logConditions: ConditionsOf<typeof log> = {
  zones: [rejecting(severalSites)],
  partitions: [keysFor("partitions", (s) => s.partitions)],
  acks: [writes],
  minInSync: [given("acks=all", (s) => s.acks === "all"), writes],
  linger: [writes],
  requestBytes: [rejecting(given("partitions > 1", (s) => s.partitions > 1)), rejecting(writes)],
  consumers: [
    {
      shortfall: ({ settings: { consumers, partitions } }) =>
        consumers > partitions
          ? `only ${partitions} of ${consumers} consumers can get records, because a partition has one consumer; set partitions`
          : null,
    },
    keysFor("consumers", (s) => s.consumers),
  ],
  work: [consumers, writes],
  pollRecords: [consumers],
  fetchBytes: [rejecting(consumers), rejecting(writes)],
  consumerHeartbeat: [rejecting(pureConsumers)],
  rebalance: [deadConsumer],
  consumerSession: [deadConsumer],
  brokerSession: [failure((s) => s.brokerSession - s.heartbeatInterval)],
  cores: [workElsewhere("each consumer does its work in one thread", (s) => s.work > 0)],
};

type Blocks = SettingsOf<typeof blockStore>;

const deadNode = failure<Blocks>((s) => s.deadAfter - s.heartbeat);
const transfers = [anyOf(deadNode, clients)];

const blockStoreConditions: ConditionsOf<typeof blockStore> = {
  blocks: transfers,
  blockBytes: transfers,
  packetBytes: transfers,
  copies: transfers,
  rebuiltFrom: transfers,
  racks: transfers,
  deadAfter: [deadNode],
  nodeStreams: transfers,
  nodeOrders: transfers.map(rejecting),
  streams: transfers,
  streamRate: transfers,
  diskRate: transfers,
  clientRate: [clients],
  clientNodes: transfers,
  rpcTimeout: [clients],
  copyTimeout: transfers,
};

const speculation = [given<{ readonly speculation: boolean }>("speculation=true", (s) => s.speculation)];

const jobSchedulerConditions: ConditionsOf<typeof jobScheduler> = {
  slowFactor: [given("slowTasks or slowWorkers is above 0", (s) => s.slowTasks > 0 || s.slowWorkers > 0)],
  doneShare: speculation,
  slowerThan: speculation,
  speculationInterval: speculation,
  cores: [workElsewhere("tasks occupy slots, not cores")],
  payload: [clientLinks("node 0")],
};

export const APPLICATIONS: Readonly<Record<string, object>> = {
  log: logConditions,
  "block-store": blockStoreConditions,
  "job-scheduler": jobSchedulerConditions,
};
