/**
 * Schedules curve computations while sliders move. During a move, it computes a quick approximation (a
 * sketch) for the latest slider values and skips intermediate values. Once the sliders are still, it computes
 * the full curve.
 */

/** A quick approximation for a moving slider, or the full curve. */
export type CurveKind = "sketch" | "curve";

/** The delay between drawing a sketch and computing the full curve, in milliseconds. */
const DEBOUNCE_MS = 100;

export class CurveScheduler {
  readonly #compute: (kind: CurveKind, id: number) => void;
  #computing: CurveKind | null = null;
  #wanted: CurveKind | null = null;
  #timer = 0;

  /** The id of the most recently started curve. Results with older ids are discarded. */
  id = 0;

  /**
   * @param compute starts computing a curve for the latest state. The caller must then call `drawn` or
   *   `failed`.
   */
  constructor(compute: (kind: CurveKind, id: number) => void) {
    this.#compute = compute;
  }

  /**
   * Requests a curve. If a full curve is being computed, it is abandoned. A sketch (a quick approximation)
   * takes only milliseconds, so it is allowed to finish.
   */
  request(kind: CurveKind): void {
    clearTimeout(this.#timer);
    if (this.#computing === "sketch") this.#wanted = kind;
    else this.#begin(kind);
  }

  /** Whether a slider has moved since the current computation began. */
  get isBehind(): boolean {
    return this.#wanted !== null;
  }

  #begin(kind: CurveKind): void {
    this.#computing = kind;
    this.#wanted = null;
    this.#compute(kind, ++this.id);
  }

  /** Records that a curve was drawn. Returns true if it was the full curve for the latest state. */
  drawn(): boolean {
    const was = this.#computing;
    this.#computing = null;
    if (this.#wanted !== null) this.#begin(this.#wanted);
    else if (was === "curve") return true;
    else this.#timer = window.setTimeout(() => this.request("curve"), DEBOUNCE_MS);
    return false;
  }

  /** Records that a curve could not be computed. Returns true if it was for the latest state. */
  failed(): boolean {
    this.#computing = null;
    if (this.#wanted === null) return true;
    this.#begin(this.#wanted);
    return false;
  }
}
