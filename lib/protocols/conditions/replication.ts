/** Conditions under which the settings of the replicated stores take effect. */
import type { Requirement } from "../../simulation/conditions.ts";
import type { abd } from "../replication/abd/abd.ts";
import type { chain } from "../replication/chain/chain.ts";
import type { crdt } from "../replication/crdt/crdt.ts";
import type { dynamoStore } from "../replication/dynamo-store/dynamo-store.ts";
import type { primaryBackup } from "../replication/primary-backup/primary-backup.ts";
import type { quorumStore } from "../replication/quorum-store.ts";
import type { sentinel } from "../replication/sentinel/sentinel.ts";
import {
  anyOf,
  bytesCost,
  type ConditionsOf,
  disk,
  FORWARDED_BATCHES,
  failure,
  faults,
  given,
  hasClientsElsewhere,
  keysFor,
  peers,
  reads,
  rejecting,
  type SettingsOf,
  semantics,
  workElsewhere,
  writes,
} from "./common.ts";
import { DETECTOR } from "./membership.ts";

/**
 * In these protocols, `headerBytes` always has an effect, because a traffic metric counts header bytes even
 * if sending them takes no time.
 */
const COUNTS_BYTES = { headerBytes: [] };

const quorumStoreConditions: ConditionsOf<typeof quorumStore> = {
  read: [reads],
  write: [writes],
  readRepair: [reads, writes, peers],
  antiEntropy: [peers],
};

const dynamoStoreConditions: ConditionsOf<typeof dynamoStore> = {
  ...quorumStoreConditions,
  ...COUNTS_BYTES,
  conflicts: [writes],
  coordinator: [
    { unless: "there are more nodes than replicas", holds: (s) => s.nodes > s.settings.replicas },
  ],
};

const crdtConditions: ConditionsOf<typeof crdt> = {
  counter: [semantics("counter")],
  set: [semantics("set")],
  gossip: [peers, writes],
  deltas: [peers, writes],
  ...COUNTS_BYTES,
};

const abdConditions: ConditionsOf<typeof abd> = { writeBack: [reads] };

type PrimaryBackup = SettingsOf<typeof primaryBackup>;

const semiSynchronous = rejecting(
  given<PrimaryBackup>("mode=semi-synchronous", (s) => s.mode === "semi-synchronous"),
);

const primaryBackupConditions: ConditionsOf<typeof primaryBackup> = {
  ...FORWARDED_BATCHES,
  ...DETECTOR,
  mode: [peers, writes],
  acks: [given("mode=semi-synchronous", (s) => s.mode === "semi-synchronous"), writes],
  backups: [semiSynchronous],
  candidates: [semiSynchronous],
  ackFrom: [semiSynchronous],
  backupTimeout: [rejecting(given("ackFrom=first", (s) => s.ackFrom === "first"))],
  backupSync: [rejecting(given("writes wait for a backup (mode)", (s) => s.acks > 0)), rejecting(disk)],
  idleInterval: [rejecting(given("failover=false", (s) => !s.failover)), rejecting(peers)],
  logHeaderBytes: [rejecting(writes), rejecting(anyOf(peers, disk))],
  // A restarted node serves local reads before it is the primary again.
  reads: [reads, anyOf(peers, faults)],
};

type Sentinel = SettingsOf<typeof sentinel>;

/**
 * The condition under which failover settings have an effect. Sentinels ping every second, so a reply that is
 * `downAfter` − 1 seconds late is enough to cause a suspicion.
 */
const failover = failure<Sentinel>((s) => s.downAfter - 1);

const clientsAtReplicas: Requirement<Sentinel> = {
  unless: "some clients are not located at the primary (clients)",
  holds: (setup) => hasClientsElsewhere(setup) || failover.holds(setup),
};

const sentinelConditions: ConditionsOf<typeof sentinel> = {
  downAfter: [failover],
  quorum: [failover],
  failoverTimeout: [failover],
  minReplicas: [writes],
  syncWrites: [rejecting(disk)],
  maxLag: [given("minReplicas > 0", (s) => s.minReplicas > 0), writes],
  reads: [reads, clientsAtReplicas],
};

const chainConditions: ConditionsOf<typeof chain> = {
  ...FORWARDED_BATCHES,
  batchMax: [rejecting(writes)],
  chains: [keysFor("chains", (s) => s.chains)],
  queryTime: [reads],
  updateTime: [writes],
  applyTime: [writes, given("replicas > 1", (s) => s.replicas > 1)],
  volumeBytes: [bytesCost],
  cores: [workElsewhere("each server has one worker", (s) => s.queryTime + s.updateTime + s.applyTime > 0)],
};

export const REPLICATION: Readonly<Record<string, object>> = {
  "quorum-store": quorumStoreConditions,
  "dynamo-store": dynamoStoreConditions,
  crdt: crdtConditions,
  abd: abdConditions,
  "primary-backup": primaryBackupConditions,
  sentinel: sentinelConditions,
  chain: chainConditions,
  craq: chainConditions,
};
