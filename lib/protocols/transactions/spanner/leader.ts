/**
 * Who leads a group: it begins to reign by an entry of its log, and is over when an entry of its own does not count any more.
 *
 * What it had locked for others is then lost, but for what the log says was promised (Corbett et al., OSDI 2012, §4.2.1).
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { LockTable } from "../lock-table.ts";
import { type Deed, type Entry, type GroupState, groupLog } from "./log.ts";
import type { Asked, Ctx, Question, Said, SpannerNode, Tenure } from "./state.ts";
import { timeAt, watch } from "./state.ts";

/** What a leader does with what is asked of it, and when an entry of its own is in the log. */
export interface Duties {
  take(node: SpannerNode, tenure: Tenure, asked: Asked, ctx: Ctx): void;
  recover(node: SpannerNode, tenure: Tenure, ctx: Ctx): void;
  /** False where the log does not say what the entry should have made it say. */
  logged(node: SpannerNode, tenure: Tenure, deed: Deed, ctx: Ctx): boolean;
}

export interface Leadership {
  question(node: SpannerNode, m: Question, from: NodeId, ctx: Ctx): void;
  replied(node: SpannerNode, m: Said<"replied">, from: NodeId, ctx: Ctx): void;
  turnedAway(node: SpannerNode, m: Said<"turnedAway">, from: NodeId, ctx: Ctx): void;
}

/** The next id of what is asked of the log: no other member gives it. */
function nextId(tenure: Tenure): number {
  const { nodes, self } = tenure.part;
  tenure.last = (Math.floor(tenure.last / nodes) + 1) * nodes + self;
  return tenure.last;
}

function ask(
  node: SpannerNode,
  tenure: Tenure,
  id: number,
  entry: Entry | null,
  bytes: number,
  ctx: Ctx,
): void {
  if (tenure.unanswered++ === 0) tenure.moved = ctx.localTime();
  watch(node, ctx);
  const call = entry === null ? groupLog.call("state") : groupLog.call("enter", entry);
  const kind = entry === null ? "read" : "write";
  tenure.part.request({ id, kind, key: 0, bytes, client: 0, handle: -1, call }, ctx);
}

/** Writes to the group's log; `logged` is told when it is there. */
export function enter(node: SpannerNode, tenure: Tenure, deed: Deed, ctx: Ctx, bytes = 0): void {
  const id = nextId(tenure);
  const latest = timeAt(node, ctx)?.latest ?? Number.NEGATIVE_INFINITY;
  const until = Math.max(latest + ctx.settings.leaderLease, tenure.floor);
  const entry: Entry = { deed, id, token: tenure.token, until, finished: tenure.finished };
  tenure.finished = [];
  ask(node, tenure, id, entry, bytes, ctx);
}

const isLeading = ({ part }: Tenure): boolean => part.protocol.leads?.(part.state) ?? false;

/** It leads no more, or cannot tell: whoever waits asks again, and everything begins with what the log says. */
export function stepDown(node: SpannerNode, tenure: Tenure): void {
  tenure.phase = "idle";
  // The next leader asks after what was promised.
  for (const { call } of tenure.visitors.values()) node.calls.answered(call);
  tenure.visitors.clear();
  tenure.locks = new LockTable();
  for (const map of [tenure.untold, tenure.waiting, tenure.reads]) map.clear();
  Object.assign(tenure, { finished: [], unanswered: 0, extends: false });
}

/** Reads the log, which only its leader can, and finds out who that is. */
function begin(node: SpannerNode, tenure: Tenure, ctx: Ctx): void {
  tenure.phase = "reading";
  ask(node, tenure, nextId(tenure), null, 0, ctx);
}

export function leadershipBy(duties: Duties): Leadership {
  const takeState = (node: SpannerNode, tenure: Tenure, state: GroupState, ctx: Ctx): void => {
    tenure.state = state;
    tenure.last = Math.max(tenure.last, state.last);
    if (tenure.phase !== "reading") return;
    tenure.phase = "beginning";
    enter(node, tenure, { what: "reign" }, ctx);
  };

  const reign = (node: SpannerNode, tenure: Tenure, state: GroupState, ctx: Ctx): void => {
    Object.assign(tenure, { phase: "reigning", token: state.token, state, floor: state.floor });
    node.reigns++;
    duties.recover(node, tenure, ctx);
    const waiting = [...tenure.waiting.values()];
    tenure.waiting.clear();
    for (const asked of waiting) duties.take(node, tenure, asked, ctx);
  };

  return {
    question(node, m, from, ctx) {
      const tenure = node.tenures.get(m.group);
      if (tenure === undefined) return;
      if (tenure.phase === "reigning" && !isLeading(tenure)) stepDown(node, tenure);
      if (tenure.phase === "reigning") duties.take(node, tenure, { m, from }, ctx);
      else {
        tenure.waiting.set(m.call, { m, from });
        if (tenure.phase === "idle") begin(node, tenure, ctx);
      }
    },
    replied(node, { group, operation, answer }, _from, ctx) {
      const tenure = node.tenures.get(group);
      if (tenure === undefined || tenure.phase === "idle") return;
      const state = answer as unknown as GroupState;
      const entry = operation.call?.given[0] as Entry | undefined;
      if (entry === undefined) {
        if (tenure.phase === "reading") tenure.unanswered = 0;
        takeState(node, tenure, state, ctx);
        return;
      }
      const begins = entry.deed.what === "reign";
      if (begins ? tenure.phase !== "beginning" : entry.token !== tenure.token) return;
      tenure.unanswered--;
      tenure.moved = ctx.localTime();
      if (begins && state.token === entry.id) reign(node, tenure, state, ctx);
      else if (state.token !== tenure.token || begins) stepDown(node, tenure);
      else {
        tenure.state = state;
        if (!duties.logged(node, tenure, entry.deed, ctx)) stepDown(node, tenure);
      }
    },
    turnedAway(node, { group, leader }, _from, ctx) {
      const tenure = node.tenures.get(group);
      if (tenure === undefined) return;
      for (const { m, from } of tenure.waiting.values())
        ctx.send(from, { kind: "elsewhere", call: m.call, leader });
      stepDown(node, tenure);
    },
  };
}
