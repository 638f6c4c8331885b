/**
 * The network model: sender NICs, links, and receiver NICs.
 *
 * A message of s bytes waits in the sender's FIFO egress queue and takes 8s / bandwidth to transmit. It then
 * travels for a one-way delay drawn from the link's distribution and enters the receiver's NIC. Ingress is
 * cut-through, so it adds no delay unless it is slower than the sender's NIC or busy with another message.
 * A message can use all of the time since its first bit in which that link was idle (see `IdleGaps` and
 * `BookedIngress`).
 * Clients have unlimited bandwidth. `Connections` adds links that are shared fairly, windows, and pacing.
 * `SiteLinks` adds the bandwidth between sites. Where several of these limits apply, `JointLimits` sets the rate.
 * Over TCP, `OpenPackets` lets waiting messages between nodes share packets.
 */

import type { Distribution } from "../../../core/distributions.ts";
import { distributionFrom } from "../../../core/distributions.ts";
import { ExponentialBlock } from "../../../core/random/exponential-block.ts";
import type { RandomStream } from "../../../core/random/random.ts";
import { longestRtt } from "../../../core/spec/longest-rtt.ts";
import { hardwareOf, limitsLink } from "../../../core/spec/own-hardware.ts";
import { realSite } from "../../../core/spec/real-sites.ts";
import type { NetworkSpec, NodeMachine } from "../../../core/spec/system.ts";
import { PACKET, sharesLinks, UNSPLIT_PACKETS } from "../../../core/spec/tcp.ts";
import { BandwidthChanges } from "./bandwidth-changes.ts";
import { BookedIngress } from "./booked-ingress.ts";
import { Connections } from "./connections.ts";
import { ContinuousDelays } from "./continuous-delays.ts";
import type { Alarm } from "./fair-rates.ts";
import { IdleGaps } from "./idle-gaps.ts";
import { FairJointLimits, FifoJointLimits } from "./joint-limits.ts";
import { connectionKey, type Lane } from "./lanes.ts";
import { LimitedPaths } from "./limited-paths.ts";
import { ROUNDING } from "./limits.ts";
import { LinkOrder } from "./link-order.ts";
import { type OpenPackets, openPackets } from "./open-packets.ts";
import { simpleDelays } from "./simple-delays.ts";
import { SiteLinks } from "./site-links.ts";
import { type SlowDelays, slowDelays } from "./slow-delays.ts";
import { Traffic } from "./traffic.ts";

