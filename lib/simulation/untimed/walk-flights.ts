/**
 * The unordered set of messages in flight in the untimed world. It uses reusable parallel arrays, because a
 * walk of 200 actions sends hundreds of messages.
 */
import type { MessageShape } from "../protocol.ts";

export class Flights {
  /** Number of messages in flight. The arrays may be longer. */
  count = 0;
  readonly from: number[] = [];
  readonly to: number[] = [];
  /** Sequence numbers that give the send order. */
  readonly serial: number[] = [];
  readonly message: MessageShape[] = [];
  private sent = 0;

  put(from: number, to: number, message: MessageShape): void {
    const flight = this.count++;
    this.from[flight] = from;
    this.to[flight] = to;
    this.serial[flight] = this.sent++;
    this.message[flight] = message;
  }

  /** Removes a delivered or lost message by moving the last one into its position. */
  drop(flight: number): void {
    const last = --this.count;
    this.from[flight] = this.from[last];
    this.to[flight] = this.to[last];
    this.serial[flight] = this.serial[last];
    this.message[flight] = this.message[last];
  }

  clear(): void {
    this.count = 0;
    this.sent = 0;
  }
}
