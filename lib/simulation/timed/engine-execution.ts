/**
 * Optional top layer of the timed engine, in which commands take turns with messages.
 *
 * `execute` queues commands, and the handler continues at once. Each command is a job of its own, which joins the
 * back of the CPU queue when the previous command ends. Handlers thus see the same states as if execution were
 * instant, and only their output is delayed:
 *
 * - Messages, disk writes, and ends of time measurements wait for the commands that their handler has queued. A
 *   message that a node sends to itself continues the handler.
 * - Later messages on the same connection, and later disk writes, stay behind them.
 * - If the protocol declares `sentAfterExecution`, only those messages wait, and nothing stays behind them.
 * - A reply waits for all commands queued so far, because an earlier handler may have queued its command. That is
 *   impossible in the request's own handler, where a reply waits like a message.
 */
import type { Plain } from "../../semantics/semantics.ts";
import type { MessageShape, NodeId, Operation } from "../protocol.ts";
import { type Command, type CommandQueue, laterOf } from "./command-queue.ts";
import type { Disk, Held, HeldAction, Holder } from "./disk.ts";
import type { TimedEngine } from "./engine.ts";
import { EXECUTE, REQUEST, REQUEST_PASSED } from "./event-slots.ts";
import { connectionKey } from "./network/lanes.ts";

type Engine = typeof TimedEngine;
type JobTimes = [arrived: number, passed: number, begun: number];

/** Adds the CPU jobs that execute commands. A job without a command only releases output. */
const withJobs = (Base: Engine): Engine =>
  class extends Base {
    protected override readonly fastReceive = false;
    protected override readonly fastRequest = false;
    /** The command that takes over the current core. */
    private successor: Command | null = null;

    protected override finish(node: NodeId): void {
      super.finish(node);
      const command = this.commands?.[node]?.start() ?? null;
      if (command !== null) this.submitCommand(node, command);
    }

    private submitCommand(node: NodeId, command: Command | null): void {
      this.queue.push(this.clock, this.slots.take(EXECUTE, node, node, command, 0, this.clock));
    }

    protected override receiveCost(slot: number): number {
      if (this.slots.type(slot) !== EXECUTE) return super.receiveCost(slot);
      return (this.slots.body[slot] as Command | null)?.seconds ?? 0;
    }

    protected override runJob(slot: number, type: number, node: NodeId, ...times: JobTimes): void {
      if (type === EXECUTE) this.runCommand(slot, node, times[2]);
      else super.runJob(slot, type, node, ...times);
    }

    private runCommand(slot: number, node: NodeId, begun: number): void {
      const command = this.slots.body[slot] as Command | null;
      this.slots.body[slot] = null;
      this.slots.release(slot);
      this.self = node;
      const queue = this.commands?.[node] as CommandQueue;
      if (command !== null) {
        this.executors?.[node].acquire(begun);
        this.executors?.[node].release(this.clock);
        const next = queue.complete(command, begun, this.clock);
        // A serial state machine keeps its core, because the other cores can handle messages and output.
        if (queue.width < this.coresPerNode[node]) this.successor = next;
        else if (next !== null) this.submitCommand(node, next);
      }
      if (this.successor !== null) this.submitCommand(node, null);
      else
        for (let done = queue.takeExecuted(); done !== null; done = queue.takeExecuted())
          this.release([done], done.end, "cpu");
    }

    protected override leaveCore(node: NodeId): void {
      if (this.successor === null) super.leaveCore(node);
      else {
        const slot = this.slots.take(EXECUTE, node, node, this.successor, 0, 0);
        this.successor = null;
        this.cores?.note(slot, EXECUTE, this.now, this.now);
        this.startJob(slot, node);
      }
    }
  };

