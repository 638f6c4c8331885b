/**
 * Requests to other nodes, with retries and leader discovery.
 *
 * A request goes to a group in which one member, the leader, replies. The caller follows redirects. After a
 * timeout, the caller tries the next member, with exponential backoff (see `consensus/retransmission.ts`).
 */
import type { Context, MessageShape, NodeId } from "../../simulation/protocol.ts";
import { isBusy, isDue } from "../consensus/retransmission.ts";

/**
 * Number of ticks of the retry timer before a request is first retried. The timer is periodic, so the retry
 * comes one to two timer periods after the request.
 */
const TICKS_BEFORE_RETRY = 2;

/**
 * A set of nodes of which one handles requests, such as the members of a replica group.
 *
 * @example new CallGroup([4, 5, 6]).to; // => 4
 */
export class Group {
  readonly members: readonly NodeId[];
  /** The member to send to next, which is the best guess at the leader. */
  to: NodeId;

  constructor(members: readonly NodeId[]) {
    this.members = members;
    this.to = members[0];
  }

  /** Switches to the next member, in round-robin order. */
  turn(): void {
    this.to = this.members[(this.members.indexOf(this.to) + 1) % this.members.length];
  }
}

/** An outstanding request. */
export interface Call<Message> {
  readonly group: Group;
  readonly message: Message;
  /** The member that the request was last sent to. */
  asked: NodeId;
  /** Number of timer ticks since the request was first sent. */
  looks: number;
  /** Number of redirects since the last retry. */
  redirects: number;
  /** Whether the request has been retried after a timeout. */
  again: boolean;
}

type Ctx<Message extends MessageShape> = Pick<
  Context<unknown, Message>,
  "send" | "barrier" | "setTimer" | "backlog"
>;

/**
 * Tracks a node's outstanding requests and retries them until they get a reply. Each request is identified by
 * a ticket, which is a number that the caller chooses.
 *
 * Send a request with `ask`. Then call `answered` when the reply arrives, `redirected` when the receiver
 * names another node, and `look` when the timer fires.
 *
 * @example new Calls("unanswered", ms(200)).isOverdue(1); // => false
 */
export class Calls<Message extends MessageShape> {
  private readonly open = new Map<number, Call<Message>>();
  private readonly timer: string;
  private readonly rpcTimeout: number;

  /**
   * @param timer the name of a protocol timer whose handler calls `look`
   * @param rpcTimeout the timer's period, in seconds
   */
  constructor(timer: string, rpcTimeout: number) {
    this.timer = timer;
    this.rpcTimeout = rpcTimeout;
  }

  /**
   * Sends a request. `ticket` is the caller's ID for the request. Any outstanding request with the same ID is
   * replaced.
   */
  ask(ticket: number, group: Group, message: Message, ctx: Ctx<Message>): void {
    if (this.open.size === 0) ctx.setTimer(this.timer, this.rpcTimeout, "adaptive");
    const call = { group, message, asked: group.to, looks: 0, redirects: 0, again: false };
    this.open.set(ticket, call);
    ctx.send(group.to, message);
  }

  /** Returns whether a request is still outstanding and has timed out at least once. */
  isOverdue(ticket: number): boolean {
    return this.open.get(ticket)?.again === true;
  }

  /**
   * Marks the request with ID `ticket` as complete and returns the request. Returns undefined if no
   * outstanding request has that ID.
   */
  answered(ticket: number): Call<Message> | undefined {
    const call = this.open.get(ticket);
    this.open.delete(ticket);
    return call;
  }

  /**
   * Resends a request to `leader` after a redirect. If `leader` is null, the request waits for its next
   * retry.
   */
  redirected(ticket: number, leader: NodeId | null, ctx: Ctx<Message>): void {
    const call = this.open.get(ticket);
    if (call === undefined || leader === null || leader === call.asked) return;
    // Stop following redirects if nodes point to each other as the leader.
    if (++call.redirects > call.group.members.length) return;
    call.group.to = leader;
    this.send(call, ctx);
  }

  /** Retries the requests that have timed out. Call this from the timer's handler. */
  look(ctx: Ctx<Message>): void {
    if (this.open.size === 0) return;
    ctx.setTimer(this.timer, this.rpcTimeout, "adaptive");
    if (isBusy(ctx.backlog(), this.rpcTimeout)) return;
    for (const call of this.open.values()) {
      if (!isDue(++call.looks, TICKS_BEFORE_RETRY)) continue;
      if (call.asked === call.group.to) call.group.turn();
      call.redirects = 0;
      call.again = true;
      this.send(call, ctx);
    }
  }

  /** Resends all outstanding requests immediately, for example after their receiver has restarted. */
  askAgain(ctx: Ctx<Message>): void {
    for (const call of this.open.values()) this.send(call, ctx);
  }

  /** Resends a request after any pending disk writes, so that a retry cannot overtake a `persist`. */
  private send(call: Call<Message>, ctx: Ctx<Message>): void {
    call.asked = call.group.to;
    ctx.barrier();
    ctx.send(call.asked, call.message);
  }
}
