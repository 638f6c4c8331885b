/**
 * The network model: sender NICs, links, and receiver NICs.
 *
 * A message of s bytes waits in the sender's FIFO egress queue and takes 8s / bandwidth to transmit. It then
 * travels for a one-way delay drawn from the link's distribution and enters the receiver's NIC. Ingress is
 * cut-through, so it adds no delay unless it is slower than the sender's NIC or busy with another message.
 * A message can use all of the time since its first bit in which that link was idle (see `IdleGaps`).
 * Clients have unlimited bandwidth. `Connections` adds links that are shared fairly, windows, and pacing.
 * `SiteLinks` adds the bandwidth between sites.
 */

import type { Distribution } from "../../../core/distributions.ts";
import { distributionFrom } from "../../../core/distributions.ts";
import { ExponentialBlock } from "../../../core/random/exponential-block.ts";
import type { RandomStream } from "../../../core/random/random.ts";
import { longestRtt } from "../../../core/spec/longest-rtt.ts";
import { realSite } from "../../../core/spec/real-sites.ts";
import type { NetworkSpec, NodeMachine } from "../../../core/spec/system.ts";
import { sharesLinks } from "../../../core/spec/tcp.ts";
import { BandwidthChanges } from "./bandwidth-changes.ts";
import { ROUNDING, receiveAtChangingSpeed } from "./changing-ingress.ts";
import { Connections } from "./connections.ts";
import { HeldBytes, type Release } from "./held-bytes.ts";
import { IdleGaps } from "./idle-gaps.ts";
import { connectionKey, type Lane } from "./lanes.ts";
import { LinkOrder } from "./link-order.ts";
import { simpleDelays } from "./simple-delays.ts";
import { SiteLinks } from "./site-links.ts";
import { SlowDelays } from "./slow-delays.ts";
import { Traffic } from "./traffic.ts";

const BITS_PER_BYTE = 8;

/** The distribution of the extra software delay on each message between nodes, with its random stream. */
interface SoftwareDelay {
  readonly time: Distribution;
  readonly random: RandomStream;
}

interface PerNodeNics {
  readonly egress: readonly number[];
  readonly ingress: readonly number[];
}

