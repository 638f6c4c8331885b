/**
 * Identifies the target of an action by its cause, such as "the message that step 12 sent."
 *
 * Actions normally name a message by position, such as the third on its link. When shrinking removes an
 * earlier action, positions shift, and the name refers to another message or to none. A cause is stable.
 * Removing a step also removes the steps that depend on it.
 */
import { flightOf, messageAction, type WalkAction } from "./walk-action.ts";
import type { WalkWorld } from "./walk-world.ts";

/** The cause of anything that nodes created while booting. */
const BOOT = -1;
/** A cause that has not been determined yet. */
export const UNSEEN = -2;

/** An action in a walk that is being shrunk. */
export interface Step {
  readonly action: WalkAction;
  /** The action's index in the original walk. */
  readonly id: number;
  /**
   * ID of the step that sent the message, started the write, or issued the operation that this action
   * targets.
   */
  readonly cause: number;
}

/**
 * How a replayed action finds its target, such as the message to deliver. "name" matches the position that
 * the action names. "cause" matches the step that created the target.
 */
export type MatchBy = "name" | "cause";

/** Tracks which step created each message, write, and operation during a replay. */
export class Causes {
  private readonly world: WalkWorld;
  /** ID of the step that sent each message, by the message's serial number. */
  private readonly senders: number[] = [];
  /** ID of the step that created each write and operation. */
  private readonly makers = new Map<object, number>();

  constructor(world: WalkWorld) {
    this.world = world;
  }

  /** Starts tracking. Call it after resetting the world. */
  begin(): void {
    this.senders.length = 0;
    this.makers.clear();
    this.note(BOOT);
  }

  /** Attributes all new messages, writes, and operations to the step that just ran. */
  note(id: number): void {
    const { flights, writes, operations } = this.world;
    const before = this.senders.length;
    for (let i = 0; i < flights.count; i++)
      if (flights.serial[i] >= before) this.senders[flights.serial[i]] = id;
    for (const queue of writes) this.noteNewest(queue, id);
    this.noteNewest(operations, id);
  }

  private noteNewest(made: readonly object[], id: number): void {
    for (let i = made.length - 1; i >= 0 && !this.makers.has(made[i]); i--) this.makers.set(made[i], id);
  }

  /** Rewrites a step to name its target in the current world. Returns null if the target does not exist. */
  find(step: Step, by: MatchBy): Step | null {
    const { action, id, cause } = step;
    const { flights, writes, operations } = this.world;
    switch (action.verb) {
      case "deliver":
      case "repeat":
      case "lose": {
        const flight = by === "name" ? flightOf(this.world, action) : this.flightFrom(action, cause);
        if (flight < 0) return null;
        const named = messageAction(this.world, action.verb, flight);
        return { action: named, id, cause: this.senders[flights.serial[flight]] };
      }
      case "store": {
        const queue = writes[action.node];
        const there = by === "name" || queue.some((write) => this.makers.get(write) === cause);
        return there && queue.length > 0 ? { action, id, cause: this.makerOf(queue[0]) } : null;
      }
      case "ask": {
        const asked =
          by === "name" ? action.id : operations.findIndex((one) => this.makers.get(one) === cause);
        if (operations[asked] === undefined) return null;
        return { action: { ...action, id: asked }, id, cause: this.makerOf(operations[asked]) };
      }
      default:
        return step;
    }
  }

  private makerOf(made: object): number {
    return this.makers.get(made) ?? UNSEEN;
  }

  /** Returns the oldest in-flight message with this link and kind that step `cause` sent, or -1. */
  private flightFrom(name: { from: number; to: number; kind: string }, cause: number): number {
    const { flights } = this.world;
    let oldest = -1;
    for (let i = 0; i < flights.count; i++) {
      if (this.senders[flights.serial[i]] !== cause || flights.to[i] !== name.to) continue;
      if (flights.from[i] !== name.from || flights.message[i].kind !== name.kind) continue;
      if (oldest < 0 || flights.serial[i] < flights.serial[oldest]) oldest = i;
    }
    return oldest;
  }
}
