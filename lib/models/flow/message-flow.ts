/**
 * Describes a protocol's steady-state message pattern as data.
 *
 * A flow is the tree of messages, disk writes, and votes that one client request triggers. The analytical
 * model derives the rest from it: each node's CPU, network, and disk load (`flow-load.ts`), queueing delays
 * (`flow-waits.ts`), and the time until the client gets its reply (`flow-path.ts`). To compare another
 * protocol with its simulation, write a flow for it.
 */

import { DomainError, unknownName } from "../../core/errors.ts";

/** The body of a message or disk record: a number of operations, each with its payload, plus extra bytes. */
export interface Carried {
  readonly operations: number;
  readonly bytes?: number;
}

/** A header-only message, such as an acknowledgment. */
export const HEADER: Carried = { operations: 0 };
/** A message that carries one operation and its payload. */
export const OPERATION: Carried = { operations: 1 };

/** One step of a message handler. Steps run in order. */
export type Action =
  /** Sends a message to node `to`, which then runs `does`. */
  | { readonly send: Carried; readonly to: number; readonly does: readonly Action[] }
  /** Writes a record to disk. Later steps wait until it is durable, then queue for the CPU again. */
  | { readonly persist: Carried }
  /** Uses the CPU for this many seconds, such as to sign a message. */
  | { readonly compute: number }
  /** Executes commands for this many seconds. They wait for earlier commands, but take turns with messages. */
  | { readonly execute: number }
  /** Delays the later steps by this many seconds, without using any resource. */
  | { readonly wait: number }
  /** Casts `weight` votes (default 1) in the named quorum. */
  | { readonly vote: string; readonly weight?: number }
  /** Replies to the client. */
  | { readonly answer: true }
  /** Takes one branch, chosen uniformly at random. Every branch must eventually lead to the same votes. */
  | { readonly oneOf: readonly (readonly Action[])[] };

/** A point where the flow waits for votes. The handler that receives the deciding vote runs `does`. */
export interface Quorum {
  readonly name: string;
  /** The node that collects the votes. */
  readonly at: number;
  readonly needed: number;
  /**
   * If set, only this many voters count toward the quorum. The voters whose votes have the earliest mean
   * arrival times are chosen. Ties are broken by node ID, counting up from `at` and wrapping around.
   */
  readonly among?: number;
  /**
   * Fraction of operations that reach this quorum. Defaults to 1. Set it if the quorum is reached from only
   * one branch of a `oneOf`.
   */
  readonly chance?: number;
  /** Whether a vote also acknowledges all earlier operations from the collecting node (a cumulative ack). */
  readonly cumulative?: boolean;
  /** Whether the votes' delays are perfectly correlated, because they derive from the same messages. */
  readonly inStep?: boolean;
  /** Whether an operation must also wait until all earlier operations have reached this quorum. */
  readonly inOrder?: boolean;
  /** Whether the voters execute each command when they vote, before the collecting node does. */
  readonly votersExecute?: boolean;
  /** CPU seconds that `each` of the first `votes` votes takes to verify. Later votes are not verified. */
  readonly verifies?: { readonly votes: number; readonly each: number };
  readonly does: readonly Action[];
}

/** The path of one operation, from the client's request to the reply. */
export interface Flow {
  /** The node that receives the request. */
  readonly at: number;
  /**
   * Fraction of the operations received by node `at` that follow this flow, such as the fraction of reads.
   * Defaults to 1.
   */
  readonly share?: number;
  /** The body of the client's request. Defaults to `OPERATION`. */
  readonly request?: Carried;
  /** The payload of the reply, as a multiple of the mean `replyPayload`. Defaults to 1. */
  readonly replyFactor?: number;
  /** The bytes of `headerBytes` that a reply lacks, such as a signature. Defaults to 0. */
  readonly replySaves?: number;
  /**
   * The number of replies that the client waits for. Defaults to 1. With more, the commit latency ends at the reply of
   * node `at`.
   */
  readonly replies?: number;
  readonly does: readonly Action[];
  /**
   * The flow's quorums, in dependency order. If the actions of quorum A lead to a vote in quorum B, then A
   * must come before B.
   */
  readonly quorums: readonly Quorum[];
}

/**
 * Builds one `send` action per node in `to`, in that order, all with the same message.
 *
 * @example sendAll([1, 2], HEADER, () => []).length; // => 2
 */
export function sendAll<Step extends Action>(
  to: readonly number[],
  carried: Carried,
  does: (node: number) => readonly Step[],
): (
  | Step
  | Extract<Action, { persist: Carried } | { vote: string } | { answer: true }>
  | { readonly send: Carried; readonly to: number; readonly does: readonly Step[] }
)[] {
  return to.map((node) => ({ send: carried, to: node, does: does(node) }));
}

