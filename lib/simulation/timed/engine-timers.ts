/** Timer layer of the timed engine: implements the timers and the workers that handlers use. */

import { DomainError, unknownName } from "../../core/errors.ts";
import type { TimerKind } from "../context.ts";
import { EngineBase } from "./engine-base.ts";
import * as slotColumns from "./event-slots.ts";
import { TransferDelays } from "./network/transfer-delays.ts";

// V8 constant-folds local constants, but reloads an imported binding on every use.
const { TIMER, TIMERS } = slotColumns;

export abstract class EngineTimers extends EngineBase {
  protected readonly transfers = new TransferDelays(
    this.nodes,
    this.timers.names.length,
    this.network.hasFixedTimeouts,
  );
  /** Number of times that an adaptive timer was due and was postponed. */
  postponedTimeouts = 0;

  setTimer(name: string, delay: number, kind?: TimerKind): void {
    const index = this.timers.index(this.self, name);
    if (index < 0 || !(delay >= 0)) {
      this.setValueTimer(name, delay, kind);
      return;
    }
    const deadline = this.clock + delay;
    if (kind === "adaptive") this.transfers.startTimer(index, delay, this.clock);
    if (this.timers.set(index, deadline)) this.queue.push(deadline, TIMERS + index);
  }

  /** Starts a timer that has no fixed index. Also rejects the invalid calls of `setTimer`. */
  protected setValueTimer(name: string, delay: number, kind?: string): void {
    const { protocol, self } = this;
    const timer = this.timers.setValued(protocol, self, name);
    if (!(delay >= 0))
      throw new DomainError(`${protocol.name}: timer ${name} delay must be >= 0 s, got ${delay}`);
    if (kind === "adaptive") throw new DomainError(`${protocol.name}: ${kind} timer ${name} needs timerSets`);
    this.queue.push(this.clock + delay, this.slots.take(TIMER, self, -1, timer, 0, 0));
  }

  /** Like `TimerTable.due` at the current time, but postpones an adaptive timer during slow transfers. */
  protected deadlineOf(timer: number): number {
    const due = this.timers.due(timer, this.now);
    if (due !== this.now) return due;
    const deadline = this.transfers.deadlineOf(timer, this.timers.nodeOf(timer), due);
    if (deadline <= due) return deadline;
    this.timers.set(timer, deadline);
    this.postponedTimeouts++;
    return deadline;
  }

  clearTimer(name: string): void {
    const index = this.timers.index(this.self, name);
    if (index < 0) this.timers.clearValued(this.protocol, this.self, name);
    else this.timers.clear(index);
  }

  setWorkTimer(name: string, seconds: number): void {
    const index = this.timers.index(this.self, name);
    if (index < 0) throw unknownName(this.protocol.name, "timer", name, this.timers.names);
    this.timers.markAsWork(index);
    this.setTimer(name, seconds);
  }

  work(timer: string, seconds: number, job: object): void {
    const { self } = this;
    const index = this.timers.index(self, timer);
    if (index < 0) throw unknownName(this.protocol.name, "timer", timer, this.timers.names);
    if (!(seconds >= 0) || this.workFree[self] > this.clock)
      throw new DomainError(
        `${this.protocol.name}: work must take >= 0 s and start on an idle worker, got ${seconds} s while the worker is busy for another ${Math.max(0, this.workFree[self] - this.clock)} s`,
      );
    const time = seconds * this.slowness();
    const end = this.clock + time;
    this.workBusy[self] += time;
    this.workFree[self] = end;
    this.timers.markAsWork(index);
    this.tracer?.work(self, index - self * this.timers.names.length, job, this.clock, end);
    if (this.timers.set(index, end)) this.queue.push(end, TIMERS + index);
  }

  queued(job: object): void {
    this.tracer?.queued(this.self, job, this.clock);
  }

  slowness(): number {
    return this.slownessOf(this.self);
  }

  served(job: object, seconds: number, workers = Number.POSITIVE_INFINITY): void {
    this.workBusy[this.self] += seconds / workers;
    this.tracer?.served(this.self, job, seconds, this.clock);
  }
}
