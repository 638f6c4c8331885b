/**
 * Leadership of a Spanner group. A replica takes over by committing a `reign` entry to the group's log, and
 * steps down when the log rejects one of its entries.
 *
 * A leader change loses all locks except those of prepared transactions, which are in the log (Corbett et
 * al., OSDI 2012, §4.2.1).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { LockTable } from "../lock-table.ts";
import { armTimeoutCheck } from "../stores.ts";
import { type Command, type Entry, type GroupState, groupLog } from "./log.ts";
import type { Ctx, LeaderRequest, LeaderState, MessageOf, ReceivedRequest, SpannerNode } from "./state.ts";
import { timeAt } from "./state.ts";

/** A leader's callbacks for handling a request, recovering after a takeover, and applying a log entry. */
export interface LeaderCallbacks {
  take(node: SpannerNode, tenure: LeaderState, asked: ReceivedRequest, ctx: Ctx): void;
  recover(node: SpannerNode, tenure: LeaderState, ctx: Ctx): void;
  /**
   * Called once a log entry is committed. Returns false if the entry had no effect, in which case the leader
   * steps down.
   */
  logged(node: SpannerNode, tenure: LeaderState, command: Command, ctx: Ctx): boolean;
}

export interface Leadership {
  question(node: SpannerNode, m: LeaderRequest, from: NodeId, ctx: Ctx): void;
  replied(node: SpannerNode, m: MessageOf<"replied">, from: NodeId, ctx: Ctx): void;
  rejected(node: SpannerNode, m: MessageOf<"rejected">, from: NodeId, ctx: Ctx): void;
}

/** Returns the next ID for a log operation. IDs are unique across the group's replicas. */
function nextId(tenure: LeaderState): number {
  const { nodes, self } = tenure.part;
  tenure.last = (Math.floor(tenure.last / nodes) + 1) * nodes + self;
  return tenure.last;
}

function submitToLog(
  node: SpannerNode,
  tenure: LeaderState,
  id: number,
  entry: Entry | null,
  bytes: number,
  ctx: Ctx,
): void {
  if (tenure.unanswered++ === 0) tenure.moved = ctx.localTime();
  armTimeoutCheck(node, ctx);
  const call = entry === null ? groupLog.call("state") : groupLog.call("enter", entry);
  const kind = entry === null ? "read" : "write";
  tenure.part.request({ id, kind, key: 0, bytes, client: 0, handle: -1, call }, ctx);
}

/** Appends an entry to the group's log, which also extends the lease. `logged` is called once it commits. */
export function appendEntry(
  node: SpannerNode,
  tenure: LeaderState,
  command: Command,
  ctx: Ctx,
  bytes = 0,
): void {
  const id = nextId(tenure);
  const latest = timeAt(node, ctx)?.latest ?? Number.NEGATIVE_INFINITY;
  const until = Math.max(latest + ctx.settings.leaderLease, tenure.floor);
  const entry: Entry = { command, id, token: tenure.token, until, finished: tenure.finished };
  tenure.finished = [];
  submitToLog(node, tenure, id, entry, bytes, ctx);
}

const isLeading = ({ part }: LeaderState): boolean => part.protocol.leads?.(part.state) ?? false;

/**
 * Discards all leader state when leadership is lost or uncertain. Waiting clients retry, and the next leader
 * recovers from the log.
 */
export function stepDown(node: SpannerNode, tenure: LeaderState): void {
  tenure.phase = "idle";
  // Cancel pending calls. The next leader resolves the prepared transactions.
  for (const { call } of tenure.txns.values()) node.calls.answered(call);
  tenure.txns.clear();
  tenure.locks = new LockTable();
  for (const map of [tenure.unacknowledged, tenure.waiting, tenure.reads]) map.clear();
  Object.assign(tenure, { finished: [], inCommitWait: [], unanswered: 0, isRenewing: false });
}

/**
 * Starts taking over as leader by reading the group's log. If this replica does not lead the log, the read is
 * rejected, and the rejection names the current leader.
 */
function startTakeover(node: SpannerNode, tenure: LeaderState, ctx: Ctx): void {
  tenure.phase = "reading";
  submitToLog(node, tenure, nextId(tenure), null, 0, ctx);
}

export function createLeadership(duties: LeaderCallbacks): Leadership {
  const handleLogState = (node: SpannerNode, tenure: LeaderState, state: GroupState, ctx: Ctx): void => {
    tenure.state = state;
    tenure.last = Math.max(tenure.last, state.last);
    if (tenure.phase !== "reading") return;
    tenure.phase = "beginning";
    appendEntry(node, tenure, { what: "reign" }, ctx);
  };

  const becomeLeader = (node: SpannerNode, tenure: LeaderState, state: GroupState, ctx: Ctx): void => {
    Object.assign(tenure, { phase: "reigning", token: state.token, state, floor: state.floor });
    node.reigns++;
    duties.recover(node, tenure, ctx);
    const waiting = [...tenure.waiting.values()];
    tenure.waiting.clear();
    for (const asked of waiting) duties.take(node, tenure, asked, ctx);
  };

  return {
    question(node, m, from, ctx) {
      const tenure = node.leaderStates.get(m.group);
      if (tenure === undefined) return;
      if (tenure.phase === "reigning" && !isLeading(tenure)) stepDown(node, tenure);
      if (tenure.phase === "reigning") duties.take(node, tenure, { m, from }, ctx);
      else {
        tenure.waiting.set(m.call, { m, from });
        if (tenure.phase === "idle") startTakeover(node, tenure, ctx);
      }
    },
    replied(node, { group, operation, answer }, _from, ctx) {
      const tenure = node.leaderStates.get(group);
      if (tenure === undefined || tenure.phase === "idle") return;
      const state = answer as unknown as GroupState;
      const entry = operation.call?.given[0] as Entry | undefined;
      if (entry === undefined) {
        if (tenure.phase === "reading") tenure.unanswered = 0;
        handleLogState(node, tenure, state, ctx);
        return;
      }
      const begins = entry.command.what === "reign";
      if (begins ? tenure.phase !== "beginning" : entry.token !== tenure.token) return;
      tenure.unanswered--;
      tenure.moved = ctx.localTime();
      if (begins && state.token === entry.id) becomeLeader(node, tenure, state, ctx);
      else if (state.token !== tenure.token || begins) stepDown(node, tenure);
      else {
        tenure.state = state;
        if (!duties.logged(node, tenure, entry.command, ctx)) stepDown(node, tenure);
      }
    },
    rejected(node, { group, leader }, _from, ctx) {
      const tenure = node.leaderStates.get(group);
      if (tenure === undefined) return;
      for (const { m, from } of tenure.waiting.values())
        ctx.send(from, { kind: "elsewhere", call: m.call, leader });
      stepDown(node, tenure);
    },
  };
}
