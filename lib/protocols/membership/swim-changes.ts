/** SWIM's infection-style dissemination of membership updates, with suspicion and refutation (§4). */
import type { NodeId } from "../../simulation/protocol.ts";
import {
  ALIVE,
  type Change,
  type Ctx,
  FAILED,
  incarnationOf,
  keyIn,
  keyOf,
  type Settings,
  SUSPECT,
  type Suspicion,
  type SwimNode,
  stateOf,
} from "./swim-state.ts";

const NONE: readonly Change[] = [];

/** Returns how many times a node transmits each update. */
const retransmitLimit = ({ retransmitMultiplier }: Settings, nodes: number): number =>
  retransmitMultiplier * Math.ceil(Math.log10(nodes + 1));

const enqueueUpdate = (node: SwimNode, change: Change): void => {
  node.rumours[0] ??= [];
  node.rumours[0].push(change);
};

export const hasUpdates = (node: SwimNode): boolean => node.rumours.some(({ length }) => length > 0);

/**
 * Selects the updates to piggyback on the next message, preferring those that have been sent least often.
 * Drops superseded updates.
 */
export function changesToSend(node: SwimNode, ctx: Ctx): readonly Change[] {
  const { rumours } = node;
  if (rumours.length === 0) return NONE;
  const { piggyback } = ctx.settings;
  const most = retransmitLimit(ctx.settings, ctx.nodes);
  const told: Change[] = [];
  const again: [number, Change][] = [];
  for (let times = 0; times < rumours.length && told.length < piggyback; times++) {
    const these = rumours[times] ?? [];
    while (these.length > 0 && told.length < piggyback) {
      const change = these.pop() as Change;
      if (keyIn(node, change.member) !== change.key) continue;
      told.push(change);
      if (times + 1 < most) again.push([times + 1, change]);
    }
  }
  for (const [times, change] of again) {
    rumours[times] ??= [];
    rumours[times].push(change);
  }
  if (told.length === 0) rumours.length = 0;
  return told;
}

/** Returns the minimum suspicion timeout, in seconds. */
const minSuspicionTimeout = ({ suspicionMultiplier, period }: Settings, nodes: number): number =>
  suspicionMultiplier * Math.max(1, Math.log10(nodes)) * period;

/** Sets a suspicion's deadline, which shrinks as other nodes confirm it (Lifeguard, §IV-B). */
function setDeadline(suspicion: Suspicion, ctx: Ctx): void {
  const { suspicionMaxMultiplier, confirmations } = ctx.settings;
  const least = minSuspicionTimeout(ctx.settings, ctx.nodes);
  const most = suspicionMaxMultiplier * least;
  const others = suspicion.accusers.length - 1;
  const left = most - ((most - least) * Math.log(others + 1)) / Math.log(confirmations + 1);
  suspicion.until = suspicion.since + Math.max(least, left);
}

export function setSuspicionTimer({ suspicions }: SwimNode, ctx: Ctx): void {
  if (suspicions.length === 0) {
    ctx.clearTimer("suspicion");
    return;
  }
  const first = suspicions.reduce((least, { until }) => Math.min(least, until), Number.POSITIVE_INFINITY);
  ctx.setTimer("suspicion", Math.max(0, first - ctx.localTime()));
}

/**
 * Records an independent confirmation of a suspicion. Gossips the confirmation if it shortens the suspicion
 * timeout.
 */
function confirm(node: SwimNode, change: Change, ctx: Ctx): void {
  const { suspicionMaxMultiplier, confirmations } = ctx.settings;
  const suspicion = node.suspicions.find(({ member }) => member === change.member);
  if (suspicionMaxMultiplier === 1 || suspicion === undefined) return;
  const { accusers } = suspicion;
  if (accusers.length > confirmations || accusers.includes(change.from)) return;
  accusers.push(change.from);
  setDeadline(suspicion, ctx);
  setSuspicionTimer(node, ctx);
  enqueueUpdate(node, change);
}

function change(node: SwimNode, news: Change, ctx: Ctx): void {
  const { member, key, from, isBack } = news;
  const before = stateOf(keyIn(node, member));
  const now = stateOf(key);
  node.known ??= new Map();
  node.known.set(member, key);
  const at = node.suspicions.findIndex((one) => one.member === member);
  if (at >= 0) node.suspicions.splice(at, 1);
  if (now === SUSPECT) {
    const suspicion = { member, since: ctx.localTime(), accusers: [from], until: 0 };
    setDeadline(suspicion, ctx);
    node.suspicions.push(suspicion);
  }
  if (at >= 0 || now === SUSPECT) setSuspicionTimer(node, ctx);
  if (now === FAILED) {
    node.failures++;
    node.witness?.push(member);
  }
  if (before !== FAILED && now === FAILED) {
    node.failedSince ??= new Map();
    node.failedSince.set(member, ctx.localTime());
  }
  if (before === FAILED && now !== FAILED) {
    node.failedSince?.delete(member);
    if (!isBack) node.mistakes++;
  }
  node.failed += Number(now === FAILED) - Number(before === FAILED);
  enqueueUpdate(node, news);
}

/**
 * Announces that this node is alive. `doubted` encodes the incarnation in which the node was suspected or
 * declared failed, and the announcement uses a higher incarnation number.
 */
export function refute(node: SwimNode, doubted: number, isBack: boolean, ctx: Ctx): void {
  const key = keyOf(incarnationOf(doubted) + 1, ALIVE);
  node.known ??= new Map();
  node.known.set(node.id, key);
  enqueueUpdate(node, { member: node.id, key, from: node.id, isBack });
  if (!isBack) adjustHealth(node, 1, ctx);
}

/** Adjusts Lifeguard's local health score within its bounds (§IV-A). Higher means less healthy. */
export function adjustHealth(node: SwimNode, by: number, { settings }: Ctx): void {
  node.health = Math.max(0, Math.min(settings.localHealthMax - 1, node.health + by));
}

/** Applies the updates piggybacked on a message. */
export function learn(node: SwimNode, changes: readonly Change[], ctx: Ctx): void {
  for (const news of changes) {
    const { member, key } = news;
    const known = keyIn(node, member);
    if (member === node.id) {
      if (stateOf(key) !== ALIVE && key > known && ctx.rules.mayRefute()) refute(node, key, false, ctx);
    } else if (ctx.rules.isNews(key, known)) change(node, news, ctx);
    else if (key === known && stateOf(key) === SUSPECT) confirm(node, news, ctx);
  }
}

/**
 * Suspects a member after a failed probe. If suspicion is disabled, declares the member failed immediately.
 */
export function suspect(node: SwimNode, member: NodeId, ctx: Ctx): void {
  const known = keyIn(node, member);
  if (stateOf(known) === FAILED) return;
  const state = ctx.settings.suspicionMultiplier === 0 ? FAILED : SUSPECT;
  learn(node, [{ member, key: keyOf(incarnationOf(known), state), from: node.id, isBack: false }], ctx);
}

/** Declares members failed once their suspicion has timed out. */
export function expire(node: SwimNode, ctx: Ctx): void {
  const now = ctx.localTime() + 1e-9;
  const due = node.suspicions.filter(({ until }) => until <= now);
  for (const { member } of due) {
    if (!ctx.rules.expires()) continue;
    const key = keyOf(incarnationOf(keyIn(node, member)), FAILED);
    change(node, { member, key, from: node.id, isBack: false }, ctx);
  }
}
