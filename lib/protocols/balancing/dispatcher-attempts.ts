/** A dispatcher's bookkeeping for requests, their fan-out parts, and the attempts at each part. */
import type { NodeId, Operation } from "../../simulation/protocol.ts";
import type { Job } from "./balancer-messages.ts";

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
  /** Number of failed connections, and the server to reconnect to. */
  refusals: number;
  again: number | null;
  /** Number of attempts in flight, plus those that wait for a backoff or a free server. */
  open: number;
  /** The IDs of all attempts, or null if the `cancel` setting is off. */
  readonly tickets: number[] | null;
}

export interface Attempt {
  readonly part: Part;
  readonly server: number;
  readonly at: number;
  /** Whether the server is known to have accepted the connection. Always true without a connect timeout. */
  isConnected: boolean;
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

export const newPart = (request: Request, mayCancel: boolean): Part => ({
  request,
  answered: false,
  attempts: 0,
  retries: 0,
  refusals: 0,
  again: null,
  open: 0,
  tickets: mayCancel ? [] : null,
});

/** Builds the message for one attempt. `twin` and `twinTicket` identify the other copy of a tied request. */
export function jobOf(
  part: Part,
  asker: NodeId,
  ticket: number,
  work: number,
  twin = -1,
  twinTicket = -1,
): Job {
  const { operation } = part.request;
  // A write sends its value, and a read receives one.
  const bytes = operation.kind === "write" ? operation.bytes : 0;
  const answerBytes = operation.kind === "write" ? 0 : operation.bytes;
  return { kind: "job", asker, ticket, work, bytes, answerBytes, twin, twinTicket };
}

/** Whether a part still needs a reply. */
export const isOpen = ({ answered, request }: Part): boolean => !answered && !request.over;