/** The NICs and links of one run. Endpoints below `nodes` are nodes, and the rest are client locations. */
export class Network {
  readonly nodes: number;
  readonly endpoints: number;
  /** Busy seconds of each endpoint's NIC, by direction. `sentUntil` corrects the egress under a fault. */
  readonly egressBusy: Float64Array;
  readonly ingressBusy: Float64Array;
  /**
   * The time at which the first bit of the most recently sent message reaches the receiver. Read this field
   * right after `send`.
   */
  firstBit = 0;
  /**
   * Breakdown of the last `send`, for latency attribution: egress queueing, transmission, and propagation.
   * The initial -0 makes V8 store a double from the start. Otherwise, the first wait would deoptimize `send`.
   */
  egressWait = -0;
  transmission = 0;
  propagation = 0;
  /** Null if links are FIFO and there are neither windows nor pacing. */
  readonly connections: Connections | null;
  /** Null if the links between sites are unlimited. */
  readonly siteLinks: SiteLinks | null;
  /** True if any NIC has limited bandwidth or connections hold data back, so that message sizes matter. */
  readonly limited: boolean;
  readonly ingressLimited: boolean;
  /** True if links deliver messages in FIFO order. */
  readonly ordered: boolean;
  /** True if timeouts do not allow for slow transfers. */
  readonly hasFixedTimeouts: boolean;
  /** Enforces FIFO order. Null if reordering is allowed or cannot happen. */
  readonly order: LinkOrder | null;
  /** The order of the second connections. Null until one of them needs it. */
  private secondOrder: LinkOrder | null = null;
  /** Null if every message draws its own delay. */
  readonly slow: SlowDelays | null;
  /** Total seconds that messages on ordered links spent propagating, and then waiting for earlier messages. */
  flightSeconds = -0;
  heldSeconds = -0;
  /** When each endpoint's NIC becomes idle, by direction. */
  readonly egressFree: Float64Array;
  readonly ingressFree: Float64Array;
  /** The seconds for which each node's links would have carried the bytes of the clients at that node. */
  private readonly bypassed: Readonly<Record<"egress" | "ingress", Float64Array>>;
  /** Delay distributions by pair of sites. A table by pair of nodes would take gigabytes for 10,000 nodes. */
  private readonly oneWay: NetworkSpec["oneWay"];
  /** The distributions that have been needed. A matrix of 1,000 sites has a million, most of them unused. */
  private readonly links: (Distribution | undefined)[];
  private readonly rowOf: Int32Array;
  readonly siteOf: Int32Array;
  /** The real site of each node and client location. */
  readonly regionOf: Int32Array;
  /** True if there is only one site. Skipping the site lookup avoids cache misses in large clusters. */
  private readonly oneSite: boolean;
  /**
   * Fast path for links whose delay is a constant plus exponential jitter: the constant and the mean jitter
   * of each link. NaN if any link has another distribution.
   */
  private readonly constant: Float64Array;
  private readonly jitter: Float64Array;
  private readonly exponentials: ExponentialBlock;
  private readonly egressPerByte: number;
  private readonly ingressPerByte: number;
  /** Seconds per byte for each node and direction. Null if all nodes have the same bandwidth. */
  private readonly perNode: PerNodeNics | null;
  private readonly random: RandomStream;
  /** Null unless traffic has a price, or a metric asks for it. */
  traffic: Traffic | null = null;
  /** By node. Null unless a fault changes a bandwidth. */
  changes: (BandwidthChanges | undefined)[] | null = null;
  /** By node. Null unless a fault changes a bandwidth, and windows or links between sites can hold bytes back. */
  held: (HeldBytes | undefined)[] | null = null;
  /** True if the connections of a node share its outgoing link equally. */
  private readonly isShared: boolean;
  /** Seconds by which messages arrived too early, because they were queued before their link's fault was known. */
  sparedSeconds = 0;
  /** Extra software delay added to each message between nodes. The delay occupies no resource. */
  private readonly software: SoftwareDelay | null;
  /** Payload bytes per packet, or 0 if framing is not modeled. */
  private readonly packet: number;
  /** Header bytes per packet. */
  private readonly perPacket: number;
  /** The idle periods of each node's incoming link. Empty if no such link is limited. */
  readonly gaps: readonly IdleGaps[];
  /** The longest transmission so far, in seconds. No message can use a gap that is older than this. */
  longest = -0;

