/**
 * The gateway on a store node. It turns service calls into operations on the embedded protocol, and matches
 * replies to their callers.
 */
import type { Service } from "../../core/services/graph.ts";
import type { Part } from "../parts/part.ts";
import type { ServicesContext } from "./services.ts";
import type { Task } from "./task.ts";

/** Seconds after which a pending call is forgotten, regardless of its caller's timeout. */
const FORGET_AFTER = 60;
/** Number of recent calls whose operation IDs are remembered for retries. */
const REMEMBERED_IDS = 100_000;

/**
 * Numbers the calls of one run consecutively. Loops make the number of calls per request variable, and stores
 * need dense operation IDs.
 */
class OperationIds {
  private next = 0;
  private recent = new Map<string, number>();
  private older = new Map<string, number>();

  of({ operation, site, round }: Task): number {
    const call = `${operation.id} ${site} ${round}`;
    const id = this.recent.get(call) ?? this.older.get(call) ?? this.next++;
    if (this.recent.size >= REMEMBERED_IDS) {
      this.older = this.recent;
      this.recent = new Map();
    }
    this.recent.set(call, id);
    return id;
  }
}

/** The numbering that all store nodes of a run share. */
const idsOfRun = new WeakMap<object, OperationIds>();

export class StoreGateway {
  private readonly part: Part;
  /**
   * For each call site, whether it reads (true), writes (false), or follows the client's operation (null).
   */
  private readonly reads = new Map<number, boolean | null>();
  private readonly open = new Map<number, Task>();
  private readonly ids: OperationIds | undefined;

  /** @param run any object that all nodes of the run share */
  constructor(part: Part, services: readonly Service[], run: object | undefined) {
    this.part = part;
    const loops = services.some(({ allSteps }) =>
      [...allSteps.values()].some(({ kind }) => kind === "repeat"),
    );
    if (loops && run !== undefined) {
      this.ids = idsOfRun.get(run) ?? new OperationIds();
      idsOfRun.set(run, this.ids);
    }
    for (const call of services.flatMap(({ calls }) => calls)) this.reads.set(call.id, call.reads);
  }

  /**
   * Submits a call to the store. A retry gets the same operation ID, so that the store applies a write only
   * once.
   */
  ask(task: Task, context: ServicesContext): void {
    const { operation, site } = task;
    const isRead = this.reads.get(site) ?? operation.kind === "read";
    // Add 1 to keep the offset nonnegative, because requests that come directly from clients have call site
    // −1.
    const id = this.ids?.of(task) ?? operation.id * this.reads.size + site + 1;
    for (const [old, { came }] of this.open) {
      if (task.came - came < FORGET_AFTER) break;
      this.open.delete(old);
    }
    this.open.delete(id);
    this.open.set(id, task);
    const { key, bytes, client } = operation;
    const kind = isRead ? "read" : "write";
    this.part.request({ id, kind, key, bytes, client, handle: id }, context);
  }

  /** Removes and returns the task that is waiting for an operation, if any. */
  answered(id: number): Task | undefined {
    const task = this.open.get(id);
    this.open.delete(id);
    return task;
  }
}
