/**
 * Random link delays that keep their distribution at any rate, although no message overtakes another.
 *
 * Every message draws a new delay, until the link holds two at once. From then on, `DelayRanks` leads from one delay to
 * the next. With a light tail, a message that finds the link empty gets an independent delay.
 *
 * With a heavy tail or distant modes, that would put too many messages behind slow ones. Slow delays then come in rarer
 * and longer episodes. In a closed loop, these must last a number of requests and not a time, because users send less
 * while a link is slow. Each request therefore earns every link an equal allowance, which limits its drain.
 */
import type { Distribution } from "../../../core/distributions.ts";
import type { RandomStream } from "../../../core/random/random.ts";
import { DelayRanks } from "./delay-ranks.ts";

/** A request's allowance, in mean gaps between requests. It must stay below those gaps while the links are fast. */
const ALLOWANCE = 0.5;
/** The relative error of a delay that was scaled and scaled back. */
const ROUNDING = 1e-9;
/** The smallest number of links with which the empty ones are forgotten. */
const FEW_LINKS = 4096;

interface Link {
  /** When the latest message left. */
  leftAt: number;
  /** The delay of the latest message. */
  delay: number;
  /** Null until the link holds two messages at once. */
  ranks: DelayRanks | null;
  /** The height of `delay`, or NaN after a new draw. */
  height: number;
  /** The seconds of drain that the first `requests` requests have earned, and that the link has not used. */
  allowance: number;
  requests: number;
}

export class ContinuousDelays {
  /** The clients, if they are a closed loop. */
  users: { readonly issued: number } | null = null;
  private readonly random: RandomStream;
  private readonly links = new Map<number, Link>();
  private forgetsAt = FEW_LINKS;
  /** The lognormal delays of a matrix differ only in scale, so their variability is their key. */
  private readonly known = new Map<Distribution | number, DelayRanks>();

  constructor(random: RandomStream) {
    this.random = random;
  }

  /**
   * Returns the delay of a message that leaves at `time`.
   *
   * @param key a number that identifies the connection
   * @param drawn a new draw from `delays`, times `scale`
   * @param scale the factor between this link's delays and `delays`
   */
  delayAt(key: number, time: number, drawn: number, delays: Distribution, scale = 1): number {
    if (delays.variance === 0 || scale === 0) return drawn;
    const link = this.links.get(key);
    if (link === undefined) {
      const first = {
        leftAt: time,
        delay: drawn,
        ranks: null,
        height: Number.NaN,
        allowance: 0,
        requests: 0,
      };
      this.links.set(key, first);
      return drawn;
    }
    const gap = time - link.leftAt;
    // Several cores can hand messages to a link out of turn.
    if (gap <= 0) return link.delay;
    link.leftAt = time;
    const isAlone = link.ranks === null && link.delay <= gap;
    const wanted = isAlone ? drawn : (this.next(link, gap, delays, scale) ?? drawn);
    link.delay = Math.max(wanted, link.delay - gap);
    return link.delay;
  }

  /** Declares that no future message leaves before `now`, so that a large cluster keeps no table of pairs. */
  pass(now: number): void {
    const { links } = this;
    if (links.size < this.forgetsAt) return;
    for (const [key, { leftAt, delay, ranks }] of links)
      if (leftAt + delay <= now && !ranks?.isHeavy) links.delete(key);
    this.forgetsAt = Math.max(FEW_LINKS, 2 * links.size);
  }

  /** Returns the next delay on a link that has held two messages at once, or null if that is a new draw. */
  private next(link: Link, gap: number, delays: Distribution, scale: number): number | null {
    const { random } = this;
    const ranks = link.ranks ?? this.ranksOf(delays);
    if (link.ranks === null && ranks.isHeavy) {
      // The first message to hold up another is probably a slow one. It must not start an episode in every run.
      link.height = ranks.heightAt(random.uniform());
      link.requests = this.users?.issued ?? 0;
    }
    link.ranks = ranks;
    const unit = scale * unitOf(delays);
    const drain = ranks.drainIn((ranks.isHeavy ? this.allowedOf(gap, link) : gap) / unit);
    const known = link.height;
    link.height = Number.NaN;
    if (ranks.forgets(drain)) return null;
    const height = Number.isNaN(known) ? ranks.heightAt(this.rankOf(link.delay / scale, delays)) : known;
    const redrawn = ranks.isHeavy ? Number.NEGATIVE_INFINITY : gap / unit;
    if (height <= redrawn) return null;
    link.height = ranks.next(height, drain, redrawn, random.uniform());
    return unit * ranks.delayAt(link.height);
  }

  /** Returns the part of a gap in which a link's delay may drain, and takes it from the link's allowance. */
  private allowedOf(gap: number, link: Link): number {
    const requests = this.users?.issued ?? 0;
    if (requests === 0) return gap;
    const earned = (ALLOWANCE * (requests - link.requests) * link.leftAt) / requests;
    const allowed = Math.min(gap, link.allowance + earned);
    link.allowance += earned - allowed;
    link.requests = requests;
    return allowed;
  }

  /** Returns the rank of a drawn delay. Among equal delays, it is random. */
  private rankOf(delay: number, delays: Distribution): number {
    const below = delays.cdf(delay * (1 - ROUNDING));
    return below + this.random.uniform() * (delays.cdf(delay * (1 + ROUNDING)) - below);
  }

  private ranksOf(delays: Distribution): DelayRanks {
    const key = delays.spec.distribution === "lognormal" ? delays.scv : delays;
    const ranks = this.known.get(key) ?? new DelayRanks(delays, unitOf(delays));
    this.known.set(key, ranks);
    return ranks;
  }
}

const unitOf = (delays: Distribution): number =>
  Number.isFinite(delays.mean) ? delays.mean : delays.quantile(0.9);
