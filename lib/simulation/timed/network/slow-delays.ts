/** Link delays that vary slowly: a link keeps its delay for a period, and then draws a new one. */
import type { Distribution } from "../../../core/distributions.ts";
import type { RandomStream } from "../../../core/random/random.ts";
import type { NetworkSpec } from "../../../core/spec/system.ts";

export class SlowDelays {
  private readonly period: number;
  private readonly random: RandomStream;
  private readonly linkOf: (from: number, to: number) => number;
  private readonly current = new Map<number, { delay: number; until: number }>();

  /** @param linkOf returns a number that identifies the messages that have the same delay */
  constructor(period: number, random: RandomStream, linkOf: (from: number, to: number) => number) {
    this.linkOf = linkOf;
    this.period = period;
    this.random = random;
  }

  /** Returns a link's delay at `time`. Each link's periods start at a random phase. */
  delayAt(from: number, to: number, time: number, delays: Distribution): number {
    const link = this.linkOf(from, to);
    const { period, random } = this;
    let state = this.current.get(link);
    if (state === undefined) {
      state = { delay: delays.sample(random), until: time + period * random.uniform() };
      this.current.set(link, state);
    } else if (time >= state.until) {
      state.delay = delays.sample(random);
      state.until += period * (1 + Math.floor((time - state.until) / period));
    }
    return state.delay;
  }
}

/** Returns the slow delays of a network, or null if its delays change with every message. */
export function slowDelays(spec: NetworkSpec, endpoints: number, random: RandomStream): SlowDelays | null {
  if (spec.jitterPeriod === undefined) return null;
  const directed = (from: number, to: number): number => from * endpoints + to;
  const paired = (from: number, to: number): number => directed(Math.min(from, to), Math.max(from, to));
  return new SlowDelays(spec.jitterPeriod, random, spec.sharesRoute ? paired : directed);
}
