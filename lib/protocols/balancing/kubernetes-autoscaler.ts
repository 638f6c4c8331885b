/**
 * The Kubernetes Horizontal Pod Autoscaler (HPA), as it runs without a `behavior` field. Each server is a
 * pod. See pkg/controller/podautoscaler (replica_calculator.go and horizontal.go).
 *
 * Every `scaleInterval` (15 s by default), it recommends ⌈servers · measured/target⌉ from metrics that are
 * `metricAge` old. Within `scaleTolerance` of the target, it recommends the current count, so 63 servers stay
 * at 63 even if 64 are needed.
 * - For a scale-up, starting servers and servers without a metric count as idle.
 * - For a scale-down, starting servers are ignored, and ready servers without a metric count as fully busy.
 *
 * The new count is the highest recommendation in the last `scaleWindow`, but at most max(2 · servers, 4). The
 * initial count is treated as a recommendation. A new server is ready `scaleDelay` after the decision.
 */
import { Autoscaler } from "./autoscaler.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { Fifo } from "./fifo.ts";
import type { ServerView } from "./knowledge.ts";
import { type Scaler, ScalingCounts, type Usage } from "./scaling-counts.ts";
import type { BalancerContext } from "./server-node.ts";

/**
 * Minimum scale-up limit (`scaleUpLimitMinimum` in Kubernetes). One scale-up may increase the fleet to twice
 * its size or to this many servers, whichever is larger.
 */
const SCALE_UP_LIMIT_MINIMUM = 4;
/** Tolerance for floating-point error in times and sums. */
const SLACK = 1e-9;

/** Each server's utilization over one interval. */
interface Metrics {
  readonly at: number;
  readonly byServer: Map<number, number>;
}

interface Recommendation {
  readonly at: number;
  readonly servers: number;
}

export class KubernetesAutoscaler implements Scaler {
  readonly counts: ScalingCounts;
  private readonly ready = new Set<number>();
  /** Servers that are starting, oldest first, with the time at which each will be ready. */
  private readonly starting: { readonly server: number; readonly at: number }[] = [];
  private readonly last = new Map<number, Usage>();
  private collected: Metrics = { at: 0, byServer: new Map() };
  /**
   * Metrics history, oldest first. The oldest entry kept is the most recent sample that is at least
   * `metricAge` old.
   */
  private readonly metrics = new Fifo<Metrics>();
  private recommendations: readonly Recommendation[];
  private readonly settings: BalancerSettings;
  private readonly minimum: number;

  /** @param minimum the smallest number of servers (`minReplicas`) */
  constructor(settings: BalancerSettings, minimum = 1) {
    const { scaleFrom, servers } = settings;
    this.minimum = minimum;
    this.settings = settings;
    this.counts = new ScalingCounts(settings);
    for (let server = 0; server < (scaleFrom === 0 ? servers : scaleFrom); server++) {
      this.ready.add(server);
      this.last.set(server, { busy: 0, at: 0 });
    }
    this.recommendations = [{ at: 0, servers: this.target }];
    this.counts.setBilledServers(this.target, 0);
  }

  get target(): number {
    return this.ready.size + this.starting.length;
  }

  uses(server: number): boolean {
    return this.ready.has(server);
  }

  look(know: ServerView, context: BalancerContext): void {
    const now = know.time;
    const { scaleInterval, metricAge } = this.settings;
    const { byServer } = this.collected;
    if (byServer.size > 0) {
      const mean = [...byServer.values()].reduce((sum, one) => sum + one, 0) / byServer.size;
      this.counts.seen(mean, scaleInterval);
      this.metrics.push(this.collected);
    }
    this.collected = { at: now, byServer: new Map() };
    for (const server of this.ready) context.send(this.settings.dispatchers + server, { kind: "measure" });
    context.setTimer("scale", scaleInterval);
    let current: Metrics | null = null;
    while (this.metrics.length > 0 && this.metrics.first.at <= now - metricAge + SLACK)
      current = this.metrics.shift();
    if (current === null) return;
    this.metrics.unshift(current);
    const recommended = this.recommend(current.byServer);
    if (recommended === null) return;
    const change = this.stabilize(recommended, now) - this.target;
    this.counts.step(change);
    if (change > 0) this.add(change, know, context);
    else if (change < 0) this.remove(-change, know);
    this.counts.setBilledServers(this.target, now);
  }