const BITS_PER_BYTE = 8;
/** A message of at most this many bytes passes an incoming link in one piece, however slowly it arrives. */
const ONE_PIECE = UNSPLIT_PACKETS * PACKET;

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
  /** Busy seconds of each endpoint's NIC, by direction. `sentUntil` allows for bytes that another limit holds back. */
  readonly egressBusy: Float64Array;
  readonly ingressBusy: Float64Array;
  /**
   * The time at which the first bit of the most recently sent message reaches the receiver. Read this field
   * right after `send`.
   */
  firstBit = 0;
  /** When the last bit of that message leaves its sender. On a shared link, this is a lower bound. */
  leavesAt = -0;
  /** The bytes that this message saves on the wire by sharing a packet. */
  saved = -0;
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
  /** Both are null if every message draws its own delay. */
  readonly slow: SlowDelays | null;
  readonly continuous: ContinuousDelays | null;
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
  /** By node. Null until a fault or `paths` needs them. */
  changes: (BandwidthChanges | undefined)[] | null = null;
  readonly paths: LimitedPaths;
  /** Seconds by which messages arrived too early, because they were queued before their link's fault was known. */
  sparedSeconds = 0;
  /** Extra software delay added to each message between nodes. The delay occupies no resource. */
  private readonly software: SoftwareDelay | null;
  /** Payload bytes per packet, or 0 if framing is not modeled. */
  private readonly packet: number;
  /** Header bytes per packet. */
  private readonly perPacket: number;
  /** The packets that wait at outgoing and at incoming links. Null unless TCP packets can wait there. */
  private readonly packets: OpenPackets | null;
  private readonly incomingPackets: OpenPackets | null;
  /** The mean number of times that a packet is sent until it is not lost. */
  private readonly copies: number;
  /** The idle periods of each node's incoming link. Empty if no such link is limited. */
  readonly gaps: readonly IdleGaps[];
  /** By node. Null until an incoming link needs more than its `gaps`. */
  private incoming: (BookedIngress | undefined)[] | null = null;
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
    this.copies = 1 / (1 - (spec.packetLoss ?? 0));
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
    const isShared = sharesLinks(spec) && hasLimit;
    this.connections = isHeld || isShared ? new Connections(spec, this, rttBound(spec), random) : null;
    this.paths = new LimitedPaths(this, isShared);
    this.limited = hasLimit || spec.ingress !== null || isHeld;
    this.ingressLimited = spec.ingress !== null || this.perNode !== null;
    this.packets = hasLimit ? openPackets(spec) : null;
    this.incomingPackets = this.ingressLimited ? openPackets(spec) : null;
    this.gaps = this.ingressLimited ? spec.placement.map(() => new IdleGaps()) : [];
    this.ordered = spec.order === "stream";
    this.hasFixedTimeouts = spec.extendTimeouts === false;
    this.random = random;
    this.slow = slowDelays(spec, this.endpoints, random);
    this.continuous = spec.jitterMode === "continuous" ? new ContinuousDelays(random) : null;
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
    return this.secondsPerByte(node) + (this.perNode?.ingress[node] ?? this.ingressPerByte) > 0;
  }

  /** Moves a client location to the site of a node. */
  moveTo(endpoint: number, node: number): void {
    for (const table of [this.siteOf, this.regionOf, this.rowOf]) table[endpoint] = table[node];
  }

  /** Sets the function that schedules the changes of rates on fair links. */
  setAlarm(alarm: Alarm): void {
    const { joint } = this.paths;
    if (joint instanceof FairJointLimits) joint.alarm = alarm;
  }

  /**
   * Multiplies a node's bandwidth from each start to the next end. Messages whose arrival is already scheduled keep
   * it, so the later ones wait for the time that they would have needed.
   */
  scaleBandwidth(node: number, factor: number, times: Iterable<number>, now: number): void {
    const { joint } = this.paths;
    const changes = this.changesOf(node);
    const outgoing = changes.carried(now, this.egressFree[node]);
    const incoming = changes.carried(now, this.ingressFree[node]);
    const held = (joint.useAt(node, now)?.queued ?? 0) * this.secondsPerByte(node);
    changes.add(factor, times, now);
    this.connections?.speedUp(node, changes.topSpeed);
    const lateBy = (work: number, due: number): number =>
      work > 0 ? Math.max(0, now + changes.stretch(now, work) - due) : 0;
    const owedOut = lateBy(outgoing, this.egressFree[node]);
    const owedIn = lateBy(incoming, this.ingressFree[node]);
    this.egressFree[node] += owedOut;
    this.egressBusy[node] += owedOut;
    this.ingressFree[node] += owedIn;
    this.ingressBusy[node] += owedIn;
    const link = this.incoming?.[node];
    if (owedIn > 0) link?.fill(link.free, this.ingressFree[node]);
    if (!joint.covers(node)) this.sparedSeconds += owedOut;
    else if (joint instanceof FairJointLimits) joint.replan(node, now);
    else this.sparedSeconds += Math.max(owedOut, lateBy(held, joint.freeAt(node)));
    this.sparedSeconds += owedIn;
  }

  /** Returns the speeds of a node's link over time. */
  changesOf(node: number): BandwidthChanges {
    this.changes ??= [];
    const changes = this.changes[node] ?? new BandwidthChanges();
    this.changes[node] = changes;
    return changes;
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
   * @param isNear true if the receiver is right behind the sender's link, so that nothing propagates
   */
  send(
    from: number,
    to: number,
    bytes: number,
    time: number,
    extra = 0,
    lane: Lane = 0,
    isNear = false,
  ): number {
    // The requests and replies of one location belong to different clients, so they share no packets.
    const packets = from < this.nodes && to < this.nodes ? this.packets : null;
    this.saved = packets === null ? 0 : packets.add(from, connectionKey(to, lane), bytes, time);
    const sent = this.sentBytes(from, to, bytes, this.saved);
    if (this.traffic !== null)
      this.traffic.send(from, to, this.linkOf(from, to), bytes * this.copiesBetween(from, to), sent);
    let left = time;
    let transmission = 0;
    const perByte = this.secondsPerByte(from);
    let usual = 0;
    let lead = 0;
    /** The time from which the receiver counts the message, if that has a lead. */
    let countedFrom = 0;
    if (perByte > 0 && from < this.nodes) {
      const free = this.egressFree[from];
      if (free > left) left = free;
      usual = sent * perByte;
      transmission = this.changes?.[from]?.stretch(left, usual) ?? usual;
      if (transmission !== usual) lead = this.leadOf(from, to, bytes, left, usual);
      countedFrom = left + lead;
      if (transmission > this.longest) this.longest = transmission;
      this.egressWait = left - time;
      left += transmission;
      this.egressFree[from] = left;
      this.egressBusy[from] += transmission;
    } else {
      this.egressWait = 0;
    }
    const { connections } = this;
    const isTracked = connections !== null && from < this.nodes && connections.tracks(from, bytes);
    if (isTracked || this.siteLinks !== null) {
      const connection = isTracked ? connections.release(from, to, bytes, time, lane) : null;
      const { paths } = this;
      left = paths.send(connection, from, to, bytes, sent, time, left, transmission, usual, lane);
      if (lead > 0 && connections?.latest && paths.transmission === transmission)
        connections.latest.lead = lead;
      transmission = paths.transmission;
      this.longest = Math.max(this.longest, transmission, paths.backlogEnd - time);
      this.egressWait = Math.max(0, left - time - transmission);
    }
    if (packets !== null && this.egressWait > ROUNDING)
      packets.waitsUntil(from, connectionKey(to, lane), time + this.egressWait);
    const link = this.linkOf(from, to);
    const delay =
      this.slow === null ? this.delayOn(link) : this.slow.delayAt(from, to, left, this.distributionOf(link));
    let flight = isNear ? 0 : this.between(from, to, delay);
    if (this.continuous !== null && !isNear) {
      const key = connectionKey(from * this.endpoints + to, lane);
      flight = this.continuous.delayAt(
        key,
        left,
        flight,
        this.distributionOf(link),
        this.between(from, to, 1),
      );
    }
    let arrival = left + flight + extra;
    if (this.software !== null && from < this.nodes && to < this.nodes)
      arrival += this.software.time.sample(this.software.random);
    if (this.order !== null) {
      const inOrder = (lane === 0 ? this.order : this.orderOfSecond()).keep(from, to, arrival);
      this.flightSeconds += arrival - left;
      this.heldSeconds += inOrder - arrival;
      arrival = inOrder;
    }
    if (isTracked) arrival = connections.expect(left, arrival + connections.repair);
    this.leavesAt = left;
    this.transmission = transmission;
    this.propagation = arrival - left;
    this.firstBit = arrival - (lead > 0 ? Math.min(transmission, left - countedFrom) : transmission);
    return arrival;
  }

  /** Returns the `leadOf` of a message that starts on a link with a fault. */
  private leadOf(from: number, to: number, bytes: number, start: number, usual: number): number {
    if (to >= this.nodes) return 0;
    const receiving = this.wireBytes(bytes) * (this.perNode?.ingress[to] ?? this.ingressPerByte);
    return this.changesOf(from).leadOf(start, usual, receiving / this.speedAt(to, start));
  }

  /** Returns the factor by which faults multiply a node's bandwidth at a time. */
  private speedAt(node: number, time: number): number {
    return this.changes?.[node]?.speedAt(time) ?? 1;
  }

  private orderOfSecond(): LinkOrder {
    this.secondOrder ??= new LinkOrder(this.endpoints);
    return this.secondOrder;
  }

  /** Declares that no future send is earlier than `now`. */
  pass(now: number): void {
    this.order?.pass(now);
    this.secondOrder?.pass(now);
    this.continuous?.pass(now);
    this.packets?.pass(now);
    this.incomingPackets?.pass(now);
    for (const link of this.siteLinks?.links.values() ?? []) link.pass(now);
    const { joint } = this.paths;
    if (joint instanceof FifoJointLimits) joint.pass(now);
    for (const link of this.incoming ?? []) link?.forget(now - this.longest);
  }

  /**
   * Estimates the seconds that a node's NIC has spent sending up to `time`. Handlers run ahead of the event
   * clock, so some messages may be scheduled that the CPU has not produced by `time`. The estimate assumes
   * that the NIC idles between those messages as much as it has so far.
   */
  sentUntil(time: number, node: number, cpuFree: number, cpuBusy: number): number {
    const use = this.paths.joint.useAt(node, time);
    if (use) return use.busy;
    const free = this.egressFree[node];
    const busy = this.egressBusy[node];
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

  /** Returns the bytes that a message takes on the sender's link, including packet headers and resent packets. */
  sentBytes(from: number, to: number, bytes: number, saved = 0): number {
    return (this.wireBytes(bytes) - saved) * this.copiesBetween(from, to);
  }

  /** Returns how often a packet is sent on average. Only those between nodes can be lost. */
  private copiesBetween(from: number, to: number): number {
    return this.copies !== 1 && from < this.nodes && to < this.nodes ? this.copies : 1;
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

  /**
   * Like `receive`, for a message between nodes. Real TCP keeps the backlog of a full incoming link at the sender, so
   * the messages that wait here share packets too, and the sender has sent that much less.
   * @param saved the value of `saved` after the message was sent
   */
  receiveFrom(
    from: number,
    to: number,
    lane: Lane,
    bytes: number,
    firstBit: number,
    lastBit: number,
    saved: number,
  ): number {
    const packets = this.incomingPackets;
    if (packets === null) return this.receive(to, bytes, firstBit, lastBit, saved);
    const key = connectionKey(from, lane);
    const most = Math.max(saved, packets.add(to, key, bytes, lastBit));
    if (most > saved) {
      const unsent = (most - saved) * this.copies;
      this.egressBusy[from] -= (unsent * this.secondsPerByte(from)) / this.speedAt(from, firstBit);
      this.traffic?.takeBack(from, to, this.linkOf(from, to), unsent);
    }
    const done = this.receive(to, bytes, firstBit, lastBit, most);
    if (done <= lastBit) return done;
    const usual = (this.wireBytes(bytes) - most) * (this.perNode?.ingress[to] ?? this.ingressPerByte);
    const start = done - usual / this.speedAt(to, lastBit);
    if (start > lastBit + ROUNDING) packets.waitsUntil(to, key, start);
    return done;
  }

  /**
   * Passes a message through the receiver's NIC and returns when its last bit has been received.
   * @param saved the bytes that it saves by sharing a packet
   */
  receive(to: number, bytes: number, firstBit: number, lastBit: number, saved = 0): number {
    const onWire = this.wireBytes(bytes) - saved;
    if (this.traffic !== null && to < this.nodes) this.traffic.receive(to, bytes, onWire);
    const perByte = this.perNode === null ? this.ingressPerByte : this.perNode.ingress[to];
    if (perByte === 0 || to >= this.nodes) return lastBit;
    const changes = this.changes?.[to];
    const usual = onWire * perByte;
    const time = changes === undefined ? usual : usual / changes.speedAt(firstBit);
    const free = this.ingressFree[to];
    const horizon = lastBit - this.longest;
    if (
      this.incoming?.[to] !== undefined ||
      (bytes > ONE_PIECE && lastBit - firstBit > time + ROUNDING && firstBit > horizon - ROUNDING) ||
      (changes !== undefined && changes.steadyUntil(firstBit) < Math.max(free, lastBit) + time)
    )
      return this.receiveBooked(to, onWire, perByte, firstBit, lastBit);
    const start = free > firstBit ? free : firstBit;
    const rest = free > firstBit ? this.gaps[to].fill(firstBit, time) : time;
    const passed = start + rest;
    // A slower sender leaves part of the link idle. A message that waited for a paused process does not.
    const isSlower = passed < lastBit - ROUNDING && firstBit > horizon - ROUNDING;
    const idleUntil = isSlower ? lastBit - rest : start;
    if (idleUntil > free && idleUntil > horizon) this.gaps[to].add(free, idleUntil, horizon);
    const done = passed > lastBit ? passed : lastBit;
    this.ingressFree[to] = done;
    this.ingressBusy[to] += time;
    return done;
  }

  private receiveBooked(
    to: number,
    bytes: number,
    perByte: number,
    firstBit: number,
    lastBit: number,
  ): number {
    const { ingressFree } = this;
    this.incoming ??= [];
    const link =
      this.incoming[to] ?? new BookedIngress(perByte, this.changesOf(to), this.gaps[to], ingressFree[to]);
    this.incoming[to] = link;
    const { booked } = link;
    ingressFree[to] = Math.max(ingressFree[to], link.receive(bytes, firstBit, lastBit, this.longest));
    this.ingressBusy[to] += link.booked - booked;
    return ingressFree[to];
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
  if (!machines.some(limitsLink)) return null;
  const ports = {
    egress: new Array<number>(nodes).fill(egress),
    ingress: new Array<number>(nodes).fill(ingress),
  };
  for (const machine of machines) {
    const own = hardwareOf(machine);
    for (const direction of ["egress", "ingress"] as const) {
      const bits = own[direction];
      if (bits !== undefined) for (const node of machine.nodes) ports[direction][node] = BITS_PER_BYTE / bits;
    }
  }
  return ports;
}
