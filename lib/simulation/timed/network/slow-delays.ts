/** Link delays that vary slowly: each direction of a link keeps its delay for a period, and then draws a new one. */
import type { Distribution } from "../../../core/distributions.ts";
import type { RandomStream } from "../../../core/random/random.ts";

export class SlowDelays {
  private readonly period: number;
  private readonly random: RandomStream;
  private readonly current = new Map<number, { delay: number; until: number }>();

  constructor(period: number, random: RandomStream) {
    this.period = period;
    this.random = random;
  }

  /**
   * Returns a link's delay at `time`. Each link's periods start at a random phase.
   *
   * @param link a number that identifies the sender and the receiver
   */
  delayAt(link: number, time: number, delays: Distribution): number {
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
