/**
 * Placeholders for the arguments of pending calls, which the linearizability search resolves lazily.
 *
 * If a log grew by three unacknowledged entries, they could be any three pending appends in any order, which
 * is too many cases to enumerate. Calls that treat their argument as opaque (`CallRule.carries`) behave the
 * same for any value. The search therefore inserts a placeholder for each, and the first result that reveals
 * the value identifies the call.
 */
import type { CalledOperation } from "./linearizability/call-search.ts";

/** A placeholder for a value that no result has revealed yet. */
export class Placeholder {
  /** The call that supplied the value, once known. */
  source: CalledOperation | null = null;
  /** The pending calls that could have supplied the value. */
  readonly candidates: readonly CalledOperation[];
  /** Latest time, in seconds, at which the call that supplied the value can have been invoked. */
  readonly by: number;

  private readonly all: { readonly met: Placeholder[] };

  constructor(all: { readonly met: Placeholder[] }, candidates: readonly CalledOperation[], by: number) {
    this.all = all;
    this.candidates = candidates;
    this.by = by;
  }

  /**
   * Serializes the placeholder as its value if resolved, and as "?" otherwise. The time bound `by` is left
   * out, because `UnseenValues.key` reports it separately.
   */
  toJSON(): unknown {
    if (this.source !== null) return this.source.call.given[0];
    this.all.met.push(this);
    return "?";
  }
}

/**
 * Tracks the placeholders for unobserved values in a partial linearization. Records the order in which they
 * were created and resolved, so that the search can backtrack.
 */
export class UnseenValues {
  private readonly placeholders: Placeholder[] = [];
  private readonly resolved: Placeholder[] = [];
  /** The unresolved placeholders encountered while serializing a state. */
  readonly met: Placeholder[] = [];

  /** A checkpoint that `backTo` can restore. */
  get mark(): readonly [placeholders: number, resolved: number] {
    return [this.placeholders.length, this.resolved.length];
  }

  backTo([placeholders, resolved]: readonly [placeholders: number, resolved: number]): void {
    while (this.resolved.length > resolved) (this.resolved.pop() as Placeholder).source = null;
    this.placeholders.length = placeholders;
  }

  create(candidates: readonly CalledOperation[], by: number): Placeholder {
    const placeholder = new Placeholder(this, candidates, by);
    this.placeholders.push(placeholder);
    return placeholder;
  }

  /**
   * Resolves a placeholder to an observed value. Returns false if the pending calls could not have supplied
   * that value.
   */
  resolve(placeholder: Placeholder, value: unknown): boolean {
    if (placeholder.source !== null) return placeholder.source.call.given[0] === value;
    const { candidates, by } = placeholder;
    const alike = this.placeholders.filter((other) => other.candidates === candidates);
    const taken = new Set(alike.map(({ source }) => source));
    const free = candidates.filter((operation) => !taken.has(operation));
    // If several pending calls have this value, pick the latest. That leaves the earlier calls for
    // placeholders whose call must have been invoked earlier.
    let at = free.length - 1;
    while (at >= 0 && !(free[at].invoked <= by && free[at].call.given[0] === value)) at--;
    if (at < 0) return false;
    [placeholder.source] = free.splice(at, 1);
    this.resolved.push(placeholder);
    const open = alike.filter(({ source }) => source === null).sort((a, b) => a.by - b.by);
    return open.every((other, i) => free[i].invoked <= other.by);
  }

  /**
   * Returns a memoization key, which consists of the serialized state (`text`) and the time bound of each
   * unresolved placeholder (`bounds`). If two keys have the same `text`, the key with later bounds subsumes
   * the other.
   */
  key(state: unknown): { readonly text: string; readonly bounds: readonly number[] } {
    this.met.length = 0;
    const text = JSON.stringify(state);
    const met = new Set(this.met);
    const gone = this.placeholders.filter(
      (placeholder) => placeholder.source === null && !met.has(placeholder),
    );
    const bounds = [...[...met].map(({ by }) => by), ...gone.map(({ by }) => by).sort((a, b) => a - b)];
    const source = this.resolved.map((placeholder) => placeholder.source?.id ?? 0).sort((a, b) => a - b);
    return { text: `${text} ${source.join(" ")}`, bounds };
  }
}
