/**
 * What every member of a Byzantine group keeps, whatever its protocol: transactions that wait for a block, and the state that blocks make.
 *
 * A member answers the clients that asked it, once it has executed what they asked. Clients of real systems compare the answers of
 * f + 1 members; here no member answers before it has executed, so the first answer is the right one.
 */
import type { NumberParameter } from "../../core/parameters.ts";
import { StateMachine } from "../../semantics/state-machine.ts";
import type { Context, MessageShape, Operation } from "../../simulation/protocol.ts";

/** f of n = 3f + 1 nodes may lie. */
export const faultsBorne = (nodes: number): number => Math.floor((nodes - 1) / 3);

/** Votes that decide: any two such sets share a node that does not lie. */
export const byzantineQuorum = (nodes: number): number => nodes - faultsBorne(nodes);

/** Bytes of a signature or a digest with what it is about. */
export const SIGNED = 100;
export const DIGEST = 32;

/** Returns the bytes of transactions in a message that carries them whole. */
export const sizeOf = (operations: readonly Operation[]): number =>
  operations.reduce((sum, { bytes }) => sum + DIGEST + bytes, 0);

const DALEK =
  "ed25519-dalek 0.7, README: 15.6 us to sign and 46.0 us to verify on an Intel i9-7900X at 3.3 GHz";

/** What signatures cost. */
export const signatureSettings = {
  signTime: {
    dimension: "time",
    min: 0,
    default: 15.6e-6,
    meaning: "processor time to sign a message",
    source: DALEK,
  },
  verifyTime: {
    dimension: "time",
    min: 0,
    default: 46e-6,
    meaning: "processor time to check a signature; a certificate has one of each voter",
    source: DALEK,
  },
} as const satisfies Readonly<Record<string, NumberParameter>>;

/** What the protocols of this room have in common. */
export const amongLiars = {
  defaults: { nodes: 4 },
  entry: "any",
  liars: faultsBorne,
  walkLength: 500,
  readsPayload: true,
  calls: true,
  ready: () => true,
} as const;

type Signing = Context<{ readonly signTime: number; readonly verifyTime: number }, MessageShape>;

/** Spends the time of so many signatures, made and checked. */
export const sign = (context: Signing, made: number, checked = 0): void =>
  context.compute?.(made * context.settings.signTime + checked * context.settings.verifyTime);

type Replies = Pick<Context<never, MessageShape>, "reply">;

export class Ledger {
  machine = new StateMachine();
  /** Known, and not executed yet: by id, the oldest first. */
  readonly waiting = new Map<number, Operation>();
  /** What this node's own clients wait for. */
  private readonly asked = new Map<number, Operation>();

  /** A client asks this node. False where it has been executed: then it is answered, unless that is too long ago to know. */
  ask(operation: Operation, context: Replies): boolean {
    const { applied } = this.machine;
    if (applied.has(operation.id)) this.machine.answer(operation, context);
    if (applied.mayHave(operation.id)) return false;
    this.asked.set(operation.id, operation);
    this.waiting.set(operation.id, operation);
    return true;
  }

  /** Another node has passed it on; false where it is known already. */
  hear(operation: Operation): boolean {
    if (this.has(operation)) return false;
    this.waiting.set(operation.id, operation);
    return true;
  }

  /** Whether it is known here, executed or not. */
  has({ id }: Operation): boolean {
    return this.waiting.has(id) || this.machine.applied.mayHave(id);
  }

  /**
   * Returns the transactions that this node must fetch. A timeout message only names transactions by their digests, because
   * most receivers have them already.
   */
  missing(named: readonly Operation[]): readonly Operation[] {
    return named.filter((operation) => !this.has(operation));
  }

  /** What this node's clients asked and still wait for. */
  get own(): readonly Operation[] {
    return [...this.asked.values()];
  }

  /** The oldest that wait, up to so many, without those of `underWay`. */
  next(most: number, underWay: ReadonlySet<number>): readonly Operation[] {
    const next: Operation[] = [];
    for (const operation of this.waiting.values()) {
      if (next.length >= most) break;
      if (!underWay.has(operation.id)) next.push(operation);
    }
    return next;
  }

  /** Executes what a block holds, and answers this node's clients. */
  execute(operations: readonly Operation[], context: Replies): void {
    for (const operation of operations) {
      execute(this.machine, operation);
      this.waiting.delete(operation.id);
      this.answer(operation.id, context);
    }
  }

  /** Takes over the state of another node, which is ahead. */
  adopt(machine: StateMachine, context: Replies): void {
    this.machine = machine.copy();
    for (const id of this.waiting.keys())
      if (machine.applied.mayHave(id)) {
        this.waiting.delete(id);
        this.answer(id, context);
      }
  }

  private answer(id: number, context: Replies): void {
    const asked = this.asked.get(id);
    if (asked === undefined) return;
    this.asked.delete(id);
    this.machine.answer(asked, context);
  }
}

/** Applies an operation once. Reads are remembered too, so that they are not ordered again. */
export function execute(machine: StateMachine, operation: Operation): void {
  if (operation.kind === "write") machine.writeOnce(operation);
  else machine.applied.addNew(operation.id);
}
