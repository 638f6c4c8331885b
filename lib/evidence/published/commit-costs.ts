/**
 * The cost of Two-Phase Commit and Paxos Commit: Gray and Lamport's expressions, compared with the model and
 * with simulated message counts.
 *
 * This uses their example of five resource managers and one fault.
 * `scripts/tests/theory/transactions/commit-costs.test.ts` covers 2 to 50 managers and up to seven faults.
 */
import { DataError } from "../../core/errors.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { models } from "../../models/index.ts";
import { atomicCommit } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Cases, type Reproduction } from "./case.ts";

const N = 5;
const F = 1;

const VARIANTS = {
  "Two-Phase Commit": "two-phase",
  "Paxos Commit": "paxos",
  "Faster Paxos Commit": "faster-paxos",
} as const;
type Protocol = keyof typeof VARIANTS;

/** The value of each expression in the table. */
const EXPRESSIONS: Readonly<Record<string, number>> = {
  "3N-1": 3 * N - 1,
  "3N-3": 3 * N - 3,
  "N+1": N + 1,
  "N+F+1": N + F + 1,
  "(N+1)(F+3)-4": (N + 1) * (F + 3) - 4,
  "N(F+3)-3": N * (F + 3) - 3,
  "N(2F+3)-1": N * (2 * F + 3) - 1,
  "(N-1)(2F+3)": (N - 1) * (2 * F + 3),
};

/** Seconds between transactions. The gap is long enough that only the first transaction is recorded. */
const TRANSACTION_GAP = 100;

/**
 * Counts the messages and message delays until every participant knows the outcome. Links take 1 s and disks
 * take almost no time, so the elapsed seconds equal the message delays.
 */
function simulated(protocol: Protocol, colocated: boolean): { messages: number; delays: number } {
  const variant = VARIANTS[protocol];
  const toleratedFaults = variant === "two-phase" ? 0 : F;
  const nodes = N + (colocated ? 0 : 2 * toleratedFaults + 1);
  const system = atomicCommit({
    network: networks.lan({ nodes, oneWay: 1 }),
    disk: disk.fsync(1e-9),
    variant,
    toleratedFaults,
    colocated,
    coordinator: "one",
  });
  const load = workload.deterministic(1 / TRANSACTION_GAP, {
    clients: "node 0",
    timeout: TRANSACTION_GAP / 2,
  });
  const { trace } = simulateRun(protocolNamed("atomic-commit"), system, load, {
    seed: 1,
    operations: 2,
    record: { from: 0, to: 2 * TRANSACTION_GAP - 1 },
  });
  // The paper counts neither client messages nor the acks that let the coordinator forget the transaction.
  const messages = (trace?.messages ?? []).filter(
    ({ from, to, kind }) => Math.max(from, to) < nodes && kind !== "ack",
  );
  const begun = Math.min(...messages.map(({ sent }) => sent));
  const known = Math.max(...messages.map(({ handled }) => handled ?? Number.NaN));
  return { messages: messages.length, delays: Math.round(known - begun) };
}

export const commitCosts: Reproduction = {
  table: "commit_costs",
  tried: `the numbers of messages, message delays, and stable writes are computed for all six protocol variants with N = ${N} resource managers and F = ${F}; messages and message delays are also counted in a simulation`,
  async run() {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exact");
    for (const row of cases.table.rows) {
      const protocol = row.protocol as Protocol;
      const colocated = row.co_located === "yes";
      const published = (column: string): number => {
        const cell = row[column];
        const value = typeof cell === "number" ? cell : EXPRESSIONS[cell];
        if (value === undefined)
          throw new DataError(`${cases.table.name}: unknown expression "${cell}" in column ${column}`);
        return value;
      };
      const costs = models.commitCosts({
        variant: VARIANTS[protocol],
        participants: N,
        toleratedFaults: F,
        colocated: colocated ? "yes" : "no",
      });
      const counted = simulated(protocol, colocated);
      const name = `${protocol}, ${colocated ? "co-located" : "on separate nodes"}`;
      const add = (measure: string, column: string, ours: number): void =>
        cases.formula(name, measure, published(column), ours, exact);
      add("messages, formula", "messages", costs.messages);
      add("messages, simulation", "messages", counted.messages);
      add("message delays, formula", "message_delays", costs.messageDelays);
      add("message delays, simulation", "message_delays", counted.delays);
      add("stable writes, formula", "stable_writes", costs.stableWrites);
      add("stable writes one after the other, formula", "write_delays", costs.writeDelays);
    }
    return cases.list;
  },
};
