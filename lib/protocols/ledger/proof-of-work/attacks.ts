/**
 * Miners that withhold blocks.
 *
 * Selfish: Eyal and Sirer, "Majority is not enough: Bitcoin mining is vulnerable", Financial Cryptography 2014, algorithm 1.
 * Double spending: Rosenfeld, "Analysis of hashrate-based double spending", 2014: the attacker pays when it has a secret
 * block that undoes the payment, and publishes once the payment is final and its own chain is longer.
 */
import type { ChainContext, ChainNode } from "./node.ts";
import { type Block, forkOf, GENESIS } from "./tree.ts";

export abstract class Attack {
  /** The end of the attacker's own chain, of which the others may know a part. */
  protected tip: Block = GENESIS;
  attempts = 0;
  successes = 0;

  /** The attacker has found a block. */
  find(node: ChainNode, context: ChainContext): void {
    this.tip = node.mine(this.tip, context);
    node.inChain++;
    this.found(node, context);
  }

  /** The public chain has grown. */
  abstract react(node: ChainNode, context: ChainContext): void;
  protected abstract found(node: ChainNode, context: ChainContext): void;

  /** Gives up the secret chain for the public one. */
  protected adopt(node: ChainNode): void {
    const { best } = node.tree;
    node.recount(this.tip, best, forkOf(this.tip, best).common);
    this.tip = best;
  }

  /** Publishes the secret blocks up to a height. */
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
  /** Two public chains have the same length, one of them the attacker's: the next block decides. */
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
  /** The height at which the payment is final; null: not paid yet. */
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
