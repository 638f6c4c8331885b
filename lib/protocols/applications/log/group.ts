/**
 * The consumer group coordinator, which is part of the controller.
 *
 * As in Kafka's classic group protocol, members learn of a rebalance from their next heartbeat response, and
 * no partition is assigned until every member has rejoined. In an eager rebalance, members give up all their
 * partitions when they rejoin. In a cooperative rebalance, they give up only the partitions that move.
 * Kafka's second round for those partitions is not modeled.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import {
  type Assignment,
  type Controller,
  type Ctx,
  type Group,
  isAlive,
  type LogNode,
  type Message,
} from "./state.ts";

const consumersOf = ({ nodes, settings: { consumers } }: Ctx): NodeId[] =>
  Array.from({ length: consumers }, (_, i) => nodes - consumers + i);

/** Creates a group whose partitions are assigned round robin. */
export function newGroup(ctx: Ctx): Group {
  const members = consumersOf(ctx);
  const owners = Array.from({ length: ctx.settings.partitions }, (_, i) => members[i % members.length] ?? -1);
  return {
    owners,
    targets: [...owners],
    offsets: owners.map(() => ({ offset: 0, done: 0, grant: 0 })),
    generation: 0,
    joining: new Set(),
    isStopping: false,
    serial: 0,
    skipped: 0,
  };
}

/**
 * Revokes all partitions of a dead or restarted consumer. Records after the committed offsets will be read
 * again.
 */
export function releasePartitions({ owners }: Group, id: NodeId): void {
  for (const [partition, owner] of owners.entries()) if (owner === id) owners[partition] = -1;
}

/** Removes members whose sessions have expired, and starts a rebalance if any partition must move. */
export function watchGroup(controller: Controller, ctx: Ctx): void {
  const { group } = controller;
  const members: NodeId[] = [];
  for (const id of consumersOf(ctx)) {
    if (isAlive(controller, id, ctx.settings.consumerSession, ctx)) members.push(id);
    else {
      releasePartitions(group, id);
      group.joining.delete(id);
    }
  }
  if (members.length === 0) return;
  const targets = stickyAssignment(group.targets, members);
  if (targets.some((target, partition) => target !== group.targets[partition])) {
    group.targets = targets;
    group.generation++;
    group.joining = new Set(members);
    group.isStopping = ctx.settings.rebalance === "eager";
  }
  grant(controller, ctx);
}

/** Spreads the partitions over the members while moving as few as possible. */
function stickyAssignment(before: readonly NodeId[], members: readonly NodeId[]): NodeId[] {
  const most = Math.ceil(before.length / members.length);
  const counts = members.map(() => 0);
  const kept = before.map((owner) => {
    const index = members.indexOf(owner);
    if (index < 0 || counts[index] >= most) return -1;
    counts[index]++;
    return owner;
  });
  return kept.map((owner) => {
    if (owner >= 0) return owner;
    const index = counts.indexOf(Math.min(...counts));
    counts[index]++;
    return members[index];
  });
}

/** Assigns the unowned partitions, once every member has rejoined. */
function grant(controller: Controller, ctx: Ctx): void {
  const { group } = controller;
  const { owners, offsets } = group;
  if (group.joining.size > 0 || (group.isStopping && owners.some((owner) => owner >= 0))) return;
  group.isStopping = false;
  const receivers = new Set<NodeId>();
  for (const [partition, target] of group.targets.entries()) {
    if (owners[partition] >= 0 || target < 0) continue;
    owners[partition] = target;
    receivers.add(target);
    group.skipped += Math.max(0, offsets[partition].offset - offsets[partition].done);
    offsets[partition].grant++;
  }
  for (const id of receivers) sendAssignment(controller, id, ctx);
}

/** Sends a consumer its assignment, marking the partitions that it must give up. */
function sendAssignment({ group, sessions }: Controller, to: NodeId, ctx: Ctx): void {
  const { owners, targets, offsets, isStopping } = group;
  const shares = owners.flatMap((owner, partition): Assignment[] => {
    if (owner !== to) return [];
    const { offset, grant } = offsets[partition];
    return [{ partition, offset, grant, isOver: isStopping || targets[partition] !== to }];
  });
  const rejoin = group.joining.has(to) ? group.generation : null;
  ctx.send(to, { kind: "shares", start: sessions[to].start, serial: ++group.serial, rejoin, shares });
}

export function heartbeatOfMember(controller: Controller, id: NodeId, ctx: Ctx): void {
  // Let a restarted or reconnected member rejoin without waiting for the next periodic check.
  if (!controller.group.owners.includes(id)) watchGroup(controller, ctx);
  sendAssignment(controller, id, ctx);
}

export function onJoined(
  { controller }: LogNode,
  { generation }: Message<"joined">,
  from: NodeId,
  ctx: Ctx,
): void {
  if (generation === controller.group.generation && controller.group.joining.delete(from))
    grant(controller, ctx);
}

export function onCommit({ controller }: LogNode, message: Message<"commit">, ctx: Ctx): void {
  const committed = controller.group.offsets[message.partition];
  if (committed.grant !== message.grant) return;
  committed.offset = Math.max(committed.offset, message.offset);
  committed.done = Math.max(committed.done, message.done);
  if (!message.isLast) return;
  controller.group.owners[message.partition] = -1;
  grant(controller, ctx);
}
