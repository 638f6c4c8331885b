/**
 * Stores the state of each key for a data type such as a counter or a lock. Also caches the result of each
 * call, so that a retry gets the same reply.
 */
import type { Call, Plain } from "./semantics.ts";

/**
 * Capacity of the result cache. A call's retry is expected to arrive long before this many other calls have
 * been applied.
 */
const MAX_CACHED_RESULTS = 1 << 16;

export class CallStates {
  /** State by key. States are immutable, so copies share them. */
  readonly states: Map<number, unknown>;
  readonly answers: Map<number, Plain>;

  constructor(
    states: ReadonlyMap<number, unknown> = new Map(),
    answers: ReadonlyMap<number, Plain> = new Map(),
  ) {
    this.states = new Map(states);
    this.answers = new Map(answers);
  }

  apply(id: number, key: number, call: Call): void {
    const [state, answer] = call.apply(this.states.get(key));
    this.states.set(key, state);
    if (call.tellsFromState) return;
    this.answers.set(id, answer);
    if (this.answers.size <= MAX_CACHED_RESULTS) return;
    for (const oldest of this.answers.keys()) {
      this.answers.delete(oldest);
      return;
    }
  }

  /** Returns the result of a call that was already applied, or undefined if it was evicted from the cache. */
  answerTo(id: number, key: number, call: Call): Plain | undefined {
    return call.tellsFromState ? call.answerFrom(this.states.get(key)) : this.answers.get(id);
  }

  copy(): CallStates {
    return new CallStates(this.states, this.answers);
  }

  toJSON(): object {
    return { states: [...this.states], answers: [...this.answers] };
  }
}