  /**
   * @param places the site index of each client location
   * @param inTurn true if each endpoint sends in time order and no fault slows a link
   */
  constructor(
    spec: NetworkSpec,
    places: readonly number[],
    random: RandomStream,
    software: SoftwareDelay | null = null,
    inTurn = false,
    machines: readonly NodeMachine[] = [],
  ) {
    this.software = software;
    this.packet = spec.framing?.payload ?? 0;
    this.perPacket = spec.framing?.overhead ?? 0;
    this.nodes = spec.placement.length;
    this.endpoints = this.nodes + places.length;
    this.oneWay = spec.oneWay;
    this.links = new Array(spec.oneWay.length ** 2);
    this.siteOf = Int32Array.from([...spec.placement, ...places]);
    this.regionOf = this.siteOf.map((site) => realSite(spec, site));
    this.oneSite = spec.oneWay.length === 1;
    this.rowOf = this.siteOf.map((site) => site * spec.oneWay.length);
    this.egressPerByte = spec.egress === null ? 0 : BITS_PER_BYTE / spec.egress;
    this.ingressPerByte = spec.ingress === null ? 0 : BITS_PER_BYTE / spec.ingress;
    this.perNode = perNodeNics(this.nodes, [this.egressPerByte, this.ingressPerByte], machines);
    const isHeld = spec.pacing === "bbr" || spec.transport === "tcp";
    this.siteLinks = spec.siteLinks === undefined ? null : new SiteLinks(spec, spec.siteLinks, this.siteOf);
    const hasLimit = spec.egress !== null || this.perNode !== null || this.siteLinks !== null;
    this.isShared = sharesLinks(spec) && hasLimit;
    this.connections = isHeld || this.isShared ? new Connections(spec, this, rttBound(spec), random) : null;
    this.limited = hasLimit || spec.ingress !== null || isHeld;
    this.ingressLimited = spec.ingress !== null || this.perNode !== null;
    this.gaps = this.ingressLimited ? spec.placement.map(() => new IdleGaps()) : [];
    this.ordered = spec.order === "stream";
    this.hasFixedTimeouts = spec.extendTimeouts === false;
    this.random = random;
    this.slow = spec.jitterPeriod === undefined ? null : new SlowDelays(spec.jitterPeriod, random);
    [this.constant, this.jitter] = simpleDelays(spec.oneWay);
    this.exponentials = new ExponentialBlock(random);
    this.egressFree = new Float64Array(this.endpoints);
    this.ingressFree = new Float64Array(this.endpoints);
    this.egressBusy = new Float64Array(this.endpoints);
    this.ingressBusy = new Float64Array(this.endpoints);
    this.bypassed = { egress: new Float64Array(this.nodes), ingress: new Float64Array(this.nodes) };
    const canOvertake = !inTurn || software !== null || this.jitter.some((jitter) => jitter !== 0);
    this.order = this.ordered && canOvertake ? new LinkOrder(this.endpoints) : null;
  }

  /** Returns whether a node's bandwidth is limited in at least one direction. */
  hasLimit(node: number): boolean {
    return this.secondsPerByte(node) + this.ingressPerByte > 0;
  }

  /**
   * Multiplies a node's bandwidth from each start to the next end. Messages that are already queued keep their
   * arrival times, so the later ones wait for the time that they would have needed.
   */
  scaleBandwidth(node: number, factor: number, times: Iterable<number>, now: number): void {
    this.changes ??= [];
    const changes = this.changes[node] ?? new BandwidthChanges();
    this.changes[node] = changes;
    const queuedUntil = this.egressFree[node];
    const busyBefore = this.egressBusy[node] - Math.max(0, queuedUntil - now);
    const links = [
      [this.egressFree, this.egressBusy],
      [this.ingressFree, this.ingressBusy],
    ];
    const backlogs = links.map(([free]) => changes.carried(now, free[node]));
    changes.add(factor, times, now);
    for (const [i, [free, busy]] of links.entries()) {
      const owed = backlogs[i] > 0 ? Math.max(0, now + changes.stretch(now, backlogs[i]) - free[node]) : 0;
      free[node] += owed;
      busy[node] += owed;
      this.sparedSeconds += owed;
    }
    const { connections, siteLinks } = this;
    const known = this.held?.[node];
    if (known !== undefined) known.extend(queuedUntil, this.egressFree[node]);
    else if (this.secondsPerByte(node) > 0 && (siteLinks !== null || connections?.hasWindows)) {
      const added = new HeldBytes(changes, this.isShared, busyBefore);
      added.inherit(now, this.egressFree[node]);
      this.held ??= [];
      this.held[node] = added;
    }
    const held = Math.max(connections?.bytesAfter(node, now) ?? 0, siteLinks?.bytesAfter(node, now) ?? 0);
    if (held === 0) return;
    const due = Math.max(
      this.egressFree[node],
      connections?.windowFree[node] ?? 0,
      siteLinks?.free[node] ?? 0,
    );
    this.sparedSeconds += Math.max(0, now + changes.stretch(now, held * this.secondsPerByte(node)) - due);
  }

  /** Returns the seconds that a node's outgoing link takes per byte, or 0 if it is unlimited. */
  secondsPerByte(node: number): number {
    return this.perNode === null ? this.egressPerByte : this.perNode.egress[node];
  }

