/** One request at one server, and where its time goes. */
import type { NodeId, Operation } from "../../simulation/protocol.ts";
import type { KeyCache } from "./key-cache.ts";

/** Where the time of a request goes, at each service. */
export const KINDS = ["waiting", "work", "pool", "retries", "network"] as const;

/** Where the time of an answered request went: at its service, and in the calls that decided. */
export interface Spent {
  readonly service: number;
  /** Seconds in all, those of its calls included. */
  readonly seconds: number;
  /** Seconds by kind, without those of its calls. */
  readonly parts: readonly number[];
  /** Its last call, and those before it. */
  readonly call: Spent | null;
  readonly earlier: readonly Spent[];
}

const NONE: readonly never[] = [];
/** Zeros that stay a list of floating-point numbers when they are copied and added to. */
const ZEROS = KINDS.map(() => 0.5).map((half) => half - 0.5);

/** A class: objects are made faster than by copying fields. */
export class Task {
  step = 0;
  /** Calls side by side that have not ended. */
  open = 0;
  failed = false;
  /** Whether another node of the store has sent it here. */
  isPassedOn = false;
  hasWorker = false;
  /** Whether it has waited for a worker since its last work or call. */
  wasQueued = false;
  /** The caches that missed, which its result fills. */
  fills: readonly KeyCache[] = NONE;
  /** Times at which it last queued for a worker, and last began a `work` step. */
  since = 0.5;
  began = 0.5;
  readonly caller: NodeId;
  /** Of the call that it answers; −1: a client's, −2: nobody waits. */
  readonly ticket: number;
  readonly came: number;
  /** When its caller gives up, as far as it has said so. */
  readonly deadline: number;
  /** What the client asked for, wherever that has led. */
  readonly operation: Operation;
  /** Number of the call that it answers, in the description. */
  readonly site: number;
  /** Seconds by kind. */
  readonly parts: number[] = ZEROS.slice();
  private call: Spent | null = null;
  private earlier: readonly Spent[] = NONE;

  constructor(
    caller: NodeId,
    ticket: number,
    came: number,
    deadline: number,
    operation: Operation,
    site: number,
  ) {
    this.caller = caller;
    this.ticket = ticket;
    this.came = came;
    this.deadline = deadline;
    this.operation = operation;
    this.site = site;
  }

  missed(cache: KeyCache): void {
    this.fills = [...this.fills, cache];
  }

  /** A call that decided when the next step begins. */
  called(spent: Spent): void {
    if (this.call !== null) this.earlier = [...this.earlier, this.call];
    this.call = spent;
  }

  spent(service: number, now: number): Spent {
    const { parts, call, earlier } = this;
    return { service, seconds: now - this.came, parts, call, earlier };
  }
}

/** Adds up seconds by service and kind. */
export function addSpent({ service, parts, call, earlier }: Spent, sums: number[]): void {
  const at = service * KINDS.length;
  for (let kind = 0; kind < KINDS.length; kind++) sums[at + kind] += parts[kind];
  if (call !== null) addSpent(call, sums);
  for (const one of earlier) addSpent(one, sums);
}
