/**
 * Placeholders for the arguments of pending calls, which the linearizability search resolves lazily.
 *
 * If a log grew by three unacknowledged entries, they could be any three pending appends in any order, which
 * is too many cases to enumerate. Calls that treat their argument as opaque (`CallRule.carries`) behave the
 * same for any value. The search therefore inserts a placeholder for each, and the first result that reveals
 * the value identifies the call.
 */
import type { CalledOperation } from "./call-search.ts";

/** A placeholder for a value that no result has revealed yet. */
export class Placeholder {
  /** The call that supplied the value, once known. */
  whose: CalledOperation | null = null;
  /** The pending calls that could have supplied the value. */
  readonly among: readonly CalledOperation[];
  /** The call must have been invoked by this time, in seconds. */
  readonly by: number;

  private readonly all: { readonly met: Placeholder[] };

  constructor(all: { readonly met: Placeholder[] }, candidates: readonly CalledOperation[], by: number) {
    this.all = all;
    this.among = candidates;
    this.by = by;
  }

  /**
   * Serializes as the value if resolved, and as "?" otherwise. `UnseenValues.key` reports `by` separately.
   */
  toJSON(): unknown {
    if (this.whose !== null) return this.whose.call.given[0];
    this.all.met.push(this);
    return "?";
  }
}

/**
 * The placeholders of a partial linearization, kept in order of creation and of resolution for backtracking.
 */
export class UnseenValues {
  private readonly places: Placeholder[] = [];
  private readonly resolved: Placeholder[] = [];
  /** The unresolved placeholders encountered while serializing a state. */
  readonly met: Placeholder[] = [];

  /** A checkpoint that `backTo` can restore. */
  get mark(): readonly [places: number, told: number] {
    return [this.places.length, this.resolved.length];
  }

  backTo([places, resolved]: readonly [places: number, told: number]): void {
    while (this.resolved.length > resolved) (this.resolved.pop() as Placeholder).whose = null;
    this.places.length = places;
  }

  place(among: readonly CalledOperation[], by: number): Placeholder {
    const place = new Placeholder(this, among, by);
    this.places.push(place);
    return place;
  }

  /**
   * Resolves a placeholder to an observed value. Returns false if that is inconsistent with the pending
   * calls.
   */
  resolve(place: Placeholder, value: unknown): boolean {
    if (place.whose !== null) return place.whose.call.given[0] === value;
    const { among, by } = place;
    const alike = this.places.filter((other) => other.among === among);
    const taken = new Set(alike.map(({ whose }) => whose));
    const free = among.filter((operation) => !taken.has(operation));
    // Among equal values, pick the latest call, which leaves earlier calls for placeholders with earlier
    // bounds.
    let at = free.length - 1;
    while (at >= 0 && !(free[at].invoked <= by && free[at].call.given[0] === value)) at--;
    if (at < 0) return false;
    [place.whose] = free.splice(at, 1);
    this.resolved.push(place);
    const open = alike.filter(({ whose }) => whose === null).sort((a, b) => a.by - b.by);
    return open.every((other, i) => free[i].invoked <= other.by);
  }

  /**
   * Returns a memoization key: the serialized state and the time bound of each unresolved placeholder. If two
   * keys have the same text, the one with later bounds subsumes the other.
   */
  key(state: unknown): { readonly text: string; readonly bounds: readonly number[] } {
    this.met.length = 0;
    const text = JSON.stringify(state);
    const met = new Set(this.met);
    const gone = this.places.filter((place) => place.whose === null && !met.has(place));
    const bounds = [...[...met].map(({ by }) => by), ...gone.map(({ by }) => by).sort((a, b) => a - b)];
    const whose = this.resolved.map((place) => place.whose?.id ?? 0).sort((a, b) => a - b);
    return { text: `${text} ${whose.join(" ")}`, bounds };
  }
}
