/**
 * An autoscaler that sizes the fleet to bring the measured utilization to a target.
 *
 * It uses the formula of the Kubernetes Horizontal Pod Autoscaler (HPA): desired = ⌈current ·
 * measured/target⌉, with no change within `scaleTolerance` of the target. It omits the HPA's delays (see
 * `kubernetes-autoscaler.ts`). New servers are ready `scaleDelay` after a scale-up, and no further decision
 * is made until then. Surplus servers stop receiving requests immediately and drain their queues.
 *
 * The servers measure their own utilization, so it includes work for clients that have timed out and requests
 * that outlast an interval. A server that does not report before the next interval counts as being at the
 * target for a scale-down, and as idle for a scale-up.
 */
import type { BalancerSettings } from "./balancer-settings.ts";
import type { ServerView } from "./knowledge.ts";
import { type Scaler, ScalingCounts, type Usage } from "./scaling-counts.ts";
import type { BalancerContext } from "./server-node.ts";

const AT_START: Usage = { busy: 0, at: 0 };

export class Autoscaler implements Scaler {
  readonly counts: ScalingCounts;
  /** Number of servers that are in use or starting up. */
  target: number;
  /** Servers in use, including those that are temporarily ejected. */
  private readonly inUse = new Set<number>();
  private readonly last = new Map<number, Usage>();
  /** Utilization over the last interval, for each server that has reported. */
  private readonly measured = new Map<number, number>();
  private isCollecting = false;
  private readonly settings: BalancerSettings;

  constructor(settings: BalancerSettings) {
    this.settings = settings;
    this.counts = new ScalingCounts(settings);
    this.target = settings.scaleFrom === 0 ? settings.servers : settings.scaleFrom;
    for (let server = 0; server < this.target; server++) this.inUse.add(server);
    this.counts.setBilledServers(this.target, 0);
  }

  uses(server: number): boolean {
    return this.inUse.has(server);
  }

  /**
   * Starts a round of metrics collection. The decision is made once all servers have reported or the next
   * round starts.
   */
  look(know: ServerView, context: BalancerContext): void {
    this.decide(know, context);
    this.measured.clear();
    this.isCollecting = true;
    for (const server of this.inUse) this.requestUsage(server, context);
    context.setTimer("scale", this.settings.scaleInterval);
  }

  handleUsage(server: number, usage: Usage, know: ServerView, context: BalancerContext): void {
    const before = this.last.get(server) ?? AT_START;
    this.last.set(server, usage);
    const busy = usage.busy - before.busy;
    const time = usage.at - before.at;
    // Skip a server that has restarted, because its busy time has been reset.
    if (!this.isCollecting || !this.inUse.has(server) || time <= 0 || busy < 0) return;
    this.measured.set(server, busy / time);
    if (this.measured.size === this.inUse.size) this.decide(know, context);
  }

  /**
   * Adds the new servers to the pool once they are ready, and records their initial busy time as the baseline
   * for measuring utilization.
   */
  arrive(know: ServerView, context: BalancerContext): void {
    for (let server = 0; server < this.settings.servers && this.inUse.size < this.target; server++) {
      if (this.inUse.has(server)) continue;
      this.inUse.add(server);
      know.join(server);
      this.requestUsage(server, context);
    }
  }

  private requestUsage(server: number, context: BalancerContext): void {
    context.send(this.settings.dispatchers + server, { kind: "measure" });
  }

  private decide(know: ServerView, context: BalancerContext): void {
    const { servers, scaleTarget, scaleDelay, scaleTolerance, scaleInterval } = this.settings;
    const { size } = this.inUse;
    if (!this.isCollecting) return;
    this.isCollecting = false;
    if (this.target > size || this.measured.size === 0) return;
    const sum = [...this.measured.values()].reduce((all, one) => all + one, 0);
    const isHigh = sum / this.measured.size > scaleTarget;
    this.counts.seen(sum / this.measured.size, scaleInterval);
    const seen = (sum + (isHigh ? 0 : (size - this.measured.size) * scaleTarget)) / size;
    if (Math.abs(seen / scaleTarget - 1) <= scaleTolerance || seen > scaleTarget !== isHigh) return;
    this.target = Math.min(servers, Math.max(1, Math.ceil((size * seen) / scaleTarget)));
    this.counts.step(this.target - size);
    this.counts.setBilledServers(this.target, know.time);
    if (this.target > size) context.setTimer("scaled", scaleDelay);
    else this.remove(know);
  }

  /** Removes surplus servers. Ejected ones go first, so that at least one usable server remains. */
  private remove(know: ServerView): void {
    const order = [...this.inUse].sort(
      (a, b) => Number(know.isMember(a)) - Number(know.isMember(b)) || b - a,
    );
    for (const server of order.slice(0, this.inUse.size - this.target)) {
      this.inUse.delete(server);
      know.leave(server);
    }
  }
}
