/**
 * The commands that a node has yet to execute, and the output that waits for them.
 *
 * The commands of one handler run one after another. Those of different handlers start in order, and may run on
 * several cores. Output is always released in the order of the commands.
 */
import type { SystemSpec } from "../../core/spec/system.ts";
import type { Held } from "./disk.ts";
import { executionTimes, nodeCores } from "./node-machines.ts";

export interface Command extends Held {
  /** The position among all commands of the node. */
  readonly index: number;
  /** CPU seconds on a healthy node. */
  readonly seconds: number;
  /** Whether the handler that queued the previous command also queued this one. */
  readonly continues: boolean;
  /** CPU seconds that the handler's earlier commands took. */
  spent: number;
  /** When its execution ended. */
  end: number;
  state: "pending" | "executed" | "released";
  next: Command | null;
}

/** Returns the later of two commands, or null if no output has to wait for either. */
export function laterOf(a: Command | null, b: Command | null): Command | null {
  const later = a === null || (b !== null && b.index > a.index) ? b : a;
  return later?.state === "released" ? null : later;
}

export class CommandQueue {
  /** Number and CPU seconds of the commands that have not been executed. */
  length = 0;
  seconds = 0;
  last: Command | null = null;
  /** By connection: the command that holds its last message. */
  private readonly links = new Map<number, Command>();
  /** The oldest command whose output has not been released. */
  private first: Command | null = null;
  /** The first command of the oldest handler whose commands have not started. */
  private waiting: Command | null = null;
  private running = 0;
  /** Maximum number of commands that run at once. */
  readonly width: number;

  constructor(width: number) {
    this.width = width;
  }

  add(seconds: number, continues: boolean, time: number): Command {
    const command: Command = {
      time,
      bytes: 0,
      actions: [],
      begun: time,
      index: (this.last?.index ?? 0) + 1,
      seconds,
      continues,
      spent: 0,
      end: time,
      state: "pending",
      next: null,
    };
    if (this.last !== null) this.last.next = command;
    this.last = command;
    this.first ??= command;
    if (!continues) this.waiting ??= command;
    this.length++;
    this.seconds += seconds;
    return command;
  }

  /** Returns the command that holds a message, which waits for `awaited` and for its connection's earlier messages. */
  onLink(connection: number, awaited: Command | null): Command | null {
    const command = laterOf(awaited, this.links.get(connection) ?? null);
    if (command !== null) this.links.set(connection, command);
    return command;
  }

  /** Starts the commands of the next handler, if they may run now. Returns the first of them. */
  start(): Command | null {
    const command = this.waiting;
    if (command === null || this.running === this.width) return null;
    this.running++;
    do this.waiting = (this.waiting as Command).next;
    while (this.waiting?.continues === true);
    return command;
  }

  /** Records that a command ran from `begun` to `end`. Returns the command that runs in its place, if any. */
  complete(command: Command, begun: number, end: number): Command | null {
    command.state = "executed";
    command.end = end;
    command.begun = begun - command.spent;
    this.seconds = --this.length === 0 ? 0 : this.seconds - command.seconds;
    const { next } = command;
    if (next?.continues === true) {
      next.spent = end - command.begun;
      return next;
    }
    this.running--;
    return this.start();
  }

  /** Removes and returns the oldest command if it has been executed. */
  takeExecuted(): Command | null {
    const command = this.first;
    if (command?.state !== "executed") return null;
    command.state = "released";
    this.first = command.next;
    command.next = null; // Otherwise, an idle link would keep all later commands in memory.
    return command;
  }
}

/** Whether a system's commands take turns with its messages. */
export const queuesCommands = (system: SystemSpec): boolean =>
  system.cpu.blockingExecution !== true && executionTimes(system) !== null;

/** Returns each node's empty queue, or null if handlers execute their commands themselves. */
export const commandQueues = (system: SystemSpec): CommandQueue[] | null =>
  queuesCommands(system)
    ? nodeCores(system).map((cores) => new CommandQueue(system.cpu.serialExecution ? 1 : cores))
    : null;
