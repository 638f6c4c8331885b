/**
 * Active health checks. A dispatcher probes every server periodically and routes requests only to healthy
 * servers.
 *
 * The rules follow HAProxy (`inter`, `fall`, `rise`). A server is marked down after `checkFall` consecutive
 * failures, and up again after `checkRise` consecutive successes. A server that fails its very first check is
 * marked down at once (`init-state up`). A check fails if no reply arrives within one interval, and the next
 * check is sent one interval later. With the defaults, an unresponsive server is therefore detected after 5
 * to 6 intervals.
 */
import type { BalancerSettings } from "./balancer-settings.ts";
import type { ServerView } from "./knowledge.ts";
import type { BalancerContext } from "./server-node.ts";

/** Relative allowance for a timer that fires early by rounding. */
const ROUNDING = 1e-9;

export class HealthChecks {
  /** Servers that are marked down. */
  readonly down = new Set<number>();
  private readonly settings: BalancerSettings;
  private readonly isOutstanding: Uint8Array;
  /** Each server's current streak: consecutive successes if positive, consecutive failures if negative. */
  private readonly streak: Int32Array;
  /** Number of rounds of checks so far, and the local time of the latest. */
  private rounds = 0;
  private lookedAt = 0;

  constructor(settings: BalancerSettings) {
    this.settings = settings;
    this.isOutstanding = new Uint8Array(settings.servers);
    this.streak = new Int32Array(settings.servers);
  }

  /**
   * Runs once per interval. Fails the checks that are still outstanding, and sends new checks to the other
   * servers.
   */
  look(know: ServerView, context: BalancerContext): void {
    const { servers, dispatchers, checkInterval } = this.settings;
    // The first period can be short, and a check has a whole interval for its reply.
    const isEarly =
      this.rounds++ === 1 && context.localTime() - this.lookedAt < checkInterval * (1 - ROUNDING);
    this.lookedAt = context.localTime();
    for (let server = 0; server < servers; server++) {
      if (this.isOutstanding[server] === 1) {
        if (isEarly) continue;
        this.isOutstanding[server] = 0;
        this.failed(server, know);
      } else {
        this.isOutstanding[server] = 1;
        context.send(dispatchers + server, { kind: "check" });
      }
    }
    context.setTimer("check", checkInterval, "periodic");
  }

  /** Records a successful check. Returns true if the server is marked up again as a result. */
  answered(server: number): boolean {
    this.isOutstanding[server] = 0;
    this.streak[server] = Math.max(0, this.streak[server]) + 1;
    return this.streak[server] >= this.settings.checkRise && this.down.delete(server);
  }

  /** Fails the outstanding check, if any, because the server's host refused the connection. */
  refused(server: number, know: ServerView): void {
    if (this.isOutstanding[server] === 0) return;
    this.isOutstanding[server] = 0;
    this.failed(server, know);
  }

  private failed(server: number, know: ServerView): void {
    const needed = this.streak[server] === 0 ? 1 : this.settings.checkFall;
    this.streak[server] = Math.min(0, this.streak[server]) - 1;
    // Never remove the last server, or every request would be rejected.
    if (-this.streak[server] < needed || !know.mayLeave(server)) return;
    this.down.add(server);
    know.leave(server);
  }
}
