/** Passes messages through the limits beyond a plain FIFO link, and decides when `JointLimits` takes over. */
import type { BandwidthChanges } from "./bandwidth-changes.ts";
import type { Connection, Connections } from "./connections.ts";
import { FairJointLimits, FifoJointLimits, type Transfer } from "./joint-limits.ts";
import { connectionKey, type Lane } from "./lanes.ts";
import { ROUNDING } from "./limits.ts";
import type { Route, SiteLinks } from "./site-links.ts";

/** The parts of a network that its paths depend on. */
interface Links {
  readonly nodes: number;
  readonly connections: Connections | null;
  readonly siteLinks: SiteLinks | null;
  readonly egressBusy: Float64Array;
  secondsPerByte(node: number): number;
  changesOf(node: number): BandwidthChanges;
}

export class LimitedPaths {
  readonly joint: FairJointLimits | FifoJointLimits;
  /** The seconds that the slowest limit needs for the latest message. */
  transmission = -0;
  /** When the backlog of its links would end, for the latest message that `FairJointLimits` carries. */
  backlogEnd = -0;
  private readonly links: Links;

  /** @param isFair whether connections share their links equally */
  constructor(links: Links, isFair: boolean) {
    this.links = links;
    this.joint = isFair
      ? new FairJointLimits((endpoint) => links.siteLinks?.groupOf(endpoint) ?? endpoint)
      : new FifoJointLimits();
  }

  /**
   * Sends a message at `time`, and returns when its last bit is expected to leave.
   *
   * @param connection the connection that has released the message, or null if it needs none
   * @param sent the bytes that the message takes on a link, with packet headers and resent packets
   * @param inTurn when the last bit would leave a plain FIFO link
   * @param own the message's transmission time on the sender's link
   * @param usual that time without faults
   */
  send(
    connection: Connection | null,
    from: number,
    to: number,
    bytes: number,
    sent: number,
    time: number,
    inTurn: number,
    own: number,
    usual: number,
    lane: Lane,
  ): number {
    const { links, joint } = this;
    const key = connectionKey(to, lane);
    const route = links.siteLinks?.routeOf(from, to, lane) ?? null;
    const window = connection?.window ?? null;
    const hasOwnLimit = from < links.nodes && links.secondsPerByte(from) > 0;
    const heldUntil = connection?.heldUntil ?? 0;
    this.transmission = own;
    if (route === null && !joint.covers(from)) {
      if (connection === null) return inTurn;
      const left = (links.connections as Connections).share(from, key, bytes, time, own, inTurn, usual);
      if (!hasOwnLimit || window === null || window.bucket.tryTake(window.seconds, left)) {
        connection.earliestEnd = left;
        return Math.max(left, heldUntil);
      }
    }
    const transfer: Transfer = {
      from,
      connection: key,
      bytes: sent,
      time,
      turn: Math.max(time, inTurn - own),
      site: route?.link ?? null,
      window,
    };
    if (hasOwnLimit && !joint.covers(from)) this.join(transfer, own);
    const crossing = transfer.bytes * (route?.link.perByte ?? 0);
    const windowed = window === null ? 0 : window.seconds - (connection as Connection).rtt;
    this.transmission = Math.max(own, crossing, windowed);
    const left =
      joint instanceof FifoJointLimits
        ? this.sendInTurn(joint, transfer, route, inTurn)
        : this.sendFairly(joint, transfer, route, inTurn, connection, bytes);
    return Math.max(left, heldUntil);
  }

  /** Hands a node's link to `joint`, with the messages on it apart from this transfer, which takes `own` seconds. */
  private join({ from, time, turn }: Transfer, own: number): void {
    const { links, joint } = this;
    const shared = links.connections?.links?.[from];
    const latest = links.connections?.latest?.transmission;
    const unfinished = shared?.isBusyAt(time) ? shared.drain() : [];
    const since = shared !== undefined && unfinished.length > 0 ? shared.time : turn;
    const busyBefore = links.egressBusy[from] - own - Math.max(0, turn - since);
    joint.join(from, links.secondsPerByte(from), links.changesOf(from), since, busyBefore);
    for (const { connection, message, seconds } of unfinished)
      if (message !== latest) (joint as FairJointLimits).adopt(from, connection, message, seconds);
  }

  /** Returns when a message leaves FIFO links. It also waits for its turn on each of them, as a whole. */
  private sendInTurn(
    joint: FifoJointLimits,
    transfer: Transfer,
    route: Route | null,
    inTurn: number,
  ): number {
    const whole = Math.max(inTurn, this.book(transfer, route, transfer.turn));
    const end = joint.send(transfer, whole);
    return end > whole + ROUNDING ? end : whole;
  }

  /** Returns a lower bound on the time at which a message of `bytes` without headers leaves fair links. */
  private sendFairly(
    joint: FairJointLimits,
    transfer: Transfer,
    route: Route | null,
    inTurn: number,
    connection: Connection | null,
    bytes: number,
  ): number {
    const connections = this.links.connections as Connections;
    const isLarge = bytes > connections.unsplit;
    const mayLeaveInTurn = !isLarge && (connection?.pending ?? 0) === 0 && joint.isClear(transfer);
    const clearAt = mayLeaveInTurn ? transfer.time : joint.siteClearAt(transfer);
    const booked = this.book(transfer, route, mayLeaveInTurn ? transfer.turn : transfer.time);
    const end = Math.max(inTurn, booked);
    if (mayLeaveInTurn && joint.tryInTurn(transfer, inTurn, end)) return end;
    const { message, earliest } = joint.send(transfer, isLarge, connection?.earliestEnd ?? 0, clearAt);
    // A client's request slows the other messages, but nothing corrects its own arrival time later.
    if (connection === null) return booked;
    connections.awaitEnd(transfer.from, message, this.transmission);
    connection.earliestEnd = earliest;
    this.backlogEnd = end;
    return earliest;
  }

  /** Books a message on its link between sites, and returns when that booking ends, or 0 if there is no such link. */
  private book({ bytes }: Transfer, route: Route | null, start: number): number {
    return route === null
      ? 0
      : (this.links.siteLinks as SiteLinks).book(route, start, bytes * route.link.perByte);
  }
}
