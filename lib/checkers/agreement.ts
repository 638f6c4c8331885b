/**
 * Checks the safety properties of consensus.
 *
 * Source: L. Lamport, "Paxos made simple", ACM SIGACT News 32(4), 2001, §2.
 *
 * - Validity: only a proposed value is chosen.
 * - Agreement: only one value is chosen.
 * - Integrity: a process never changes its decision.
 *
 * In a replicated log, each index is a consensus instance, and state machine safety is agreement at each
 * index.
 */
import { DomainError } from "../core/errors.ts";

/**
 * A process's decision in one consensus instance. `question` is the instance or log index, and `time` is in
 * seconds.
 */
export interface Decision {
  readonly process: number;
  readonly question: number;
  readonly value: number;
  readonly time: number;
}

/** A violation of a consensus safety property, with the decisions that demonstrate it. */
export interface Disagreement {
  readonly broken: "agreement" | "integrity" | "validity";
  readonly decisions: readonly Decision[];
  readonly message: string;
}

/**
 * Returns the earliest violation of agreement, integrity, or validity, or null if there is none.
 *
 * @param decisions decisions in any order
 * @param proposed all proposed values. If omitted, validity is not checked.
 * @throws DomainError if there are no decisions, because the check would pass vacuously
 * @example
 * disagreement([{ process: 0, question: 7, value: 1, time: 2 }, { process: 1, question: 7, value: 2, time: 3 }])?.broken; // => "agreement"
 */
export function disagreement(
  decisions: readonly Decision[],
  proposed?: ReadonlySet<number>,
): Disagreement | null {
  if (decisions.length === 0) throw new DomainError("agreement: decisions must be at least 1, got 0");
  const first = new Map<number, Decision>();
  const own = new Map<string, Decision>();
  for (const decision of [...decisions].sort((a, b) => a.time - b.time)) {
    const { process, question, value, time } = decision;
    const said = `process ${process} decided ${value} for ${question} at ${time} s`;
    if (proposed !== undefined && !proposed.has(value)) {
      return { broken: "validity", decisions: [decision], message: `${said}, which no node proposed` };
    }
    const before = own.get(`${process} ${question}`) ?? first.get(question);
    if (before !== undefined && before.value !== value) {
      const broken = before.process === process ? "integrity" : "agreement";
      const other = `process ${before.process} had decided ${before.value} at ${before.time} s`;
      return { broken, decisions: [before, decision], message: `${said}; ${other}` };
    }
    if (!first.has(question)) first.set(question, decision);
    own.set(`${process} ${question}`, decision);
  }
  return null;
}
