/** Conditions under which the settings of the commit protocols and the transactional stores take effect. */
import type { atomicCommit } from "../transactions/atomic-commit/atomic-commit.ts";
import type { percolator } from "../transactions/percolator/percolator.ts";
import type { saga } from "../transactions/saga/saga.ts";
import type { spanner } from "../transactions/spanner/spanner.ts";
import type { transactionStore } from "../transactions/transaction-store/transaction-store.ts";
import type { twoPhaseCommit } from "../transactions/two-phase-commit/two-phase-commit.ts";
import { type ConditionsOf, clientLinks, given, keysFor, LOG_GROUPS, reads, writes } from "./common.ts";

const twoPhaseCommitConditions: ConditionsOf<typeof twoPhaseCommit> = { ...LOG_GROUPS, noVotes: [writes] };

const atomicCommitConditions: ConditionsOf<typeof atomicCommit> = {
  coordinator: [given("the variant is not Paxos Commit", (s) => !s.variant.endsWith("paxos"))],
  noVotes: [writes],
  readOnly: [writes],
  cooperative: [
    given(
      "variant=two-phase, presumed-abort, or presumed-commit",
      (s) => !s.variant.endsWith("paxos") && s.variant !== "three-phase",
    ),
  ],
};

const servers = [keysFor<{ readonly servers: number }>("servers", (s) => s.servers)];
const locking = given<{ readonly concurrency: string }>(
  "concurrency=locking",
  (s) => s.concurrency === "locking",
);

const transactionStoreConditions: ConditionsOf<typeof transactionStore> = {
  servers,
  isolation: [reads],
  deadlocks: [locking],
  lockTimeout: [locking, given("deadlocks=lock-timeout", (s) => s.deadlocks === "lock-timeout")],
};

const percolatorConditions: ConditionsOf<typeof percolator> = { servers, prewrites: [writes] };

const spannerConditions: ConditionsOf<typeof spanner> = {
  ...LOG_GROUPS,
  groups: [keysFor("groups", (s) => s.groups)],
  writeLocks: [writes],
};

const sagaConditions: ConditionsOf<typeof saga> = {
  // `compensationTime` can matter even if no step fails, because the default of the `rpcTimeout` timeout
  // depends on it. A fault or a long queue can trigger that timeout.
  compensationTime: [
    {
      unless: "failureShare > 0",
      holds: (setup) =>
        setup.settings.failureShare > 0 || setup.maySaturate || setup.system.faults !== undefined,
    },
  ],
  payload: [clientLinks("any node")],
};

export const TRANSACTIONS: Readonly<Record<string, object>> = {
  "two-phase-commit": twoPhaseCommitConditions,
  "atomic-commit": atomicCommitConditions,
  "transaction-store": transactionStoreConditions,
  percolator: percolatorConditions,
  calvin: { servers },
  spanner: spannerConditions,
  saga: sagaConditions,
};