/** Queues commands, and tracks the one for which the current handler's output waits. */
const withCommands = (Base: Engine): Engine =>
  class extends Base {
    /** Whether the current handler has queued a command. */
    private hasQueued = false;

    override execute(commands: number): void {
      const time = this.executionTimes?.[this.self];
      for (let i = 0; time !== undefined && i < commands; i++) {
        const queue = this.commands?.[this.self] as CommandQueue;
        this.awaited = queue.add(time.sample(this.cpu), this.hasQueued, this.clock);
        this.hasQueued = true;
      }
    }

    protected override finish(node: NodeId): void {
      super.finish(node);
      this.hasQueued = false;
      this.awaited = null;
    }

    override ended(name: string, id: number): void {
      if (this.awaited === null) super.ended(name, id);
      else this.callAfter(this.awaited, () => super.ended(name, id));
    }

    protected override submitRecord(disk: Disk, bytes: number): Held {
      if (this.awaited === null || this.protocol.sentAfterExecution) return super.submitRecord(disk, bytes);
      const record = disk.write(Number.POSITIVE_INFINITY, bytes);
      this.callAfter(this.awaited, () => {
        record.time = this.clock;
        this.startWrite(this.self, disk, this.clock);
      });
      return record;
    }

    private callAfter({ actions }: Command, body: () => void): void {
      actions.push({ what: "call", to: -1, value: 0, body, trace: -1, issuedAt: this.clock });
    }

    protected override perform(action: HeldAction): void {
      const { awaited, localCount } = this;
      this.awaited = laterOf(null, (action.after ?? null) as Command | null);
      if (action.what === "call") (action.body as () => void)();
      else super.perform(action);
      // Messages to the node itself are handled next, and continue the handler that sent them.
      this.awaited = this.localCount > localCount ? laterOf(awaited, this.awaited) : awaited;
    }
  };

/** Holds messages and replies until their commands have been executed. */
const withHeldOutput = (Base: Engine): Engine =>
  class extends Base {
    protected override readonly fastSend = false;
    /** The request that the current handler has received. */
    private received: object | null = null;
    /** The resource whose held output is being released. */
    private releasing: Holder | null = null;

    protected override runJob(slot: number, type: number, node: NodeId, ...times: JobTimes): void {
      if (type === REQUEST || type === REQUEST_PASSED) this.received = this.slots.body[slot];
      super.runJob(slot, type, node, ...times);
    }

    protected override finish(node: NodeId): void {
      super.finish(node);
      this.received = null;
    }

    /** Runs `output` so that it waits for `command`, and for the disk if the handler has written to it. */
    private after(command: Command | null, output: () => void): void {
      const { holding } = this;
      this.holding ??= command;
      output();
      this.holding = holding;
      if (holding !== null) (holding.actions.at(-1) as HeldAction).after = command;
    }

    override send(to: NodeId, message: MessageShape): void {
      this.after(this.awaitedByMessage(to, message), () => super.send(to, message));
    }

    private awaitedByMessage(to: NodeId, message: MessageShape): Command | null {
      const { awaited, holding, protocol } = this;
      if (to === this.self) return holding === null ? null : awaited;
      if (protocol.sentAfterExecution)
        return protocol.sentAfterExecution.includes(message.kind) ? awaited : null;
      if (holding !== null || this.releasing === "cpu") return awaited;
      return this.commands?.[this.self]?.onLink(connectionKey(to, this.laneOf(message)), awaited) ?? null;
    }

    private awaitedByReply(operation: Operation): Command | null {
      const isKnown = this.releasing !== null || operation === this.received;
      return laterOf(this.awaited, isKnown ? null : (this.commands?.[this.self]?.last ?? null));
    }

    override holdsReply(operation: Operation): boolean {
      return super.holdsReply(operation) || this.awaitedByReply(operation) !== null;
    }

    override reply(operation: Operation, given: number, seen?: number, answer?: Plain): void {
      this.after(this.awaitedByReply(operation), () => super.reply(operation, given, seen, answer));
    }

    override refuse(operation: Operation, leader: NodeId | null): void {
      this.after(this.awaited, () => super.refuse(operation, leader));
    }

    protected override release(groups: readonly Held[], ready: number, holder: Holder): void {
      this.releasing = holder;
      super.release(groups, ready, holder);
      this.releasing = null;
    }
  };

const extended = new Map<unknown, Engine>();

/** Adds this layer to an engine class. */
export function withCommandQueues<Class>(Base: Class): Class {
  if (!extended.has(Base)) extended.set(Base, withHeldOutput(withCommands(withJobs(Base as Engine))));
  return extended.get(Base) as Class;
}
