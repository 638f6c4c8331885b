/** Conditions under which the settings of the BFT protocols and the blockchains take effect. */

import type { Requirement } from "../../simulation/conditions.ts";
import { factsOf } from "../../simulation/timed/layout-facts.ts";
import type { hotstuff } from "../ledger/hotstuff/hotstuff.ts";
import { maxFaulty } from "../ledger/ledger.ts";
import type { narwhal } from "../ledger/narwhal/narwhal.ts";
import type { proofOfStake } from "../ledger/proof-of-stake/proof-of-stake.ts";
import type { proofOfWork } from "../ledger/proof-of-work/proof-of-work.ts";
import { tendermint } from "../ledger/tendermint/tendermint.ts";
import { anyOf, bytesCost, type ConditionsOf, faults, given, peers, rejecting } from "./common.ts";

/** Signatures and block validation use the CPU even if messages are free, so `cores` always has an effect. */
const COMPUTING = { cores: [] };
/**
 * The condition under which a node verifies signatures: the node has peers, or a fault is injected. Faults
 * count because even a single node verifies its own messages again after a restart.
 */
const others = anyOf(peers, faults);
const toleratesFault: Requirement<unknown> = {
  unless: "there are at least 4 nodes",
  holds: ({ nodes }) => maxFaulty(nodes) > 0,
};
const clientsElsewhere: Requirement<unknown> = {
  unless: "some clients are not at the primary",
  holds: ({ workload }) => workload.clients.some(({ at }) => at !== "leader" && at !== "node 0"),
};
const BFT = { ...COMPUTING, verifyTime: [others], replies: [rejecting(toleratesFault)] };

const hotstuffConditions: ConditionsOf<typeof hotstuff> = {
  ...BFT,
  batchDelay: [others],
  noDelay: [others],
};

const narwhalConditions: ConditionsOf<typeof narwhal> = {
  ...BFT,
  noDelay: [others],
  certificateTime: [others],
};

const tendermintConditions: ConditionsOf<typeof tendermint> = {
  ...BFT,
  resendDelay: [
    rejecting({
      unless: "it or its default is longer than gossipInterval",
      holds({ settings, system }) {
        const usual = tendermint.derive?.({ ...settings, resendDelay: 0 }, factsOf(system));
        return Math.max(settings.resendDelay, usual?.resendDelay ?? 0) > settings.gossipInterval;
      },
    }),
  ],
};

const proofOfWorkConditions: ConditionsOf<typeof proofOfWork> = {
  ...COMPUTING,
  blockBytes: [bytesCost],
  attack: [given("attackerShare > 0", (s) => s.attackerShare > 0)],
  giveUp: [given("attack=double-spend and attackerShare > 0", (s) => s.attack === "double-spend")],
};

const proofOfStakeConditions: ConditionsOf<typeof proofOfStake> = {
  blockBytes: [bytesCost],
  voteBytes: [bytesCost],
};

export const LEDGER: Readonly<Record<string, object>> = {
  hotstuff: hotstuffConditions,
  pbft: { ...BFT, forwarding: [rejecting(clientsElsewhere)] },
  tendermint: tendermintConditions,
  narwhal: narwhalConditions,
  mysticeti: BFT,
  "proof-of-work": proofOfWorkConditions,
  "proof-of-stake": proofOfStakeConditions,
};
