/**
 * Mutants of the sharded store. Each mutant breaks a single rule.
 *
 * A sharding scheme that moves many keys is inefficient but not incorrect, so no mutant covers that case.
 * Instead, the resharding study compares modulo placement, which moves n/(n + 1) of the keys, with its
 * analytical model.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { nothingApplied, type ShardRules, shardRules } from "./rules.ts";
import { shardedStore } from "./sharded-store.ts";

const SLICER = "Adya et al., Slicer, OSDI 2016, §4.5";
const BIGTABLE = "Chang et al., Bigtable, OSDI 2006, §5.2";
const MIGRATION = "Clark et al., Live migration of virtual machines, NSDI 2005, §3";
const SESSIONS = "Ongaro, Consensus: Bridging Theory and Practice, 2014, §6.3";

const MEMCACHE = "Nishtala et al., Scaling Memcache at Facebook, NSDI 2013, §3.2.1";
const SMALL_CACHE = "Fan et al., Small cache, big effect, SoCC 2011, §3";

type More = Partial<Pick<Mutant, "kind" | "reason" | "scenario" | "settings">>;

function mutant(
  id: string,
  name: string,
  source: string,
  patch: Partial<ShardRules>,
  more: More = {},
): Mutant {
  const protocol = erased({ ...shardedStore, rules: { ...shardRules, ...patch } });
  return { id, name, source, kind: "safety", ...more, protocol };
}

const nothing = (): void => {};
const complete = { parts: [], keys: [] } as const;
const inFront: More = { settings: { frontKeys: 2, keySpace: 4, serviceTime: 0 } };
const scripted = (scenario: string, reason: string): More => ({ kind: "scripted", scenario, reason });

export const shardedStoreMutants: readonly Mutant[] = [
  mutant("S1", "no-epoch-check", SLICER, { serves: () => true }),
  mutant("S2", "migration-reads-the-old-owner", BIGTABLE, {
    serves: (server, position, ask) =>
      ask.operation.kind === "read" || shardRules.serves(server, position, ask),
  }),
  mutant("S3", "serves-during-the-hand-over", MIGRATION, { stopServing: nothing }),
  mutant("S4", "giving-not-durable", SLICER, { saveGave: nothing }),
  mutant("S5", "taking-not-durable", SLICER, { saveTook: nothing }),
  mutant("S18", "copied-data-not-durable", BIGTABLE, {
    saveTook: (record, context) => shardRules.saveTook({ ...record, cells: [] }, context),
  }),
  mutant("S6", "forgets-writes-during-the-copy", MIGRATION, {
    noteWrite: nothing,
    lacks: () => complete,
  }),
  mutant(
    "S7",
    "takes-over-before-all-has-come",
    MIGRATION,
    { lacks: () => complete },
    scripted(
      "sharded-store-lost-copy",
      "the bug shows only if the target crashes between two messages of one migration",
    ),
  ),
  mutant("S8", "looks-at-ownership-on-arrival-only", "own list: check, then act", {
    rechecksOwnership: false,
  }),
  mutant("S9", "retry-applied-twice-after-a-move", SESSIONS, { appliedOf: nothingApplied }),
  mutant("S10", "retry-applied-twice", SESSIONS, { isRepeated: () => false }),
  mutant(
    "S11",
    "late-confirmation-drops-what-came-back",
    "own list",
    { mayDrop: () => true },
    scripted(
      "sharded-store-late-confirmation",
      "the bug shows only if a confirmation is delayed until the shard has migrated back, with no writes in between",
    ),
  ),
  mutant(
    "S12",
    "old-order-obeyed",
    SLICER,
    { mayGive: ({ self, map }, { first, end }) => map.ownsAll(self, first, end) },
    {
      kind: "equivalent",
      reason:
        "a command with a stale epoch does not change any shard map, because the source keeps serving and the target has already seen that epoch",
    },
  ),
  mutant(
    "S13",
    "old-hand-over-taken",
    SLICER,
    { mayTake: () => true },
    scripted(
      "sharded-store-old-hand-over",
      "the bug shows only if duplicates of two messages from one migration arrive late and in order",
    ),
  ),
  mutant("S14", "plan-not-durable", SLICER, { savePlan: nothing }),
  mutant("S15", "write-answered-before-durable", "Gray, Reuter, Transaction Processing, 1993, §9.4", {
    saveWrite: nothing,
  }),
  mutant(
    "S16",
    "reads-what-a-crash-takes-back",
    "Gray, Reuter, Transaction Processing, 1993, §7.6",
    { beforeReply: nothing },
    scripted(
      "sharded-store-dirty-read",
      "the bug shows only if a read is served after a write is applied but before the write is durable",
    ),
  ),
  mutant(
    "S17",
    "retry-to-the-stale-owner",
    BIGTABLE,
    { followsMap: false },
    {
      kind: "liveness",
    },
  ),
  mutant("S19", "write-leaves-the-front-cache-as-it-is", MEMCACHE, { dropWritten: nothing }, inFront),
  mutant("S20", "late-answer-fills-the-front-cache", MEMCACHE, { mayFill: () => true }, inFront),
  mutant("S21", "hit-loads-a-server-too", SMALL_CACHE, { hitsEndInFront: false }, inFront),
];
