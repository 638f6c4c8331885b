/** Settings for the proof-of-work blockchain. */
import type { ValuesOf } from "../../../core/parameters.ts";
import { countSetting } from "../../setting-shapes.ts";

const BITCOIN = "Nakamoto, Bitcoin, 2008";

export const chainParameters = {
  interval: {
    dimension: "time",
    above: 0,
    default: 600,
    meaning: "mean time between two blocks that any miner finds",
    source: BITCOIN,
  },
  blockBytes: {
    dimension: "size",
    min: 0,
    default: 535_000,
    meaning: "size of a block's transactions",
    source: "SimBlock, NetworkConfiguration.java, values of 2019",
  },
  checkTime: {
    dimension: "time",
    min: 0,
    default: 0.2,
    meaning: "time that a node needs to check a block, before it mines after it and relays it",
    source: "Gervais et al., CCS 2016: 0.174 s for 458 kB (bitcoin-node.cc)",
  },
  rule: {
    kind: "choice",
    choices: ["longest", "heaviest"],
    default: "longest",
    meaning:
      "longest: the chain with most blocks is valid; heaviest: at each fork the subtree with most blocks (GHOST)",
    source: "Sompolinsky and Zohar, Financial Cryptography 2015",
  },
  miners: {
    kind: "list",
    of: { dimension: "one", above: 0, meaning: "hash power" },
    default: [],
    meaning: "hash power of the first nodes, in any unit; empty: all nodes mine and are equal",
  },
  links: { ...countSetting("connections that a node opens to others", 8, 1), source: "Bitcoin Core" },
  minerLinks: countSetting("the same of a miner; 0: as every node", 0),
  betweenMiners: {
    kind: "choice",
    choices: ["nothing", "links", "short-blocks", "unasked"],
    default: "short-blocks",
    meaning:
      "nothing: miners are connected like other nodes; links: each to all others; short-blocks: the finder also sends them its block at once, with numbers instead of transactions; unasked: it sends the whole block to all its connections at once",
    source: "Gervais et al., CCS 2016",
  },
  confirmations: {
    ...countSetting("blocks after which a payment is final, its own included", 6, 1),
    source: "Nakamoto 2008, section 11",
  },
  attack: {
    kind: "choice",
    choices: ["selfish", "double-spend"],
    default: "selfish",
    meaning:
      "what node 0 does if it has an attacker's share: withhold blocks to earn more than its share, or undo final payments",
    source: "Eyal and Sirer, Financial Cryptography 2014; Rosenfeld 2014",
  },
  attackerShare: {
    dimension: "one",
    min: 0,
    below: 1,
    default: 0,
    meaning: "share of all hash power that node 0 attacks with; 0: no attack",
  },
  tieSwitch: {
    dimension: "one",
    min: 0,
    max: 1,
    default: 0,
    meaning: "chance that a node changes to another chain with as many blocks; 0: the first one stays",
    source: "Eyal and Sirer 2014, who propose one half",
  },
  giveUp: countSetting("blocks by which a double spender may fall behind before it starts over", 20, 1),
} as const;

export type ChainSettings = ValuesOf<typeof chainParameters>;

/** Returns the ID of the first honest miner. */
export const firstMiner = ({ attackerShare }: ChainSettings): number => (attackerShare > 0 ? 1 : 0);

/** Returns the number of miners, including the attacker. Miners have the lowest node IDs. */
export const minersOf = (settings: ChainSettings, nodes: number): number =>
  settings.miners.length === 0 ? nodes : firstMiner(settings) + settings.miners.length;

/** Returns a node's fraction of the total hash power. */
export function hashPowerOf(node: number, settings: ChainSettings, nodes: number): number {
  const { attackerShare, miners } = settings;
  const first = firstMiner(settings);
  if (node < first) return attackerShare;
  if (node >= minersOf(settings, nodes)) return 0;
  const honest = 1 - attackerShare;
  if (miners.length === 0) return honest / (nodes - first);
  return (honest * miners[node - first]) / miners.reduce((sum, power) => sum + power, 0);
}

/** Normalizes settings that have no effect in this configuration. */
export function normalizeUnused(settings: ChainSettings): ChainSettings {
  const { attackerShare, attack, miners, betweenMiners } = settings;
  const { attack: anyAttack, giveUp } = chainParameters;
  return {
    ...settings,
    betweenMiners: miners.length === 0 && betweenMiners === "links" ? "nothing" : betweenMiners,
    attack: attackerShare === 0 ? anyAttack.default : attack,
    giveUp: attackerShare > 0 && attack === "double-spend" ? settings.giveUp : giveUp.default,
  };
}