  handleUsage(server: number, usage: Usage): void {
    const before = this.last.get(server);
    this.last.set(server, usage);
    // A new server's first report only sets the baseline for its busy time. A restarted server's report
    // yields no utilization either, because the restart reset its busy time.
    if (before === undefined || !this.ready.has(server)) return;
    const busy = usage.busy - before.busy;
    const time = usage.at - before.at;
    if (time <= 0 || busy < 0) return;
    this.collected.byServer.set(server, busy / time);
  }

  arrive(know: ServerView, context: BalancerContext): void {
    while (this.starting.length > 0 && this.starting[0].at <= know.time + SLACK) {
      const [{ server }] = this.starting.splice(0, 1);
      this.ready.add(server);
      know.join(server);
      context.send(this.settings.dispatchers + server, { kind: "measure" });
    }
    if (this.starting.length > 0) context.setTimer("scaled", this.starting[0].at - know.time);
  }

  /** Returns the desired number of servers, or null if no ready server has a metric. */
  private recommend(metrics: ReadonlyMap<number, number>): number | null {
    const { scaleTarget, scaleTolerance } = this.settings;
    const known = [...metrics].flatMap(([server, used]) => (this.ready.has(server) ? [used] : []));
    if (known.length === 0) return null;
    const sum = known.reduce((all, one) => all + one, 0);
    const isHigh = sum / known.length > scaleTarget;
    const counted = isHigh ? this.target : this.ready.size;
    const ratio = (sum + (isHigh ? 0 : counted - known.length)) / counted / scaleTarget;
    const isClose = Math.abs(ratio - 1) <= scaleTolerance + SLACK;
    return isClose || ratio > 1 !== isHigh ? this.target : Math.ceil(counted * ratio - SLACK);
  }

  /** Records a recommendation, and returns the highest one in the window, capped by the scale-up limit. */
  private stabilize(recommended: number, now: number): number {
    const { scaleWindow, servers } = this.settings;
    const recent = this.recommendations.filter(({ at }) => at > now - scaleWindow);
    this.recommendations = [...recent, { at: now, servers: recommended }];
    const highest = this.recommendations.reduce((top, one) => Math.max(top, one.servers), this.minimum);
    return Math.min(highest, servers, Math.max(2 * this.target, SCALE_UP_LIMIT_MINIMUM));
  }

  private add(count: number, know: ServerView, context: BalancerContext): void {
    const { servers, scaleDelay } = this.settings;
    const taken = new Set([...this.ready, ...this.starting.map(({ server }) => server)]);
    const wasEmpty = this.starting.length === 0;
    for (let server = 0, left = count; server < servers && left > 0; server++) {
      if (taken.has(server)) continue;
      this.starting.push({ server, at: know.time + scaleDelay });
      this.last.delete(server);
      left--;
    }
    if (wasEmpty) context.setTimer("scaled", scaleDelay);
  }

  /** Removes servers in this order: starting ones (newest first), ejected ones, and then the rest. */
  private remove(count: number, know: ServerView): void {
    const order = [...this.ready].sort(
      (a, b) => Number(know.isMember(a)) - Number(know.isMember(b)) || b - a,
    );
    for (let left = count; left > 0; left--) {
      if (this.starting.pop() !== undefined) continue;
      const server = order.shift() as number;
      this.ready.delete(server);
      know.leave(server);
    }
  }
}

/** Creates the autoscaler selected by the `autoscaler` setting. */
export const scalerOf = (settings: BalancerSettings): Scaler =>
  settings.autoscaler === "kubernetes" ? new KubernetesAutoscaler(settings) : new Autoscaler(settings);
