/** Settings for the proof-of-stake blockchain. */
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { countSetting } from "../../setting-shapes.ts";

const ETHEREUM = "Ethereum, consensus-specs, phase0/beacon-chain.md";

export const stakeParameters = {
  slotTime: {
    dimension: "time",
    above: 0,
    default: 12,
    meaning: "slot duration; one validator may propose a block in each slot",
    source: ETHEREUM,
  },
  slotsPerEpoch: {
    ...countSetting("number of slots per epoch; each validator votes once per epoch", 32, 1),
    source: ETHEREUM,
  },
  offline: {
    dimension: "one",
    min: 0,
    max: 1,
    default: 0,
    meaning: "fraction of validators that neither propose nor vote; these are the highest-numbered nodes",
  },
  blockBytes: { dimension: "size", min: 0, default: 100_000, meaning: "size of a block" },
  voteBytes: { dimension: "size", min: 0, default: 200, meaning: "size of a vote" },
} as const;

export type StakeSettings = ValuesOf<typeof stakeParameters>;
