/**
 * Checks claims, the permanent facts that nodes assert with `context.claim`.
 *
 * Agreement must hold across a whole run, and comparing live nodes is not enough to check it. For example,
 * two leaders of the same term may never be up at the same time, or a chosen entry may be lost in a crash and
 * then replaced. Checking a claim costs one comparison, so it is enabled in every run.
 *
 * Slots, such as terms and log indexes, grow over time. For each name, a run remembers only the newest
 * `window` slots and counts claims for older slots as unchecked. Short runs fit in the window.
 */

/** Two claims that give different values for the same name and slot. */
export interface Contradiction {
  readonly what: string;
  readonly slot: number;
  readonly before: number;
  readonly now: number;
}

/** Maximum number of slots remembered per name. Must be a power of two. */
const DEFAULT_WINDOW = 1 << 14;
/**
 * Initial number of slots remembered per claim name. It is small because most runs are short and claim only a
 * few dozen slots.
 */
const FIRST_WINDOW = 64;

/**
 * Allocates a table of (slot, value) pairs, indexed by slot mod size. A newer slot evicts an older slot with
 * the same index.
 */
function newWindow(size: number): Float64Array {
  return new Float64Array(2 * size).fill(-1);
}

/** Records and checks the claims of one run. */
export class Claims {
  /** Number of claims that were too old to check. */
  unchecked = 0;
  /** The first contradiction, or null. */
  contradiction: Contradiction | null = null;
  /** One table per claim name. A node that belongs to many groups uses many names. */
  private readonly windows = new Map<string, Float64Array>();
  /** Cache of the last lookup, because consecutive claims usually have the same name. */
  private lastName = "";
  private lastWindow: Float64Array;
  /** Array length of a full-size table, which holds two numbers per slot. */
  private readonly fullLength: number;

  /** @param window maximum number of slots remembered per name; must be a power of two */
  constructor(window: number = DEFAULT_WINDOW) {
    this.fullLength = 2 * window;
    this.lastWindow = newWindow(0);
  }

  /** Checks a claim against earlier ones with the same name and slot. `slot` is a non-negative integer. */
  claim(what: string, slot: number, value: number): void {
    const window = what === this.lastName ? this.lastWindow : this.windowOf(what);
    // The table size is a power of two, so masking computes the remainder.
    const at = (2 * slot) & (window.length - 1);
    const known = window[at];
    if (known === slot) {
      if (window[at + 1] !== value) this.contradict(what, slot, window[at + 1], value);
    } else if (known >= 0 && window.length < this.fullLength) {
      this.grow(what, window);
      this.claim(what, slot, value);
    } else if (known < slot) {
      window[at] = slot;
      window[at + 1] = value;
    } else {
      this.unchecked++;
    }
  }

  /** Doubles a table after a collision, so that no slot is evicted before the table reaches full size. */
  private grow(what: string, window: Float64Array): void {
    const wider = newWindow(window.length);
    for (let from = 0; from < window.length; from += 2) {
      if (window[from] < 0) continue;
      const at = (2 * window[from]) & (wider.length - 1);
      wider[at] = window[from];
      wider[at + 1] = window[from + 1];
    }
    this.windows.set(what, wider);
    this.lastName = "";
  }

  /** Returns the value claimed for a slot, or NaN if none is remembered. */
  valueOf(what: string, slot: number): number {
    const window = this.windowOf(what);
    const at = (2 * slot) & (window.length - 1);
    return window[at] === slot ? window[at + 1] : Number.NaN;
  }

  /** Resets the claims for the next run. */
  clear(): void {
    this.unchecked = 0;
    this.contradiction = null;
    for (const window of this.windows.values()) window.fill(-1);
  }

  private windowOf(what: string): Float64Array {
    let window = this.windows.get(what);
    if (window === undefined) {
      window = newWindow(Math.min(FIRST_WINDOW, this.fullLength / 2));
      this.windows.set(what, window);
    }
    this.lastName = what;
    this.lastWindow = window;
    return window;
  }

  private contradict(what: string, slot: number, before: number, now: number): void {
    this.contradiction ??= { what, slot, before, now };
  }
}
