/** Mutants of the block store. Each one breaks a single rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type BlockStoreRules, blockStore, blockStoreRules } from "./block-store.ts";

/** Settings for fuzzing. Small blocks and fast failure detection fit more events into each run. */
export const FUZZ_SETTINGS = {
  blocks: 2,
  blockBytes: 1e6,
  copies: 2,
  racks: 2,
  heartbeat: 0.5,
  deadAfter: 2,
  rpcTimeout: 2,
  copyTimeout: 4,
} as const;
export const FUZZ_NODES = 6;

function mutant(
  id: string,
  name: string,
  source: string,
  patch: Partial<BlockStoreRules>,
  blocks = 2,
): Mutant {
  const protocol = erased({ ...blockStore, rules: { ...blockStoreRules, ...patch } });
  return {
    id,
    name,
    source,
    kind: "safety",
    nodes: FUZZ_NODES,
    settings: { ...FUZZ_SETTINGS, blocks },
    protocol,
  };
}

export const blockStoreMutants: readonly Mutant[] = [
  mutant("BS1", "decommission-ignores-blocks-being-written", "HDFS-17658", { mayLeave: () => true }, 0),
  mutant("BS2", "repair-onto-one-rack", "Shvachko et al. 2010, §III.E", { mayHold: () => true }),
];
