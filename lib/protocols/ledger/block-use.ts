/** The utilization of the limit on the transactions in a block. */
import type { Demand, ResourceState } from "../../simulation/capacity.ts";

const BLOCK_LIMIT = "block limit";

/** Measures how full the blocks in progress are, at each commit. */
export class BlockUse {
  private readonly label: string;
  private busy = 0;
  private waiting = 0;
  /** The time of the last commit, or null if it left no transaction. */
  private since: number | null = null;

  constructor(label = BLOCK_LIMIT) {
    this.label = label;
  }

  /**
   * Records a commit at the time `now`.
   *
   * @param pending the transactions that were not executed before it, including its own
   * @param room the most transactions that the blocks in progress can hold together
   */
  committed(transactions: number, pending: number, room: number, now: number): void {
    this.busy += (now - (this.since ?? now)) * Math.min(1, pending / room);
    this.since = pending > transactions ? now : null;
    this.waiting = Math.max(0, pending - room);
  }

  get state(): ResourceState {
    const { label, busy, waiting } = this;
    return { name: label, label, busy, waiting };
  }
}

/** Returns the demand of `rate` transactions per second on blocks that are at least `interval` seconds apart. */
export const blockDemand = (rate: number, blockLimit: number, interval: number): Demand[] => [
  { resource: BLOCK_LIMIT, utilization: (rate * interval) / blockLimit, isConstant: true, isUnsampled: true },
];
