/**
 * An autoscaler: as many servers as bring the measured utilisation to its target, some time after they were ordered.
 *
 * The rule of Kubernetes' Horizontal Pod Autoscaler without its delays (kubernetes-autoscaler.ts has them): wanted = ⌈in use ·
 * measured/target⌉, no change while within a tenth of the target. New servers are ready `scaleDelay` after the order; surplus ones leave
 * at once, and finish what they have. One order at a time.
 *
 * Utilisation is what the servers measure, and not what clients had answers for: a server is busy, too, with work whose client gave up,
 * and with a request that takes longer than the interval. A server that does not answer until the next look is counted as at
 * the target where the others would have servers removed, and as idle where they would have some added.
 */
import type { BalancerSettings } from "./balancer-settings.ts";
import type { Knowledge } from "./knowledge.ts";
import { type Scaler, ScalingCounts, type Usage } from "./scaling-counts.ts";
import type { BalancerContext } from "./server-node.ts";

const AT_START: Usage = { busy: 0, at: 0 };

export class Autoscaler implements Scaler {
  readonly counts: ScalingCounts;
  /** Servers in use, or ordered. */
  target: number;
  /** Servers in use: all that requests may go to, and those that are ejected for now. */
  private readonly inUse = new Set<number>();
  private readonly last = new Map<number, Usage>();
  /** Utilisation by server since the look before, of those that have answered. */
  private readonly measured = new Map<number, number>();
  private isLooking = false;
  private readonly settings: BalancerSettings;

  constructor(settings: BalancerSettings) {
    this.settings = settings;
    this.counts = new ScalingCounts(settings);
    this.target = settings.scaleFrom === 0 ? settings.servers : settings.scaleFrom;
    for (let server = 0; server < this.target; server++) this.inUse.add(server);
    this.counts.pay(this.target, 0);
  }

  uses(server: number): boolean {
    return this.inUse.has(server);
  }

  /** An interval has ended: asks the servers how busy they were, and decides once all have answered or the next one ends. */
  look(know: Knowledge, context: BalancerContext): void {
    this.decide(know, context);
    this.measured.clear();
    this.isLooking = true;
    for (const server of this.inUse) this.ask(server, context);
    context.setTimer("scale", this.settings.scaleInterval);
  }

  hear(server: number, usage: Usage, know: Knowledge, context: BalancerContext): void {
    const before = this.last.get(server) ?? AT_START;
    this.last.set(server, usage);
    const [busy, time] = [usage.busy - before.busy, usage.at - before.at];
    // A server that has restarted counts from 0 again.
    if (!this.isLooking || !this.inUse.has(server) || time <= 0 || busy < 0) return;
    this.measured.set(server, busy / time);
    if (this.measured.size === this.inUse.size) this.decide(know, context);
  }

  /** The ordered servers are ready, and measured from now on. */
  arrive(know: Knowledge, context: BalancerContext): void {
    for (let server = 0; server < this.settings.servers && this.inUse.size < this.target; server++) {
      if (this.inUse.has(server)) continue;
      this.inUse.add(server);
      know.join(server);
      this.ask(server, context);
    }
  }

  private ask(server: number, context: BalancerContext): void {
    context.send(this.settings.dispatchers + server, { kind: "measure" });
  }

  private decide(know: Knowledge, context: BalancerContext): void {
    const { servers, scaleTarget, scaleDelay, scaleTolerance, scaleInterval } = this.settings;
    const { size } = this.inUse;
    if (!this.isLooking) return;
    this.isLooking = false;
    if (this.target > size || this.measured.size === 0) return;
    const sum = [...this.measured.values()].reduce((all, one) => all + one, 0);
    const isHigh = sum / this.measured.size > scaleTarget;
    this.counts.seen(sum / this.measured.size, scaleInterval);
    const seen = (sum + (isHigh ? 0 : (size - this.measured.size) * scaleTarget)) / size;
    if (Math.abs(seen / scaleTarget - 1) <= scaleTolerance || seen > scaleTarget !== isHigh) return;
    this.target = Math.min(servers, Math.max(1, Math.ceil((size * seen) / scaleTarget)));
    this.counts.step(this.target - size);
    this.counts.pay(this.target, know.time);
    if (this.target > size) context.setTimer("scaled", scaleDelay);
    else this.remove(know);
  }

  /** Removes the surplus: ejected servers first, so that one is left that requests may go to. */
  private remove(know: Knowledge): void {
    const order = [...this.inUse].sort(
      (a, b) => Number(know.isMember(a)) - Number(know.isMember(b)) || b - a,
    );
    for (const server of order.slice(0, this.inUse.size - this.target)) {
      this.inUse.delete(server);
      know.leave(server);
    }
  }
}
