/** The index of built-in mutants, which are protocol variants with a known bug. */
import { unknownName } from "../core/errors.ts";
import type { Mutant } from "../simulation/mutant.ts";
import { blockStoreMutants } from "./applications/block-store/block-store.mutants.ts";
import { jobSchedulerMutants } from "./applications/job-scheduler/job-scheduler.mutants.ts";
import { logMutants } from "./applications/log/log.mutants.ts";
import { causalMessagesMutants } from "./clocks/causal-messages.mutants.ts";
import { clockSyncMutants } from "./clocks/clock-sync.mutants.ts";
import { commitWaitMutants } from "./clocks/commit-wait.mutants.ts";
import { epaxosMutants } from "./consensus/epaxos/epaxos.mutants.ts";
import { fastPaxosMutants } from "./consensus/fast-paxos/fast-paxos.mutants.ts";
import { flexiblePaxosMutants } from "./consensus/flexible-paxos/flexible-paxos.mutants.ts";
import { menciusMutants } from "./consensus/mencius/mencius.mutants.ts";
import { multiPaxosMutants } from "./consensus/multi-paxos/multi-paxos.mutants.ts";
import { paxosMutants } from "./consensus/paxos/paxos.mutants.ts";
import { pigPaxosMutants } from "./consensus/pig-paxos/pig-paxos.mutants.ts";
import { raftMutants } from "./consensus/raft/raft.mutants.ts";
import { zabMutants } from "./consensus/zab/zab.mutants.ts";
import { hotstuffMutants } from "./ledger/hotstuff/hotstuff.mutants.ts";
import { mysticetiMutants } from "./ledger/mysticeti/mysticeti.mutants.ts";
import { narwhalMutants } from "./ledger/narwhal/narwhal.mutants.ts";
import { pbftMutants } from "./ledger/pbft/pbft.mutants.ts";
import { proofOfStakeMutants } from "./ledger/proof-of-stake/proof-of-stake.mutants.ts";
import { proofOfWorkMutants } from "./ledger/proof-of-work/proof-of-work.mutants.ts";
import { tendermintMutants } from "./ledger/tendermint/tendermint.mutants.ts";
import { lockServiceMutants } from "./locks/lock-service/lock-service.mutants.ts";
import { mutexMutants } from "./locks/mutex/mutex.mutants.ts";
import { redlockMutants } from "./locks/redlock/redlock.mutants.ts";
import { ownProtocol } from "./registry.ts";
import { abdMutants } from "./replication/abd/abd.mutants.ts";
import { chainMutants, craqMutants } from "./replication/chain/chain.mutants.ts";
import { crdtMutants } from "./replication/crdt/crdt.mutants.ts";
import { dynamoStoreMutants } from "./replication/dynamo-store/dynamo-store.mutants.ts";
import { primaryBackupMutants } from "./replication/primary-backup/primary-backup.mutants.ts";
import { sentinelMutants } from "./replication/sentinel/sentinel.mutants.ts";
import { multiRaftMutants } from "./sharding/multi-raft/multi-raft.mutants.ts";
import { shardedStoreMutants } from "./sharding/sharded-store/sharded-store.mutants.ts";
import { atomicCommitMutants } from "./transactions/atomic-commit/atomic-commit.mutants.ts";
import { calvinMutants } from "./transactions/calvin/calvin.mutants.ts";
import { percolatorMutants } from "./transactions/percolator/percolator.mutants.ts";
import { sagaMutants } from "./transactions/saga/saga.mutants.ts";
import { spannerMutants } from "./transactions/spanner/spanner.mutants.ts";
import { transactionStoreMutants } from "./transactions/transaction-store/transaction-store.mutants.ts";
import { twoPhaseCommitMutants } from "./transactions/two-phase-commit/two-phase-commit.mutants.ts";

/** The built-in mutants (variants with a known bug), by protocol name. */
export const mutantIndex: ReadonlyMap<string, readonly Mutant[]> = new Map([
  ["raft", raftMutants],
  ["multi-paxos", multiPaxosMutants],
  ["flexible-paxos", flexiblePaxosMutants],
  ["fast-paxos", fastPaxosMutants],
  ["paxos", paxosMutants],
  ["epaxos", epaxosMutants],
  ["pig-paxos", pigPaxosMutants],
  ["hotstuff", hotstuffMutants],
  ["pbft", pbftMutants],
  ["tendermint", tendermintMutants],
  ["narwhal", narwhalMutants],
  ["mysticeti", mysticetiMutants],
  ["zab", zabMutants],
  ["mencius", menciusMutants],
  ["log", logMutants],
  ["job-scheduler", jobSchedulerMutants],
  ["block-store", blockStoreMutants],
  ["sharded-store", shardedStoreMutants],
  ["multi-raft", multiRaftMutants],
  ["abd", abdMutants],
  ["dynamo-store", dynamoStoreMutants],
  ["crdt", crdtMutants],
  ["primary-backup", primaryBackupMutants],
  ["sentinel", sentinelMutants],
  ["chain", chainMutants],
  ["craq", craqMutants],
  ["two-phase-commit", twoPhaseCommitMutants],
  ["clock-sync", clockSyncMutants],
  ["mutex", mutexMutants],
  ["commit-wait", commitWaitMutants],
  ["lock-service", lockServiceMutants],
  ["redlock", redlockMutants],
  ["causal-messages", causalMessagesMutants],
  ["atomic-commit", atomicCommitMutants],
  ["transaction-store", transactionStoreMutants],
  ["percolator", percolatorMutants],
  ["calvin", calvinMutants],
  ["spanner", spannerMutants],
  ["saga", sagaMutants],
  ["proof-of-work", proofOfWorkMutants],
  ["proof-of-stake", proofOfStakeMutants],
]);

/** Returns the mutants of a built-in or user-defined protocol. */
export const mutantsOf = (protocol: string): readonly Mutant[] =>
  mutantIndex.get(protocol) ?? ownProtocol(protocol)?.mutants ?? [];

/**
 * Returns a protocol's mutant (a variant with a known bug) by its ID.
 *
 * @throws UsageError if the ID is unknown
 * @example mutantNamed("raft", "R1").name; // => "commit-prior-term"
 */
export function mutantNamed(protocol: string, id: string): Mutant {
  const mutants = mutantsOf(protocol);
  const found = mutants.find((mutant) => mutant.id === id);
  if (found !== undefined) return found;
  throw unknownName(
    protocol,
    "mutant",
    id,
    mutants.map((mutant) => mutant.id),
  );
}
