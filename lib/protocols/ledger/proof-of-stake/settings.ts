/** Settings for the proof-of-stake blockchain. */
import type { ValuesOf } from "../../../core/parameters.ts";
import { countSetting } from "../../setting-shapes.ts";

const ETHEREUM = "Ethereum, consensus-specs, phase0/beacon-chain.md";

export const stakeParameters = {
  slotTime: {
    dimension: "time",
    above: 0,
    default: 12,
    meaning: "time of a slot, in which one validator may propose a block",
    source: ETHEREUM,
  },
  slotsPerEpoch: {
    ...countSetting("slots of an epoch, in which every validator votes once", 32, 1),
    source: ETHEREUM,
  },
  offline: {
    dimension: "one",
    min: 0,
    max: 1,
    default: 0,
    meaning: "share of the validators that neither propose nor vote: the last nodes",
  },
  blockBytes: { dimension: "size", min: 0, default: 100_000, meaning: "size of a block" },
  voteBytes: { dimension: "size", min: 0, default: 200, meaning: "size of a vote" },
} as const;

export type StakeSettings = ValuesOf<typeof stakeParameters>;
