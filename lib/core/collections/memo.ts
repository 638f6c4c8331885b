/** A bounded cache for the results of a pure computation. */
export class Memo<Value extends object | number> {
  private readonly values = new Map<string | number, Value>();
  private readonly capacity: number;

  /** @param capacity number of results to keep. The oldest result is dropped first. */
  constructor(capacity: number) {
    this.capacity = capacity;
  }

  /**
   * Returns the result for a key, and computes it if it is not cached. The key must identify all inputs of
   * `compute`. Callers share the result, so they must not modify it.
   */
  get(key: string | number, compute: () => Value): Value {
    const { values } = this;
    const known = values.get(key);
    if (known !== undefined) return known;
    const value = compute();
    if (values.size >= this.capacity) values.delete(values.keys().next().value as string | number);
    values.set(key, value);
    return value;
  }
}
