/**
 * Mutants of `CALL_RULES`, each of which misinterprets a history. The tests must detect all of them.
 *
 * Trying pending read-only calls is not included, because it never changes the verdict.
 */
import { CALL_RULES, type CallRules } from "./call-rules.ts";

const { matchesResult, isDone, mayBeDone } = CALL_RULES;

export const CALL_MUTANTS: readonly { readonly name: string; readonly patch: Partial<CallRules> }[] = [
  { name: "ignores the order of time", patch: { begins: () => 0 } },
  { name: "a call takes effect when it begins", patch: { ends: ({ invoked }) => invoked } },
  { name: "a call takes effect when it ends", patch: { begins: ({ completed }) => completed } },
  {
    name: "what touches is in order",
    patch: { begins: ({ invoked }) => invoked + 0.25, ends: ({ completed }) => completed },
  },
  { name: "unknown is failed", patch: { mayBeDone: () => false } },
  {
    name: "unknown is done",
    patch: { isDone: (row) => isDone(row) || mayBeDone(row), mayBeDone: () => false },
  },
  {
    name: "failed may be done",
    patch: { mayBeDone: ({ outcome, call }) => outcome !== "ok" && !call.reads },
  },
  { name: "answers are not looked at", patch: { matchesResult: () => true } },
  {
    name: "of an answer in parts only the number of parts counts",
    patch: {
      matchesResult: (given, answer, unseen) =>
        Array.isArray(given) && Array.isArray(answer)
          ? given.length === answer.length
          : matchesResult(given, answer, unseen),
    },
  },
  { name: "answers do not say that nothing has changed", patch: { changesNothing: () => true } },
  { name: "calls of one name do the same", patch: { equivalenceKey: ({ name }) => name } },
  {
    name: "a value may be seen before it was asked for",
    patch: { latestInvocation: () => Number.POSITIVE_INFINITY },
  },
  { name: "what the calls have left is not remembered", patch: { memo: (order) => order } },
  { name: "who is in the order is not remembered", patch: { memo: (_, state) => state } },
];
