/** Mutants of `ISOLATION_RULES`, each of which misinterprets a history. The tests must detect all of them. */
import { ISOLATION_RULES, type IsolationRules, KIND, STAGE } from "./rules.ts";

const { binds } = ISOLATION_RULES;

/** Returns a `binds` rule that ignores one kind of dependency. */
const without =
  (kind: number): IsolationRules["binds"] =>
  (stage, other, afterAnti) =>
    other !== kind && binds(stage, other, afterAnti);

export const ISOLATION_MUTANTS: readonly { name: string; patch: Partial<IsolationRules> }[] = [
  { name: "unknown is aborted", patch: { counts: (outcome) => outcome === "ok" } },
  { name: "unknown is committed", patch: { counts: (outcome) => outcome !== "failed" } },
  {
    name: "an aborted transaction counts if it was read",
    patch: { counts: (outcome, seen) => outcome === "ok" || seen },
  },
  { name: "intermediate versions may be read", patch: { mayBeRead: () => true } },
  { name: "what a write replaced is what was read", patch: { replaced: (_, read) => read } },
  { name: "only what is told was replaced", patch: { replaced: (write) => write.replaced } },
  { name: "a transaction is over when it begins", patch: { ended: ({ invoked }) => invoked } },
  { name: "unknown is over at its end", patch: { ended: ({ completed }) => completed } },
  { name: "what touches is in order", patch: { precedes: (ended, began) => ended <= began } },
  { name: "real time does not matter", patch: { precedes: () => false } },
  { name: "write-dependencies are not looked at", patch: { binds: without(KIND.write) } },
  { name: "read-dependencies are not looked at", patch: { binds: without(KIND.read) } },
  { name: "anti-dependencies are not looked at", patch: { binds: without(KIND.anti) } },
  { name: "who overwrites unseen is in order", patch: { binds: without(KIND.overwrite) } },
  {
    name: "snapshots allow every anti-dependency",
    patch: { binds: (stage, kind, after) => binds(stage, kind, after || stage === STAGE.snapshot) },
  },
  {
    name: "snapshots allow no two anti-dependencies",
    patch: { binds: (stage, kind) => binds(stage, kind, false) },
  },
  {
    name: "read committed asks for repeatable reads",
    patch: {
      binds: (stage, kind, after) => binds(stage === STAGE.committed ? STAGE.snapshot : stage, kind, after),
    },
  },
];
