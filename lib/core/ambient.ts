/** The part of Node's `AsyncLocalStorage` that is needed here. */
interface Storage<Value> {
  getStore(): Value | undefined;
  run<Result>(value: Value, call: () => Result): Result;
}

let AsyncStorage: (new <Value>() => Storage<Value>) | undefined;

export function useAsyncStorage(given: typeof AsyncStorage): void {
  AsyncStorage = given;
}

/** A value that holds for one call, and for all that it awaits. In a browser, it lasts only until the first `await`. */
export class Ambient<Value> {
  private storage: Storage<Value> | undefined;
  private held: Value | undefined;

  /** Undefined outside of `during`. */
  get value(): Value | undefined {
    return this.storage?.getStore() ?? this.held;
  }

  during<Result>(value: Value, call: () => Result): Result {
    this.storage ??= AsyncStorage && new AsyncStorage();
    if (this.storage !== undefined) return this.storage.run(value, call);
    const outer = this.held;
    this.held = value;
    try {
      return call();
    } finally {
      this.held = outer;
    }
  }
}