/** Returns actions that run `does` on node `to`. They send a message, unless they start on that node. */
export const forwardTo = (
  at: number,
  to: number,
  carried: Carried,
  does: readonly Action[],
): readonly Action[] => (at === to ? does : [{ send: carried, to, does }]);

/** The actions that reply to the client. */
export const ANSWER: readonly Action[] = [{ answer: true }];

/** Lists `count` consecutive nodes on a ring, starting from `first`. */
export const ringFrom = (first: number, count: number, nodes: number): number[] =>
  Array.from({ length: count }, (_, i) => (first + i) % nodes);

/**
 * Lists every node except `self` in ascending order, which is the order of a broadcast.
 *
 * @example allBut(1, 4); // => [0, 2, 3]
 */
export const allBut = (self: number, nodes: number): number[] =>
  Array.from({ length: nodes }, (_, node) => node).filter((node) => node !== self);

/**
 * Validates a flow: every node must exist, every quorum must be able to collect enough votes, and the client
 * must get exactly one reply, or enough if it waits for several.
 *
 * @param where prefix for error messages, usually the name of the model
 * @returns `flow`, unchanged
 * @throws DomainError if one of these conditions fails
 * @throws UsageError if a vote names an unknown quorum
 */
export function checkFlow(where: string, nodes: number, flow: Flow): Flow {
  const check = new FlowValidator(where, nodes, flow.quorums);
  check.node(flow.at);
  let replies = check.actions(flow.does);
  for (const { name, at, needed, among, does } of flow.quorums) {
    check.node(at);
    const availableVotes = Math.min(among ?? Number.POSITIVE_INFINITY, check.votes.get(name) ?? 0);
    if (needed > availableVotes)
      throw new DomainError(
        `${where}: quorum "${name}" needs ${needed} votes but can receive at most ${availableVotes}`,
      );
    replies += check.actions(does);
  }
  const { replies: awaited = 1 } = flow;
  if (awaited > 1 && replies < awaited)
    throw new DomainError(`${where}: flow must reply to the client ${awaited} times, got ${replies} replies`);
  if (awaited === 1 && replies !== 1)
    throw new DomainError(`${where}: flow must reply to the client exactly once, got ${replies} replies`);
  return flow;
}

class FlowValidator {
  /** Total vote weight so far, by quorum name. */
  readonly votes = new Map<string, number>();
  private readonly where: string;
  private readonly nodes: number;
  private readonly quorumNames: readonly string[];

  constructor(where: string, nodes: number, quorums: readonly Quorum[]) {
    this.where = where;
    this.nodes = nodes;
    this.quorumNames = quorums.map(({ name }) => name);
  }

  node(node: number): void {
    if (!Number.isInteger(node) || node < 0 || node >= this.nodes)
      throw new DomainError(`${this.where}: node must be 0 to ${this.nodes - 1}, got ${node}`);
  }

  /** Validates `actions` recursively, tallies their votes, and returns the number of client replies. */
  actions(actions: readonly Action[]): number {
    let replies = 0;
    for (const action of actions) {
      if ("send" in action) {
        this.node(action.to);
        replies += this.actions(action.does);
      } else if ("oneOf" in action) {
        // Only one branch runs, so start each branch from the same vote counts and keep each quorum's maximum
        // count. Replies are counted on the first branch only, and the other branches are assumed to send as
        // many.
        const votesBefore = new Map(this.votes);
        const branchResults = action.oneOf.map((branch) => {
          for (const name of this.quorumNames) this.votes.set(name, votesBefore.get(name) ?? 0);
          return { answers: this.actions(branch), votes: new Map(this.votes) };
        });
        for (const name of this.quorumNames)
          this.votes.set(name, Math.max(...branchResults.map(({ votes }) => votes.get(name) ?? 0)));
        replies += branchResults[0]?.answers ?? 0;
      } else if ("answer" in action) replies++;
      else if ("vote" in action) {
        if (!this.quorumNames.includes(action.vote))
          throw unknownName(this.where, "quorum", action.vote, this.quorumNames);
        this.votes.set(action.vote, (this.votes.get(action.vote) ?? 0) + (action.weight ?? 1));
      }
    }
    return replies;
  }
}

const messagesIn = (actions: readonly Action[]): number =>
  actions.reduce((sum, action) => {
    if ("send" in action) return sum + 1 + messagesIn(action.does);
    return "oneOf" in action ? sum + messagesIn(action.oneOf.flat()) : sum;
  }, 0);

/** Counts the messages that the solver traces for a flow. Every branch of a `oneOf` counts in full. */
export const tracedMessages = ({ does, quorums }: Flow): number =>
  quorums.reduce((sum, quorum) => sum + messagesIn(quorum.does), messagesIn(does));
