/**
 * A persistent (immutable) list whose versions share one backing array. Appending to the newest version
 * copies nothing, and older versions are unaffected.
 */

/** Minimum number of removed elements at which the list is compacted into a new array. */
const COMPACTION_THRESHOLD = 1024;

export class SharedList<Element> {
  /**
   * The backing array. If a newer version of the list shares the array, the array extends past this version's
   * end.
   */
  private readonly elements: Element[];
  private readonly from: number;
  private readonly to: number;

  constructor(elements: Element[] = [], from = 0, to = elements.length) {
    this.elements = elements;
    this.from = from;
    this.to = to;
  }

  get length(): number {
    return this.to - this.from;
  }

  /** Returns the elements from `first` up to but excluding `end`. Negative indexes count from the end. */
  slice(first: number, end = this.length): Element[] {
    const at = (index: number): number =>
      this.from + Math.min(this.length, Math.max(0, index < 0 ? this.length + index : index));
    return this.elements.slice(at(first), at(end));
  }

  /** Returns this list with `element` appended. */
  with(element: Element): SharedList<Element> {
    const isNewest = this.elements.length === this.to;
    const elements = isNewest ? this.elements : this.slice(0);
    elements.push(element);
    return isNewest ? new SharedList(elements, this.from, this.to + 1) : new SharedList(elements);
  }

  /** Returns this list without its first element. */
  withoutFirst(): SharedList<Element> {
    const { elements, from, to } = this;
    if (from >= COMPACTION_THRESHOLD && 2 * from >= to) return new SharedList(this.slice(1));
    return new SharedList(elements, Math.min(from + 1, to), to);
  }

  toJSON(): Element[] {
    return this.slice(0);
  }
}
