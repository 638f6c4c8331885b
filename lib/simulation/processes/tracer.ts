/** Follows what each process waits for. The events give the rows of a trace, and the paths of a breakdown. */
import { CriticalPaths, type RunBreakdown } from "./critical-paths.ts";
import { Grant } from "./grant.ts";
import { Race } from "./race.ts";
import type { Task } from "./task.ts";
import { sites, type Wait } from "./waits.ts";
import type { World } from "./world.ts";

/** A stretch of time in which a process waited for one thing, or held a slot. */
export interface ProcessEvent {
  /** Its start and its end, in seconds. The end is NaN if it lies beyond the trace. */
  readonly time: number;
  readonly until: number;
  /** The name of the process's function, and its number in the run. */
  readonly process: string;
  /** The number of its request, and its node. Each is NaN if there is none. */
  readonly request: number;
  readonly node: number;
  /** `queue`, `hold`, or `rejected` at a resource. Otherwise it is the call, such as `sleep`, `take`, or `within`. */
  readonly wait: string;
  /** The resource, channel, stock, or signal, if any. */
  readonly resource: string;
  /** The place in the user's code, such as `pool.ts:7`. */
  readonly line: string;
}

/** A place in the user's code, and the outermost function there. Each is empty if it is unknown. */
export interface Site {
  readonly name: string;
  readonly line: string;
}

export interface TraceOptions {
  /** Reads a stack. Without it, the run takes none, and is much faster. */
  readonly locate?: ((error: Error) => Site) | undefined;
  /** Records the events that overlap a range of time, and ends the run after it, or once `limit` have begun. */
  readonly events?: { readonly from: number; readonly to: number; readonly limit: number };
  readonly attribution?: boolean | undefined;
}

interface Span {
  readonly subject: Task | Grant;
  readonly time: number;
  until: number;
  readonly order: number;
  readonly wait: string;
  readonly resource: string;
  readonly stacks: readonly (Error | undefined)[];
}

const placeOf = (wait: Wait<unknown>): string => (wait instanceof Race ? wait.places.join(", ") : wait.place);

export class Tracer {
  readonly locate: TraceOptions["locate"];
  readonly paths: CriticalPaths | null;
  /** The time at which the limit ended the trace. */
  cutAt: number | null = null;
  /** Whether the range or the limit has ended the run. */
  isEnded = false;
  private readonly world: World;
  private readonly range: TraceOptions["events"];
  private readonly numbers = new WeakMap<Task, number>();
  /** The stack of the latest wait, and that of the spawning, which stands in if the first has no frame of the user's. */
  private readonly stacks = new WeakMap<Task | Grant, readonly (Error | undefined)[]>();
  private readonly open = new Map<Task | Grant, Span>();
  private readonly spans: Span[] = [];
  private tasks = 0;
  private begun = 0;

  constructor(world: World, { locate, events, attribution }: TraceOptions) {
    this.world = world;
    this.locate = locate;
    this.range = events;
    this.paths = attribution ? new CriticalPaths(world) : null;
  }

  get now(): number {
    return this.world.scheduler.now;
  }

  spawned(task: Task, parent: Task | null): void {
    this.paths?.spawned(task, parent);
    if (this.locate === undefined) return;
    this.numbers.set(task, ++this.tasks);
    this.stacks.set(task, [
      undefined,
      (parent?.wait && this.stacks.get(parent)?.find(Boolean)) || new Error(),
    ]);
  }

  waits(task: Task, wait: Wait<unknown>): void {
    this.paths?.waits(task, wait);
    if (this.locate === undefined) return;
    this.stacks.set(task, [sites.last, this.stacks.get(task)?.[1]]);
    sites.last = undefined;
    if (!(wait instanceof Grant)) this.begin(task, wait.method, placeOf(wait));
  }

  wakes(task: Task): void {
    this.paths?.wakes(task);
    this.close(task);
  }

  resumes(task: Task): void {
    this.paths?.resumes(task);
  }

  ends(task: Task): void {
    this.close(task);
  }

  /** Records that a request for slots has entered a phase, or has left the resource. */
  moves(grant: Grant, phase: "queue" | "hold" | "rejected" | null): void {
    this.paths?.moves(grant, phase === "hold");
    if (this.locate === undefined) return;
    if (!this.stacks.has(grant)) this.stacks.set(grant, this.stacks.get(grant.owner) ?? []);
    this.close(grant);
    if (phase !== null) this.begin(grant, phase, grant.place);
    if (phase === "rejected") this.close(grant);
  }

  private begin(subject: Task | Grant, wait: string, resource: string): void {
    const { range, open, world } = this;
    const time = world.scheduler.now;
    if (range === undefined) return;
    if (time >= range.from && time <= range.to && this.spans.length + open.size >= range.limit)
      this.cutAt ??= time;
    if (time > range.to || this.cutAt !== null) {
      this.isEnded = world.scheduler.isStopped = true;
      world.engine.stop();
      return;
    }
    const stacks = this.stacks.get(subject) ?? [];
    open.set(subject, { subject, time, until: Number.NaN, order: this.begun++, wait, resource, stacks });
  }

  private close(subject: Task | Grant): void {
    const span = this.open.get(subject);
    if (span === undefined || this.range === undefined) return;
    const { now } = this.world.scheduler;
    this.open.delete(subject);
    if (now <= this.range.to) span.until = now;
    if (now > this.range.from || span.time === this.range.from) this.spans.push(span);
  }

  private siteIn([own, spawning]: Span["stacks"]): Site {
    const site = own && this.locate?.(own);
    return site?.line ? site : { name: "", line: (spawning && this.locate?.(spawning).line) ?? "" };
  }

  siteOf(subject: Task | Grant): Site {
    return this.siteIn(this.stacks.get(subject) ?? []);
  }

  /** Lists the recorded events in the order of their start. */
  events(): ProcessEvent[] {
    const names = new Map<Task, string>();
    const spans = [...this.spans, ...this.open.values()].sort((a, b) => a.time - b.time || a.order - b.order);
    return spans.slice(0, this.range?.limit).map(({ subject, time, until, wait, resource, stacks }) => {
      const task = subject instanceof Grant ? subject.owner : subject;
      const { name, line } = this.siteIn(stacks);
      const process =
        names.get(task) ?? `${name || (task.onEnd ? "arrival" : "process")} ${this.numbers.get(task)}`;
      names.set(task, process);
      const request = task.arrival?.operation.id ?? Number.NaN;
      const node = task.node < 0 ? Number.NaN : task.node;
      return { time, until, process, request, node, wait, resource, line };
    });
  }

  /** @param requests the number of measured ones */
  finish(requests: number): RunBreakdown | undefined {
    sites.areWanted = false;
    return this.paths?.breakdown(requests);
  }
}
