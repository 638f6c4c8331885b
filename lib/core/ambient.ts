/** The part of Node's `AsyncLocalStorage` that is needed here. */
interface Storage<Value> {
  getStore(): Value | undefined;
  run<Result>(value: Value, call: () => Result): Result;
}

let AsyncStorage: (new <Value>() => Storage<Value>) | undefined;

export function useAsyncStorage(given: typeof AsyncStorage): void {
  AsyncStorage = given;
}

/** A value that holds for one call, and for all that it awaits. In a browser, it lasts only until the first `await`, unless it `spansAwaits`. */
export class Ambient<Value> {
  private storage: Storage<Value> | undefined;
  private held: Value | undefined;
  private readonly spansAwaits: boolean;
  /** In a browser, the values of the calls whose promises are pending. The latest one holds for all code. */
  private pending: { readonly value: Value }[] = [];

  constructor({ spansAwaits = false } = {}) {
    this.spansAwaits = spansAwaits;
  }

  /** Undefined outside of `during`. */
  get value(): Value | undefined {
    return this.storage?.getStore() ?? this.held ?? this.pending.at(-1)?.value;
  }

  during<Result>(value: Value, call: () => Result): Result {
    this.storage ??= AsyncStorage && new AsyncStorage();
    if (this.storage !== undefined) return this.storage.run(value, call);
    const outer = this.held;
    this.held = value;
    try {
      const result = call();
      if (this.spansAwaits && result instanceof Promise) this.holdUntil(result, value);
      return result;
    } finally {
      this.held = outer;
    }
  }

  private holdUntil(promise: Promise<unknown>, value: Value): void {
    const entry = { value };
    const release = (): void => {
      this.pending = this.pending.filter((one) => one !== entry);
    };
    this.pending.push(entry);
    promise.then(release, release);
  }
}
