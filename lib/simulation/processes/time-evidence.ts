/**
 * Finds out in a trial run which quantities are differences of clock readings.
 *
 * A count may equal such a difference by chance, as when each retry takes 1 s. A second trial therefore distorts the
 * readings. Only a value that was computed from them still equals a difference.
 */
import type { Quantity } from "./quantities.ts";

export interface Votes {
  /** Whether the quantity's name has a unit, and its factor. */
  readonly hasUnit: boolean;
  readonly factor: number;
  /** Number of values other than 0, of those that are differences, and of the differences that have many digits. */
  all: number;
  elapsed: number;
  uneven: number;
}

/** A distorted clock runs slow, so that a sleep until a stated time stays positive. Each reading also adds a little. */
const SPEED = 1 - Math.SQRT2 / 100;
const CREEP = Math.PI * 1e-9;
/** Number of the latest readings that may end a difference. */
const RECENT = 8;

export class TimeEvidence {
  readonly votes = new Map<string, Votes>();
  private readonly readings = [0];
  private readonly clock: { readonly now: number };
  private readonly isDistorted: boolean;
  private readonly rounded = new Set([0]);

  constructor(clock: TimeEvidence["clock"], isDistorted: boolean) {
    this.clock = clock;
    this.isDistorted = isDistorted;
  }

  /** Returns what `sim.now` shows. */
  read(now: number): number {
    const { readings } = this;
    const shown = this.isDistorted ? SPEED * now + CREEP * readings.length : now;
    if (this.isDistorted) readings.push(shown);
    this.rounded.add(Math.fround(shown));
    return shown;
  }

  add({ name, factor }: Quantity, text: string, value: number | boolean): void {
    if (typeof value === "boolean") return;
    const votes = this.votes.get(name) ?? { hasUnit: text !== name, factor, all: 0, elapsed: 0, uneven: 0 };
    this.votes.set(name, votes);
    if (!value) return;
    const ends = this.isDistorted ? this.readings.slice(-RECENT) : [this.clock.now];
    const isElapsed = ends.some((end) => this.rounded.has(Math.fround(end - value)));
    const isRound =
      Number.isInteger(value) || value.toPrecision(9) === Number(value.toPrecision(6)).toPrecision(9);
    votes.all++;
    votes.elapsed += Number(isElapsed);
    votes.uneven += Number(isElapsed && !isRound);
  }
}