  /** Counts a request from a client at the node itself, which uses no link. */
  bypassIngress(node: number, bytes: number): void {
    const perByte = this.perNode === null ? this.ingressPerByte : this.perNode.ingress[node];
    this.bypassed.ingress[node] += this.wireBytes(bytes) * perByte;
    if (this.traffic !== null) this.traffic.local.requests[node]++;
  }

  /** Counts a reply to such a client. */
  bypassEgress(node: number, bytes: number): void {
    this.bypassed.egress[node] += this.wireBytes(bytes) * this.secondsPerByte(node);
    if (this.traffic !== null) this.traffic.local.replies[node]++;
  }

  /** The longest time for which a link would have carried the bytes of the clients at its node. */
  get bypassedSeconds(): number {
    return Object.values(this.bypassed).reduce((most, all) => all.reduce((a, b) => Math.max(a, b), most), 0);
  }

  /** @param isPriced whether to count the bytes between each pair of sites too */
  countTraffic(isPriced: boolean): void {
    this.traffic = new Traffic(this.nodes, this.regionOf, isPriced ? this.links.length : 0);
  }

  /**
   * Sends a message at `time` and returns when its last bit reaches the receiver's NIC.
   *
   * @param extra additional link delay for this message, in seconds. On a stream link, it also delays the
   *   messages behind it.
   */
  send(from: number, to: number, bytes: number, time: number, extra = 0, lane: Lane = 0): number {
    if (this.traffic !== null)
      this.traffic.send(from, to, this.linkOf(from, to), bytes, this.wireBytes(bytes));
    let left = time;
    let transmission = 0;
    const perByte = this.secondsPerByte(from);
    let usual = 0;
    if (perByte > 0 && from < this.nodes) {
      const free = this.egressFree[from];
      if (free > left) left = free;
      usual = this.wireBytes(bytes) * perByte;
      transmission = this.changes?.[from]?.stretch(left, usual) ?? usual;
      if (transmission > this.longest) this.longest = transmission;
      this.egressWait = left - time;
      left += transmission;
      this.egressFree[from] = left;
      this.egressBusy[from] += transmission;
    } else {
      this.egressWait = 0;
    }
    const { connections } = this;
    const held = this.held?.[from];
    const isTracked =
      connections !== null && from < this.nodes && (connections.tracks(from, bytes) || held !== undefined);
    if (isTracked) {
      left = connections.send(from, to, bytes, time, transmission, left, usual, lane);
      this.egressWait = Math.max(0, left - time - transmission);
    }
    if (this.siteLinks !== null) {
      left = this.crossSites(this.siteLinks, from, to, bytes, time, left, transmission, lane);
      transmission = this.transmission;
    }
    if (held !== undefined) {
      const release = this.releaseOf(from, to, bytes, time, lane);
      left = Math.max(left, held.send(connectionKey(to, lane), time, usual, release));
      // A faster link does not shorten a message that its window spreads out.
      transmission = Math.max(transmission, Math.min(usual, release.seconds - release.lead));
      this.longest = Math.max(this.longest, transmission);
      connections?.crossOwnLink(from, held.latest, left, transmission);
      this.egressWait = Math.max(0, left - time - transmission);
    }
    const link = this.linkOf(from, to);
    const delay =
      this.slow === null
        ? this.delayOn(link)
        : this.slow.delayAt(from * this.endpoints + to, left, this.distributionOf(link));
    let arrival = left + this.between(from, to, delay) + extra;
    if (this.software !== null && from < this.nodes && to < this.nodes)
      arrival += this.software.time.sample(this.software.random);
    if (this.order !== null) {
      const inOrder = (lane === 0 ? this.order : this.orderOfSecond()).keep(from, to, arrival);
      this.flightSeconds += arrival - left;
      this.heldSeconds += inOrder - arrival;
      arrival = inOrder;
    }
    if (isTracked) arrival = connections.expect(left, arrival + connections.repair);
    this.transmission = transmission;
    this.propagation = arrival - left;
    this.firstBit = arrival - transmission;
    return arrival;
  }

