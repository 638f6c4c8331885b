/**
 * Questions to other nodes, asked until they are answered.
 *
 * A question may go to a group of which one member answers, its leader: who is turned away asks whom it is sent to, and who
 * hears nothing asks the next member, ever less often (`patience.ts`).
 */
import type { Context, MessageShape, NodeId } from "../../simulation/protocol.ts";
import { isBusy, isDue } from "../consensus/patience.ts";

/** Looks without an answer before a question is asked again, at the least: so patience lasts for once to twice its time. */
const LEAST = 2;

/**
 * Nodes of which one answers, such as the members of a replicated group.
 * @example new CallGroup([4, 5, 6]).to; // => 4
 */
export class Group {
  readonly members: readonly NodeId[];
  /** Who is asked: the one that answered last, as far as anybody knows. */
  to: NodeId;

  constructor(members: readonly NodeId[]) {
    this.members = members;
    this.to = members[0];
  }

  /** The next member is tried. */
  turn(): void {
    this.to = this.members[(this.members.indexOf(this.to) + 1) % this.members.length];
  }
}

/** One question. */
export interface Call<Message> {
  readonly group: Group;
  readonly message: Message;
  asked: NodeId;
  /** Looks since it was asked first, and times it was sent on since the last repetition. */
  looks: number;
  redirects: number;
  /** Whether it had to be asked again for want of an answer. */
  again: boolean;
}

type Ctx<Message extends MessageShape> = Pick<
  Context<unknown, Message>,
  "send" | "barrier" | "setTimer" | "backlog"
>;

/**
 * A node's open requests to other nodes, by ticket, a number that the asker chooses. `ask` sends one; the protocol calls `answered` when
 * the answer comes, `redirected` when the node that was asked names another one, and `look` when the timer fires.
 *
 * @example new Calls("unanswered", ms(200)).isOverdue(1); // => false
 */
export class Calls<Message extends MessageShape> {
  private readonly open = new Map<number, Call<Message>>();
  private readonly timer: string;
  private readonly patience: number;

  /** @param timer a timer of the protocol's that calls `look` */
  constructor(timer: string, patience: number) {
    this.timer = timer;
    this.patience = patience;
  }

  /** Asks; in place of what was asked with the same ticket. */
  ask(ticket: number, group: Group, message: Message, ctx: Ctx<Message>): void {
    if (this.open.size === 0) ctx.setTimer(this.timer, this.patience, "adaptive");
    const call = { group, message, asked: group.to, looks: 0, redirects: 0, again: false };
    this.open.set(ticket, call);
    ctx.send(group.to, message);
  }

  /** Whether a question is open that had to be asked again. */
  isOverdue(ticket: number): boolean {
    return this.open.get(ticket)?.again === true;
  }

  /** The answer has come: the question, or undefined where it is not open (any more). */
  answered(ticket: number): Call<Message> | undefined {
    const call = this.open.get(ticket);
    this.open.delete(ticket);
    return call;
  }

  /** Whoever was asked does not answer such things; `leader` does, where it is known. */
  redirected(ticket: number, leader: NodeId | null, ctx: Ctx<Message>): void {
    const call = this.open.get(ticket);
    if (call === undefined || leader === null || leader === call.asked) return;
    // Two who take each other for the leader would send it to and fro.
    if (++call.redirects > call.group.members.length) return;
    call.group.to = leader;
    this.send(call, ctx);
  }

  /** To be called by the timer: asks again what has waited for long. */
  look(ctx: Ctx<Message>): void {
    if (this.open.size === 0) return;
    ctx.setTimer(this.timer, this.patience, "adaptive");
    if (isBusy(ctx.backlog(), this.patience)) return;
    for (const call of this.open.values()) {
      if (!isDue(++call.looks, LEAST)) continue;
      if (call.asked === call.group.to) call.group.turn();
      call.redirects = 0;
      call.again = true;
      this.send(call, ctx);
    }
  }

  /** Whoever was asked has come back: everything open is asked again at once. */
  askAgain(ctx: Ctx<Message>): void {
    for (const call of this.open.values()) this.send(call, ctx);
  }

  /** Again: what was held until a record is durable must not leave sooner by being repeated. */
  private send(call: Call<Message>, ctx: Ctx<Message>): void {
    call.asked = call.group.to;
    ctx.barrier();
    ctx.send(call.asked, call.message);
  }
}
