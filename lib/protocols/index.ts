/** The index of built-in protocols. */
import { unknownName } from "../core/errors.ts";
import { type AnyProtocol, erased } from "../simulation/protocol.ts";
import { shippedTimers } from "../simulation/timed/long-waits.ts";
import { blockStore } from "./applications/block-store/block-store.ts";
import { jobScheduler } from "./applications/job-scheduler/job-scheduler.ts";
import { log } from "./applications/log/log.ts";
import { balancer } from "./balancing/balancer.ts";
import { station } from "./balancing/station.ts";
import { causalMessages } from "./clocks/causal-messages.ts";
import { clockSync } from "./clocks/clock-sync.ts";
import { commitWait } from "./clocks/commit-wait.ts";
import { epaxos } from "./consensus/epaxos/epaxos.ts";
import { fastPaxos } from "./consensus/fast-paxos/fast-paxos.ts";
import { flexiblePaxos } from "./consensus/flexible-paxos/flexible-paxos.ts";
import { mencius } from "./consensus/mencius/mencius.ts";
import { multiPaxos } from "./consensus/multi-paxos/multi-paxos.ts";
import { paxos } from "./consensus/paxos/paxos.ts";
import { pigPaxos } from "./consensus/pig-paxos/pig-paxos.ts";
import { raft } from "./consensus/raft/raft.ts";
import { zab } from "./consensus/zab/zab.ts";
import { hotstuff } from "./ledger/hotstuff/hotstuff.ts";
import { mysticeti } from "./ledger/mysticeti/mysticeti.ts";
import { narwhal } from "./ledger/narwhal/narwhal.ts";
import { pbft } from "./ledger/pbft/pbft.ts";
import { proofOfStake } from "./ledger/proof-of-stake/proof-of-stake.ts";
import { proofOfWork } from "./ledger/proof-of-work/proof-of-work.ts";
import { tendermint } from "./ledger/tendermint/tendermint.ts";
import { lockService } from "./locks/lock-service/lock-service.ts";
import { mutex } from "./locks/mutex/mutex.ts";
import { redlock } from "./locks/redlock/redlock.ts";
import { failureDetector } from "./membership/failure-detector.ts";
import { gossip } from "./membership/gossip.ts";
import { rumourMongering } from "./membership/rumour-mongering.ts";
import { swim } from "./membership/swim.ts";
import { allOwnProtocols, ownProtocol } from "./registry.ts";
import { abd } from "./replication/abd/abd.ts";
import { chain } from "./replication/chain/chain.ts";
import { craq } from "./replication/chain/craq.ts";
import { crdt } from "./replication/crdt/crdt.ts";
import { dynamoStore } from "./replication/dynamo-store/dynamo-store.ts";
import { primaryBackup } from "./replication/primary-backup/primary-backup.ts";
import { quorumStore } from "./replication/quorum-store.ts";
import { sentinel } from "./replication/sentinel/sentinel.ts";
import { llmServing } from "./services/llm-serving/llm-serving.ts";
import { monitoring } from "./services/monitoring/monitoring.ts";
import { serviceNetwork } from "./services/services.ts";
import { multiRaft } from "./sharding/multi-raft/multi-raft.ts";
import { shardedStore } from "./sharding/sharded-store/sharded-store.ts";
import { atomicCommit } from "./transactions/atomic-commit/atomic-commit.ts";
import { calvin } from "./transactions/calvin/calvin.ts";
import { percolator } from "./transactions/percolator/percolator.ts";
import { saga } from "./transactions/saga/saga.ts";
import { spanner } from "./transactions/spanner/spanner.ts";
import { transactionStore } from "./transactions/transaction-store/transaction-store.ts";
import { twoPhaseCommit } from "./transactions/two-phase-commit/two-phase-commit.ts";

const all: readonly AnyProtocol[] = [
  erased(raft), //
  erased(multiPaxos),
  erased(flexiblePaxos),
  erased(fastPaxos),
  erased(paxos),
  erased(epaxos),
  erased(zab),
  erased(mencius),
  erased(pigPaxos),
  erased(hotstuff),
  erased(pbft),
  erased(tendermint),
  erased(narwhal),
  erased(mysticeti),
  erased(station),
  erased(balancer),
  erased(serviceNetwork),
  erased(llmServing),
  erased(monitoring),
  erased(blockStore),
  erased(log),
  erased(jobScheduler),
  erased(shardedStore),
  erased(multiRaft),
  erased(quorumStore),
  erased(dynamoStore),
  erased(crdt),
  erased(abd),
  erased(primaryBackup),
  erased(sentinel),
  erased(chain),
  erased(craq),
  erased(twoPhaseCommit),
  erased(atomicCommit),
  erased(transactionStore),
  erased(percolator),
  erased(calvin),
  erased(spanner),
  erased(saga),
  erased(mutex),
  erased(lockService),
  erased(redlock),
  erased(gossip),
  erased(rumourMongering),
  erased(failureDetector),
  erased(clockSync),
  erased(commitWait),
  erased(causalMessages),
  erased(swim),
  erased(proofOfWork),
  erased(proofOfStake),
];

/** All built-in protocols, by name. */
export const protocolIndex: ReadonlyMap<string, AnyProtocol> = new Map(all.map((p) => [p.name, p]));
for (const { timers } of all) for (const handler of Object.values(timers)) shippedTimers.add(handler);

/** Returns the built-in or user-defined protocol called `name`, or undefined if there is none. */
export const findProtocol = (name: string): AnyProtocol | undefined =>
  protocolIndex.get(name) ?? ownProtocol(name)?.protocol;

/**
 * Returns the built-in or user-defined protocol with the given name.
 *
 * @throws UsageError if the name is unknown. The message suggests the closest match.
 * @example protocolNamed("raft").entry; // => "leader"
 */
export function protocolNamed(name: string): AnyProtocol {
  const found = findProtocol(name);
  if (found !== undefined) return found;
  const own = allOwnProtocols().map(({ protocol }) => protocol.name);
  throw unknownName("protocols", "protocol", name, [...protocolIndex.keys(), ...own]);
}