  /** Returns how its window and the link between sites release the latest message. */
  private releaseOf(from: number, to: number, bytes: number, time: number, lane: Lane): Release {
    const release: Release = this.connections?.releaseOfLatest(time) ?? { end: time, seconds: 0, lead: 0 };
    const seconds = this.wireBytes(bytes) * (this.siteLinks?.secondsPerByte(from, to) ?? 0);
    if (seconds > 0) {
      const links = this.siteLinks as SiteLinks;
      if (links.crossed >= release.end && seconds >= release.seconds)
        release.unused = links.idleBetween(from, to, lane, time, links.crossed - seconds);
      release.end = Math.max(release.end, links.crossed);
      release.seconds = Math.max(release.seconds, seconds);
    }
    return release;
  }

  private orderOfSecond(): LinkOrder {
    this.secondOrder ??= new LinkOrder(this.endpoints);
    return this.secondOrder;
  }

  /**
   * Passes a message through the link between two sites, and returns when its last bit is expected to leave.
   *
   * @param left when the last bit leaves the sender's own link
   * @param own the message's transmission time on that link
   */
  private crossSites(
    links: SiteLinks,
    from: number,
    to: number,
    bytes: number,
    time: number,
    left: number,
    own: number,
    lane: Lane,
  ): number {
    const perByte = links.secondsPerByte(from, to);
    const seconds = this.wireBytes(bytes) * perByte;
    this.transmission = Math.max(own, seconds);
    if (perByte === 0) return left;
    const connections = from < this.nodes ? this.connections : null;
    // On a link that is shared fairly, the first bit does not wait for other connections.
    const turn = own > 0 && !connections?.latest ? this.egressFree[from] - own : time;
    // Held bytes do not fill a slowed link, so `HeldBytes` decides how much longer the message waits for it.
    const start = Math.min(turn, Math.max(time, this.held?.[from]?.usualFree ?? turn));
    const crossed = Math.max(left, links.send(from, to, start, seconds, lane));
    connections?.crossSites(from, links.latest, crossed, this.transmission);
    this.longest = Math.max(this.longest, seconds);
    this.egressWait = Math.max(0, crossed - time - this.transmission);
    return crossed;
  }

  /** Declares that no future send is earlier than `now`. */
  pass(now: number): void {
    this.order?.pass(now);
    this.secondOrder?.pass(now);
    for (const link of this.siteLinks?.links.values() ?? []) link.pass(now);
    for (const held of this.held ?? []) held?.pass(now);
  }

  /**
   * Estimates the seconds that a node's NIC has spent sending up to `time`. Handlers run ahead of the event
   * clock, so some messages may be scheduled that the CPU has not produced by `time`. The estimate assumes
   * that the NIC idles between those messages as much as it has so far.
   */
  sentUntil(time: number, node: number, cpuFree: number, cpuBusy: number): number {
    const held = this.held?.[node];
    if (held !== undefined) return held.busyUntil(time);
    const [free, busy] = [this.egressFree[node], this.egressBusy[node]];
    if (free <= time) return busy;
    const ahead = Math.max(0, Math.min(free, cpuFree) - time);
    const idle = ahead > 0 ? ahead * Math.max(0, 1 - busy / cpuBusy) : 0;
    return Math.max(0, busy - (free - time - idle));
  }

  /** Returns the size of a message including packet headers. Every message takes at least one packet. */
  private wireBytes(bytes: number): number {
    if (this.packet === 0) return bytes;
    return bytes + this.perPacket * Math.max(1, Math.ceil(bytes / this.packet));
  }

  /** Fast version of `send` for networks with unlimited bandwidth and no ordering to enforce. */
  sendFast(from: number, to: number, time: number): number {
    const arrival = time + this.between(from, to, this.delayOn(this.linkOf(from, to)));
    this.firstBit = arrival;
    return arrival;
  }

