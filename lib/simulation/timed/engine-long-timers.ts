/** Optional top layer of the timed engine, which watches the timers of a user's handlers. */

import type { TimerKind } from "../context.ts";
import { readTimerName } from "../protocol.ts";
import type { TimedEngine } from "./engine.ts";
import { LongWaits, shippedTimers } from "./long-waits.ts";

type Engine = typeof TimedEngine;

const watching = (Base: Engine): Engine =>
  class extends Base {
    private readonly longWaits = new LongWaits();
    /** The timers with a value that began at boot. Later ones time single requests or jobs. */
    private readonly booted = new Set<string>();
    /** The timers that were restarted or cleared before their end, as timeouts are. */
    private readonly timeouts = new Set<string>();

    private readonly isShipped = this.timers.names.map((name) =>
      shippedTimers.has((this.options.timers ?? this.protocol.timers)[readTimerName(name)[0]]),
    );

    override setTimer(name: string, delay: number, kind?: TimerKind): void {
      super.setTimer(name, delay, kind);
      if (this.now === 0) this.booted.add(name);
      const owner = this.withdrawn(name);
      if (owner === null || !this.longWaits.isLong(delay, this.clock)) return;
      const mayBeIdle = this.timeouts.has(name);
      this.longWaits.add(owner, {
        what: `the timer ${name}`,
        owner,
        from: this.clock,
        seconds: delay,
        mayBeIdle,
      });
    }

    override clearTimer(name: string): void {
      super.clearTimer(name);
      this.withdrawn(name);
    }

    /** Ends a timer's wait. Returns its key, or null if it is not watched. */
    private withdrawn(name: string): number | string | null {
      const index = this.timers.index(this.self, name);
      if (this.isShipped[this.timers.nameOf(index)]) return null;
      const key = index >= 0 ? index : this.booted.has(name) ? `${this.self} ${name}` : null;
      if (key !== null && this.longWaits.withdraw(key, this.clock)) this.timeouts.add(name);
      return key;
    }

    get slowWait(): ReturnType<LongWaits["slowest"]> {
      return this.longWaits.slowest(this.now);
    }
  };

const extended = new Map<unknown, Engine>();

/** Adds this layer to an engine class. */
export function withLongTimers<Class>(Base: Class): Class {
  if (!extended.has(Base)) extended.set(Base, watching(Base as Engine));
  return extended.get(Base) as Class;
}
