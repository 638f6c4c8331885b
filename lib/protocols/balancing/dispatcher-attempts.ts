/** A dispatcher's bookkeeping for requests, their fan-out parts, and the attempts at each part. */
import type { Operation } from "../../simulation/protocol.ts";

/** A client request in flight. With fan-out, the request has several parts, and each part needs a reply. */
export interface Request {
  readonly operation: Operation;
  /** Number of parts still waiting for a reply. */
  left: number;
  over: boolean;
  /** The servers tried so far, or null if the settings never send a request to a second server. */
  readonly triedServers: number[] | null;
}

export interface Part {
  readonly request: Request;
  answered: boolean;
  attempts: number;
  retries: number;
  /** Number of refused connections, and the server to reconnect to. */
  refusals: number;
  again: number | null;
  /** Number of attempts in flight, plus retries that are waiting out a backoff. */
  open: number;
  /** The IDs of all attempts, or null if the `cancel` setting is off. */
  readonly tickets: number[] | null;
}

export interface Attempt {
  readonly part: Part;
  readonly server: number;
  readonly at: number;
}

/** A dispatcher's counters, at their initial values. */
export const COUNTS = {
  requests: 0,
  answered: 0,
  refused: 0,
  failed: 0,
  attempts: 0,
  retries: 0,
  withoutBudget: 0,
  hedges: 0,
  gaveUp: 0,
  rejected: 0,
  calledOff: 0,
  late: 0,
  ejected: 0,
};

/** Returns the request and response payload sizes. A write sends its value, and a read receives one. */
export function sizesOf({ kind, bytes }: Operation): {
  readonly bytes: number;
  readonly answerBytes: number;
} {
  return kind === "write" ? { bytes, answerBytes: 0 } : { bytes: 0, answerBytes: bytes };
}
