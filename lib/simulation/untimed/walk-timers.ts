/** The running timers of all nodes in the untimed world. Any of them can fire next, or never. */
import { unknownName } from "../../core/errors.ts";
import type { RandomStream } from "../../core/random/random.ts";
import type { NodeId } from "../../core/spec/system.ts";
import { BATCH_TIMER, readTimerName } from "../protocol.ts";

export class WalkTimers {
  /** The declared timers, followed by those with a value that this walk has used. */
  names: readonly string[] = [];
  /** 1 for each running timer, indexed by `node * names.length + position of the name`. */
  running = new Uint8Array(0);
  /** Number of running timers. */
  count = 0;
  private readonly protocol: string;
  private readonly declared: readonly string[];
  private readonly nodes: number;
  /** The indices of the batch timers, and those of all others. */
  private batchTimers: number[] = [];
  private otherTimers: number[] = [];

  constructor(protocol: string, names: readonly string[], nodes: number) {
    this.protocol = protocol;
    this.declared = names;
    this.nodes = nodes;
    this.resize(names);
  }

  /** Changes the list of timers at its end. The remaining timers keep running. */
  private resize(names: readonly string[]): void {
    const before = this.running;
    const width = this.names.length;
    this.names = names;
    this.running = new Uint8Array(this.nodes * names.length);
    this.batchTimers = [];
    this.otherTimers = [];
    for (let index = 0; index < this.running.length; index++) {
      if (index % names.length < width)
        this.running[index] = before[Math.floor(index / names.length) * width + (index % names.length)];
      const isBatchTimer = names[index % names.length].startsWith(BATCH_TIMER);
      (isBatchTimer ? this.batchTimers : this.otherTimers).push(index);
    }
  }

  /**
   * Returns a timer's index in `running`.
   *
   * @throws UsageError if the protocol has no timer with that name
   */
  indexOf(node: NodeId, name: string): number {
    const { names } = this;
    for (let i = 0; i < names.length; i++) if (names[i] === name) return node * names.length + i;
    if (!this.declared.includes(readTimerName(name)[0]))
      throw unknownName(this.protocol, "timer", name, this.declared);
    this.resize([...names, name]);
    return this.indexOf(node, name);
  }

  /**
   * Returns the index of a random running timer, of which there must be one. Batch timers affect the draw only
   * while one of them runs, so that the recorded seeds of walks without batches stay valid.
   */
  draw(random: RandomStream): number {
    const { running, batchTimers, otherTimers } = this;
    let at = batchTimers.some((index) => running[index] === 1)
      ? random.integer(running.length)
      : otherTimers[random.integer(otherTimers.length)];
    while (running[at] === 0) at = at + 1 === running.length ? 0 : at + 1;
    return at;
  }

  start(index: number): void {
    if (this.running[index] === 1) return;
    this.running[index] = 1;
    this.count++;
  }

  stop(index: number): void {
    if (this.running[index] === 0) return;
    this.running[index] = 0;
    this.count--;
  }

  /** Stops all timers of a crashed node. */
  stopAll(node: NodeId): void {
    const { length } = this.names;
    for (let index = node * length; index < (node + 1) * length; index++) this.stop(index);
  }

  clear(): void {
    if (this.names !== this.declared) this.resize(this.declared);
    this.running.fill(0);
    this.count = 0;
  }
}
