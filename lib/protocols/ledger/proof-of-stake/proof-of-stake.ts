/**
 * A chain by proof of stake with slots and finality, after Ethereum's: validators propose in slots, and vote once in each epoch.
 *
 * Source      Buterin and Griffith, "Casper the Friendly Finality Gadget", 2017; Buterin et al., "Combining GHOST and Casper", 2020
 * Promises    no two final blocks conflict while fewer than a third of the validators lie; blocks become final while two thirds vote
 * Assumes     clocks agree to a fraction of a slot; all validators have the same stake
 * Leaves out  relays and committees (every validator hears every other one), rewards and slashing, crashes
 *
 * A block brings its ancestors along, and a justified checkpoint the votes that made it so.
 */
import { observed } from "../../../simulation/own-measures.ts";
import type { Protocol } from "../../../simulation/protocol.ts";
import { isAncestor, type StakeMessage, StakeNode, stakeRules } from "./node.ts";
import { type StakeSettings, stakeParameters } from "./settings.ts";

/** Whether two nodes' final blocks are in one chain. */
const agree = (a: StakeNode, b: StakeNode): boolean => {
  const [old, young] = a.final.epoch <= b.final.epoch ? [a, b] : [b, a];
  return isAncestor(old.final.block, young.final.block);
};

/**
 * A proof-of-stake chain on any network.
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
  title: "Chain by proof of stake",
  source: "Buterin and Griffith 2017; Buterin et al. 2020",
  promises: "no two final blocks conflict while fewer than a third of the validators lie",
  assumes: "clocks agree to a fraction of a slot; all validators have the same stake",
  leavesOut: "relays and committees, rewards and slashing, crashes",
  parameters: stakeParameters,
  defaults: { nodes: 64, rtt: "0.2 s", clients: "none", horizon: "12 h" },
  rules: stakeRules,
  entry: "any",
  answers: "none",
  latencyTitle: "time to final",
  boot(context) {
    context.setTimer("slot", context.settings.slotTime);
    return new StakeNode();
  },
  ready: () => true,
  /** A write is a payment, answered when it is final; a read is answered at once. */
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
    vote: (node, { vote }, _from, context) => node.hear(vote, context),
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
  moments: {
    /** Every node has a final block that is newer than all before the fault. */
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
      meaning: "from the proposal of a block until its proposer knows that it is final",
    }),
  },
};
