/**
 * Counts the messages from `queue` steps that will never be processed. Used only for the `lostMessageShare`
 * metric.
 */
import type { NodeId } from "../../core/spec/system.ts";
import type { Oracle } from "../../simulation/oracle.ts";

/** The ticket (request ID) used for a one-way message, which gets no reply. */
export const NO_REPLY = -2;

interface Traveling {
  readonly kind: string;
  readonly ticket?: number;
  readonly call?: { readonly ticket: number };
}

export class MessageLedger {
  private sent = 0;
  private processed = 0;
  private lost = 0;
  /** Number of messages queued or in service at each server. */
  private readonly held = new Map<NodeId, number>();
  private readonly oracle: Oracle;

  constructor(oracle: Oracle) {
    this.oracle = oracle;
  }

  send(): void {
    this.sent++;
  }

  /** Records that a server has started or restarted with no messages. */
  boot(node: NodeId): void {
    this.held.delete(node);
  }

  arrive(node: NodeId): void {
    this.held.set(node, (this.held.get(node) ?? 0) + 1);
  }

  /** Records that a message leaves a server, because it was processed, rejected, or forwarded. */
  leave(node: NodeId, isProcessed: boolean): void {
    this.held.set(node, (this.held.get(node) ?? 0) - 1);
    if (isProcessed) this.processed++;
  }

  /**
   * Counts sent and lost messages. A message is lost if it is unprocessed, not in flight, and not at a live
   * server.
   */
  counts(): { readonly messages: number; readonly lostMessages: number } {
    const { oracle, sent } = this;
    if (sent > 0) {
      const isQueued = ({ kind, ticket, call }: Traveling): boolean =>
        (kind === "call" && ticket === NO_REPLY) || (kind === "passedOn" && call?.ticket === NO_REPLY);
      let pending = oracle.inFlight().filter(isQueued).length;
      for (const [node, held] of this.held)
        if (["running", "paused"].includes(oracle.status(node))) pending += held;
      // Never decrease the count of lost messages. A duplicated message is processed twice, and must not
      // cancel out a lost message.
      this.lost = Math.max(this.lost, sent - this.processed - pending);
    }
    return { messages: sent, lostMessages: this.lost };
  }
}
