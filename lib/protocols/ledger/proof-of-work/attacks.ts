/**
 * Attacks in which a miner withholds blocks.
 *
 * Selfish mining follows algorithm 1 of Eyal and Sirer, "Majority is not enough: Bitcoin mining is
 * vulnerable", Financial Cryptography 2014.
 *
 * Double spending follows Rosenfeld, "Analysis of hashrate-based double spending", 2014. The attacker first
 * mines a private block that conflicts with a payment, and then makes the payment. The attacker publishes its
 * private chain once the payment is confirmed and the private chain is longer than the public chain.
 */
import type { ChainContext, ChainNode } from "./node.ts";
import { type Block, forkOf, GENESIS } from "./tree.ts";

export abstract class Attack {
  /** Tip of the attacker's chain, part of which may already be public. */
  protected tip: Block = GENESIS;
  attempts = 0;
  successes = 0;

  /** Mines a block on the attacker's chain. */
  find(node: ChainNode, context: ChainContext): void {
    this.tip = node.mine(this.tip, context);
    node.inChain++;
    this.found(node, context);
  }

  /** Called when the public chain grows. */
  abstract react(node: ChainNode, context: ChainContext): void;
  protected abstract found(node: ChainNode, context: ChainContext): void;

  /** Abandons the private chain and mines on the public one. */
  protected adopt(node: ChainNode): void {
    const { best } = node.tree;
    node.recount(this.tip, best, forkOf(this.tip, best).common);
    this.tip = best;
  }

  /** Publishes the private blocks up to `height`. */
  protected reveal(height: number, node: ChainNode, context: ChainContext): void {
    const blocks: Block[] = [];
    for (let one = this.tip; !node.tree.has(one); one = one.parent as Block)
      if (one.height <= height) blocks.push(one);
    for (const block of blocks.reverse()) {
      node.take(block, context);
      node.publish(block, context);
    }
  }
}

export class SelfishMining extends Attack {
  /** True while the attacker's published chain is tied with the honest one. The next block breaks the tie. */
  private isRace = false;

  protected found(node: ChainNode, context: ChainContext): void {
    if (this.isRace) this.reveal(this.tip.height, node, context);
    this.isRace = false;
  }

  react(node: ChainNode, context: ChainContext): void {
    const { height } = node.tree.best;
    const lead = this.tip.height - height;
    this.isRace = lead === 0;
    if (lead < 0) this.adopt(node);
    else this.reveal(lead <= 1 ? this.tip.height : height, node, context);
  }
}

export class DoubleSpending extends Attack {
  /** Height at which the payment is confirmed, or null if no payment has been made. */
  private finalAt: number | null = null;

  protected found(node: ChainNode, context: ChainContext): void {
    if (this.finalAt === null) {
      this.attempts++;
      this.finalAt = node.tree.best.height + context.settings.confirmations;
    }
    this.react(node, context);
  }

  react(node: ChainNode, context: ChainContext): void {
    const { height } = node.tree.best;
    const lead = this.tip.height - height;
    if (this.finalAt !== null && height >= this.finalAt && lead > 0) {
      this.successes++;
      this.reveal(this.tip.height, node, context);
      this.finalAt = null;
    } else if (this.finalAt === null || -lead >= context.settings.giveUp) {
      this.adopt(node);
      this.finalAt = null;
    }
  }
}
