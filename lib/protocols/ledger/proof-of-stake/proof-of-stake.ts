/**
 * A proof-of-stake blockchain modeled on Ethereum's Gasper. One validator proposes in each slot, and every
 * validator votes once per epoch.
 *
 * Source      Buterin and Griffith, "Casper the Friendly Finality Gadget", 2017; Buterin et al., "Combining
 *             GHOST and Casper", 2020
 * Promises    Finalized blocks never conflict while fewer than one third of the validators are Byzantine.
 *             Blocks are finalized while at least two thirds vote.
 * Assumes     Clocks agree to within a fraction of a slot. All validators have the same stake.
 * Leaves out  Gossip and committees (validators broadcast directly), rewards, slashing, and crashes.
 *
 * Receiving a block also delivers its ancestors. A justified checkpoint carries the votes that justify it.
 */
import { observed } from "../../../simulation/custom-metrics.ts";
import type { Protocol } from "../../../simulation/protocol.ts";
import { isAncestor, type StakeMessage, StakeNode, stakeRules } from "./node.ts";
import { type StakeSettings, stakeParameters } from "./settings.ts";

/** Returns whether two nodes' finalized blocks are on the same chain. */
const agree = (a: StakeNode, b: StakeNode): boolean => {
  const [old, young] = a.final.epoch <= b.final.epoch ? [a, b] : [b, a];
  return isAncestor(old.final.block, young.final.block);
};

/**
 * A proof-of-stake blockchain modeled on Ethereum, with LMD-GHOST fork choice and Casper FFG finality.
 *
 * @example proofOfStake({ network: network.lan({ nodes: 64, rtt: "0.2 s" }) }).settings.slotTime; // => 12
 */
export const proofOfStake: Protocol<
  typeof stakeParameters,
  StakeNode,
  StakeMessage,
  object,
  typeof stakeRules
> = {
  name: "proof-of-stake",
  title: "Proof-of-stake blockchain",
  source: "Buterin and Griffith 2017; Buterin et al. 2020",
  promises: "finalized blocks never conflict while fewer than one third of the validators are Byzantine",
  assumes: "clocks agree to within a fraction of a slot; all validators have the same stake",
  leavesOut: "gossip and committees; rewards and slashing; crashes",
  parameters: stakeParameters,
  nodeLimit: "fleetNodes",
  defaults: { nodes: 64, rtt: "0.2 s", clients: "none", horizon: "12 h" },
  rules: stakeRules,
  entry: "any",
  answers: "none",
  latencyTitle: "time to finality",
  boot(context) {
    context.setTimer("slot", context.settings.slotTime);
    return new StakeNode();
  },
  ready: () => true,
  /** A write is a payment, which gets its reply once finalized. A read gets an immediate reply. */
  request(node, operation, context) {
    if (operation.kind === "write") node.pay(operation);
    else context.reply(operation, -1);
  },
  timers: {
    slot: (node, context) => node.beginSlot(context),
    vote: (node, context) => node.vote(context),
  },
  messages: {
    block: (node, { block }) => node.learn(block),
    vote: (node, { vote }, _from, context) => node.handleVote(vote, context),
  },
  bytes: ({ kind }, { blockBytes, voteBytes }: StakeSettings) => (kind === "block" ? blockBytes : voteBytes),
  always: {
    finalIsOneChain: (nodes, changed) =>
      (changed === undefined ? nodes : [changed]).every((one) => nodes.every((other) => agree(one, other))),
    justifiedInLine: (nodes, changed) =>
      (changed === undefined ? nodes : [changed]).every(
        ({ justified: { block, source } }) => source === null || isAncestor(source.block, block),
      ),
  },
  revision: ({ changes }) => changes,
  sometimes: { blockFinal: (nodes) => nodes.some(({ final }) => final.epoch > 0) },
  recoveryConditions: {
    /** Every node has finalized a checkpoint newer than any that was finalized before the fault. */
    finalAgain(atFault) {
      const before = Math.max(...atFault.map(({ final }) => final.epoch));
      return (nodes) => nodes.every(({ final }) => final.epoch > before);
    },
  },
  describe: ({ slot, justified, final }) =>
    `slot ${slot}, justified epoch ${justified.epoch}, final epoch ${final.epoch}`,
  outcome: (nodes) => ({ "Final epoch": Math.max(...nodes.map(({ final }) => final.epoch)) }),
  measures: {
    finalityTime: observed({
      title: "time until a block is final",
      better: "lower",
      meaning: "time from a block's proposal until its proposer sees it finalized",
    }),
  },
};
