/**
 * Stalls in which a node's process does no work, as during a garbage collection. All of the node's clients
 * wait at once. Nodes stall independently of each other.
 */
import { type Distribution, distributionFrom } from "../../core/distributions.ts";
import type { RandomStream, RandomStreams } from "../../core/random/random.ts";
import type { StallSpec } from "../../core/spec/system.ts";

interface Timeline {
  readonly random: RandomStream;
  /** The stalls that have been drawn and have not yet ended, in order. */
  readonly coming: { readonly from: number; readonly to: number }[];
  drawnUntil: number;
}

export class Stalls {
  private readonly lasts: Distribution;
  /** Time from the end of one stall to the start of the next. */
  private readonly gap: Distribution;
  private readonly timelines: readonly Timeline[];

  constructor({ lasts, every }: StallSpec, nodes: number, streams: RandomStreams) {
    this.lasts = distributionFrom(lasts);
    this.gap = distributionFrom({ distribution: "exponential", mean: every - this.lasts.mean });
    this.timelines = Array.from({ length: nodes }, (_, node) => ({
      random: streams.stream(`stalls ${node}`),
      coming: [],
      drawnUntil: 0,
    }));
  }

  /** Returns when a job that starts at `now` has had `service` seconds of CPU time. */
  endOf(node: number, now: number, service: number): number {
    const timeline = this.timelines[node];
    const { coming } = timeline;
    while (coming.length > 0 && coming[0].to <= now) coming.shift();
    let end = now + service;
    for (let i = 0; ; i++) {
      if (i === coming.length) this.draw(timeline, now);
      const { from, to } = coming[i];
      if (from > end) return end;
      end += to - Math.max(from, now);
    }
  }

  /** Draws the next stall that ends after `now`. */
  private draw(timeline: Timeline, now: number): void {
    let from: number;
    do {
      from = timeline.drawnUntil + this.gap.sample(timeline.random);
      timeline.drawnUntil = from + this.lasts.sample(timeline.random);
    } while (timeline.drawnUntil <= now);
    timeline.coming.push({ from, to: timeline.drawnUntil });
  }
}
