/**
 * The safety-critical decisions of Mencius, one function each (Mao, Junqueira & Marzullo, OSDI 2008,
 * §4.2–4.4). Each mutant in `mencius.mutants.ts` replaces one of them.
 */
import type { NodeId, Operation } from "../../../simulation/protocol.ts";
import {
  apply,
  CHOSEN,
  type Ctx,
  firstOf,
  isSettled,
  type MenciusNode,
  reservedAhead,
  type Settings,
  SKIPPED,
  type Slot,
  save,
  type Vote,
} from "./state.ts";

export interface MenciusRules {
  quorum(settings: Settings): number;
  /** Returns whether the server may vote in `ballot`, given its promise for the slot. */
  mayVote(slot: Slot, ballot: number): boolean;
  /** Persists a suggestion before its owner's vote counts. */
  saveSuggestion(node: MenciusNode, slot: number, ctx: Ctx): void;
  /**
   * Returns the number of slots that a restarted server must leave unused, counted from its persisted next
   * slot. The server may already have used those slots before the crash.
   */
  leavesAlone(settings: Settings): number;
  /** Persists votes, and the skips that the reply will report, before the reply is sent. */
  saveVotes(node: MenciusNode, slots: readonly number[], ctx: Ctx): void;
  /** Persists a revocation's ballot, so that it is not reused after a crash. */
  saveBallot(node: MenciusNode, ctx: Ctx): void;
  savePromises(node: MenciusNode, slots: readonly number[], ctx: Ctx): void;
  /** Skips this server's unused slots below `slot`, which another server has used (Rule 2). */
  skipTo(node: MenciusNode, slot: number): void;
  /** Skips this server's slots below `to`, because they are being revoked. */
  passRevoked(node: MenciusNode, to: number): void;
  /**
   * Returns the first slot to mark as skipped. `owner` has reported that it skipped its own slots starting at
   * `from`, so the result must not be below `from`.
   */
  skipsBegin(node: MenciusNode, owner: NodeId, from: number): number;
  /** Returns whether a vote reported in phase 1 of a revocation supersedes the best one so far. */
  outranks(vote: Vote, best: Vote | undefined): boolean;
  /**
   * Returns the value to propose in phase 2 of a revocation. This is the highest-ballot value reported in
   * phase 1, or a no-op if no value was reported.
   */
  valueToPropose(best: Vote | undefined): Operation | null;
  /** Returns whether the next slot in the log can execute, which requires it to be chosen. */
  isReady(slot: Slot | undefined): boolean;
  /**
   * Called when an operation is chosen in this server's slot. The server must not reply to the client yet,
   * because earlier slots may still be undecided.
   */
  whenChosen(node: MenciusNode, operation: Operation, ctx: Ctx): void;
  apply(node: MenciusNode, operation: Operation): void;
}

/**
 * Turns this server's unused slots below `slot` into no-ops. These no-ops need no votes. They are chosen as
 * soon as the server has persisted its next-slot counter, `next`.
 */
function skipTo(node: MenciusNode, slot: number): void {
  const next = firstOf(node, node.id, slot);
  for (; node.next < next; node.next += node.group) {
    if (isSettled(node, node.next)) continue;
    node.slots.set(node.next, SKIPPED);
    node.skips++;
  }
}

export const menciusRules: MenciusRules = {
  quorum: (settings) => settings.quorum,
  mayVote: (slot, ballot) => ballot >= slot.promised,
  saveSuggestion: (node, slot, ctx) => save(node, [slot], ctx),
  leavesAlone: reservedAhead,
  saveVotes: save,
  saveBallot: (node, ctx) => save(node, [], ctx),
  savePromises: save,
  skipTo,
  passRevoked: skipTo,
  skipsBegin: (_node, _owner, from) => from,
  outranks: (vote, best) => best === undefined || vote.ballot > best.ballot,
  valueToPropose: (best) => best?.operation ?? null,
  isReady: (slot) => slot?.ballot === CHOSEN,
  whenChosen: () => {},
  apply,
};
