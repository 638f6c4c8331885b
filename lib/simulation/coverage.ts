/** Tracks which of a protocol's `sometimes` conditions have occurred in a run. */
import type { AnyProtocol } from "./protocol.ts";

export class Coverage {
  /** Names of the conditions that have occurred. */
  readonly seen = new Set<string>();
  private readonly names: readonly string[];
  private readonly events: readonly ((nodes: readonly object[]) => boolean)[];
  /** 1 for each condition that is already in `seen`. */
  private readonly noted: Uint8Array;

  constructor(protocol: AnyProtocol) {
    this.names = Object.keys(protocol.sometimes);
    this.events = Object.values(protocol.sometimes);
    this.noted = new Uint8Array(this.events.length);
  }

  /** Evaluates the remaining conditions on the nodes that are up. */
  look(up: readonly object[]): void {
    const { events, noted } = this;
    for (let i = 0; i < events.length; i++) {
      if (noted[i] === 1) continue;
      const happened = events[i];
      if (!happened(up)) continue;
      noted[i] = 1;
      this.seen.add(this.names[i]);
    }
  }

  /** Resets the tracker for the next run. */
  clear(): void {
    this.seen.clear();
    this.noted.fill(0);
  }
}