  private distributionOf(link: number): Distribution {
    const { links, oneWay } = this;
    links[link] ??= distributionFrom(oneWay[Math.floor(link / oneWay.length)][link % oneWay.length]);
    return links[link] as Distribution;
  }

  private linkOf(from: number, to: number): number {
    return this.oneSite === true ? 0 : this.rowOf[from] + this.siteOf[to];
  }

  /** Returns the delay between two endpoints, given a delay that was drawn for their sites. */
  protected between(_from: number, _to: number, drawn: number): number {
    return drawn;
  }

  /** Draws the one-way delay of a link. */
  private delayOn(link: number): number {
    const jitter = this.jitter[link];
    return jitter > 0
      ? this.constant[link] + jitter * this.exponentials.draw()
      : this.otherDelay(link, jitter);
  }

  private otherDelay(link: number, jitter: number): number {
    return jitter === 0 ? this.constant[link] : this.distributionOf(link).sample(this.random);
  }

  /** Returns the mean round-trip time between two endpoints. */
  roundTrip(from: number, to: number): number {
    return this.distributionOf(this.linkOf(from, to)).mean + this.distributionOf(this.linkOf(to, from)).mean;
  }

  /** Delays the last message sent by `seconds`. */
  holdBack(seconds: number): void {
    this.firstBit += seconds;
    this.propagation += seconds;
  }

  /** Returns the arrival time of a duplicate that leaves at `left`, with an independently drawn delay. */
  copyArrival(from: number, to: number, left: number): number {
    return left + this.between(from, to, this.delayOn(this.linkOf(from, to)));
  }

  /** Passes a message through the receiver's NIC and returns when its last bit has been received. */
  receive(to: number, bytes: number, firstBit: number, lastBit: number): number {
    if (this.traffic !== null && to < this.nodes) this.traffic.receive(to, bytes, this.wireBytes(bytes));
    const perByte = this.perNode === null ? this.ingressPerByte : this.perNode.ingress[to];
    if (perByte === 0 || to >= this.nodes) return lastBit;
    const time = this.wireBytes(bytes) * perByte;
    const changes = this.changes?.[to];
    if (changes !== undefined) return receiveAtChangingSpeed(this, to, time, firstBit, lastBit, changes);
    const free = this.ingressFree[to];
    const start = free > firstBit ? free : firstBit;
    const rest = free > firstBit ? this.gaps[to].fill(firstBit, time) : time;
    const passed = start + rest;
    const horizon = lastBit - this.longest;
    // A slower sender leaves part of the link idle. A message that waited for a paused process does not.
    const isSlower = passed < lastBit - ROUNDING && firstBit > horizon - ROUNDING;
    const idleUntil = isSlower ? lastBit - rest : start;
    if (idleUntil > free && idleUntil > horizon) this.gaps[to].add(free, idleUntil, horizon);
    const done = passed > lastBit ? passed : lastBit;
    this.ingressFree[to] = done;
    this.ingressBusy[to] += time;
    return done;
  }
}

/** Returns an upper bound on the round-trip time. The longest delay of a large network is only an estimate. */
const rttBound = (spec: NetworkSpec): number =>
  spec.pairDelays ? Number.POSITIVE_INFINITY : longestRtt(spec, "sites");

function perNodeNics(
  nodes: number,
  [egress, ingress]: readonly [number, number],
  machines: readonly NodeMachine[],
): PerNodeNics | null {
  if (machines.every(({ bandwidth }) => bandwidth === undefined)) return null;
  const ports = {
    egress: new Array<number>(nodes).fill(egress),
    ingress: new Array<number>(nodes).fill(ingress),
  };
  for (const { nodes: named, bandwidth } of machines)
    if (bandwidth !== undefined)
      for (const node of named) {
        ports.egress[node] = BITS_PER_BYTE / bandwidth;
        ports.ingress[node] = BITS_PER_BYTE / bandwidth;
      }
  return ports;
}
