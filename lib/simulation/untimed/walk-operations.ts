/** Tracks the client operations of a walk. Times are action counts. */
import type { Call, Plain } from "../../semantics/semantics.ts";
import type { Operation } from "../protocol.ts";
import { CallReplies } from "../timed/clients/call-replies.ts";
import { SessionVersions } from "../timed/clients/session-versions.ts";

/** A client operation in an untimed walk, with its outcome. Times are action counts. */
export interface WalkOperation {
  readonly operation: Operation;
  readonly invoked: number;
  completed: number;
  value: number;
  /** The result of a call, once it has received a reply. */
  answer?: Plain;
  outcome: "ok" | "failed" | "unknown";
  /** Number of times that the operation has been sent. */
  asked: number;
}

export class WalkOperations {
  /** All operations, indexed by ID. */
  readonly all: WalkOperation[] = [];
  private readonly marks = new SessionVersions();
  private readonly answers = new CallReplies();

  clear(): void {
    this.all.length = 0;
    this.marks.clear();
    this.answers.clear();
  }

  /** Creates an operation and returns its ID. */
  issue(kind: Operation["kind"], key: number, client: number, call: Call | undefined, step: number): number {
    const id = this.all.length;
    const seen = this.marks.issue(id, client);
    const single: Operation = { id, kind, key, bytes: 1, client, handle: id };
    const marked = seen < 0 ? single : { seen, ...single };
    const operation = call === undefined ? marked : { call, ...marked };
    const completed = Number.POSITIVE_INFINITY;
    this.all.push({ operation, invoked: step, completed, value: -1, outcome: "unknown", asked: 0 });
    return id;
  }

  /**
   * Records a node's reply, which may still be waiting for a disk write. Returns the numeric value to send in
   * the reply.
   */
  recordReply(operation: Operation, value: number, seen: number, answer: Plain | undefined): number {
    if (seen > 0) this.marks.answer(operation, seen);
    return answer === undefined ? value : this.answers.keep(operation, answer);
  }

  /** Delivers a reply to its client. */
  take(operation: Operation, value: number, step: number): void {
    const record = this.all[operation.id];
    if (record.outcome !== "unknown") return; // The operation has already ended.
    record.completed = step;
    record.value = value;
    record.outcome = "ok";
    if (operation.call !== undefined) {
      const answer = this.answers.take(operation, value);
      if (answer !== undefined) record.answer = answer;
    }
    this.marks.take(operation);
  }

  /**
   * Handles the rejection of an operation. The operation has definitely failed only if this was its first
   * attempt. Otherwise, an earlier attempt may have been applied.
   */
  refuse(operation: Operation, step: number): void {
    const record = this.all[operation.id];
    if (record.outcome !== "unknown" || record.asked > 1) return;
    record.completed = step;
    record.outcome = "failed";
  }
}
