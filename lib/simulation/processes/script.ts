/** A call that has several steps, such as `use` with work. It runs in the process that waits for it. */
import { ProcessMistake } from "./model.ts";
import type { Scheduler, Step } from "./scheduler.ts";
import { type Process, Wait } from "./waits.ts";

export class Script<Value> extends Wait<Value> {
  readonly method = "use";
  readonly what = "its work";
  isClaimed = false;
  private readonly scheduler: Scheduler;
  private readonly work: Step;
  private readonly steps: () => Process<Value>;

  constructor(scheduler: Scheduler, work: Step, steps: () => Process<Value>) {
    super();
    this.scheduler = scheduler;
    this.work = work;
    this.steps = steps;
    if (work instanceof Wait) work.postpone();
    scheduler.scripts.add(this, scheduler.now);
  }

  claimed(): this {
    this.isClaimed = true;
    return this;
  }

  override get isPlain(): boolean {
    return this.work instanceof Wait && this.work.isPlain;
  }

  override get runsOn(): boolean {
    return !this.isPlain;
  }

  override [Symbol.iterator](): Process<Value> {
    return this.claimed().steps();
  }

  /** After a plain `yield`, it runs as a process of its own, so nothing ever begins the script itself. */
  override unused(): Wait<Value> {
    return this.scheduler.spawn(this[Symbol.iterator]());
  }

  begin(): void {}
  withdraw(): void {}
}

/** Number of scripts of a run whose stacks are kept. */
const MAX_WATCHED = 50;

interface Watched {
  readonly script: Script<unknown>;
  readonly time: number;
  readonly mistake: ProcessMistake;
}

/**
 * Finds a forgotten `yield*` before a script. Unlike other calls, a script may be kept for later. The mistake is
 * therefore a line whose scripts are never used.
 */
export class UnstartedScripts {
  private readonly watched: Watched[] = [];
  private last: Script<unknown> | null = null;
  /** Number of further scripts whose stacks are taken. One that is not used at once renews it. */
  private attention = 20;

  add(script: Script<unknown>, time: number): void {
    const { watched, last } = this;
    this.last = script;
    if (last?.isClaimed === false) this.attention = 2000;
    else if (watched.at(-1)?.script === last && watched.at(-1)?.time !== time) watched.pop();
    if (this.attention-- <= 0 || watched.length >= MAX_WATCHED) return;
    const mistake = new ProcessMistake("use(…) has no effect without yield*; write yield* before it");
    watched.push({ script, time, mistake });
  }

  /** @param until the time after which a script may still be waiting for its turn */
  check(until: number): void {
    if (this.watched.every(({ script }) => script.isClaimed)) return;
    for (const line of Map.groupBy(this.watched, ({ mistake }) => String(mistake.stack)).values())
      if (line[0].time <= until && !line.some(({ script }) => script.isClaimed)) throw line[0].mistake;
  }
}
