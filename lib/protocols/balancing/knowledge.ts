/**
 * A dispatcher's view of its servers: their load, which ones are in rotation, and which are in slow start.
 */
import type { RandomStream } from "../../core/random.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { policyNamed } from "./policies/index.ts";
import type { Policy, View } from "./policies/policy.ts";
import { speedOf } from "./server-node.ts";

/**
 * Maximum number of times that the policy picks a server for one request. A server in slow start may be
 * passed over, in which case the policy picks again. The last pick is always accepted.
 */
const SLOW_START_TRIES = 8;

export class ServerView implements View {
  readonly settings: BalancerSettings;
  readonly random: RandomStream;
  readonly servers: number;
  readonly members: number[] = [];
  readonly load: Int32Array;
  readonly outstanding: Int32Array;
  readonly policy: Policy;
  /** The dispatcher's local time. Callers must update it before each use. */
  time = 0;
  private readonly memberIndex: Int32Array;
  /** The time at which each server entered the rotation, or −∞ for the initial servers. */
  private readonly since: Float64Array;
  private readonly reportedLength: Int32Array;
  private readonly sentSince: Int32Array;
  private readonly own: boolean;
  private readonly countOwn: boolean;

  constructor(settings: BalancerSettings, random: RandomStream, members: number) {
    const { servers } = settings;
    this.settings = settings;
    this.random = random;
    this.servers = servers;
    this.outstanding = new Int32Array(servers);
    this.own = settings.information === "own";
    this.countOwn = settings.countOwn;
    this.load = this.own ? this.outstanding : new Int32Array(servers);
    this.reportedLength = new Int32Array(servers);
    this.sentSince = new Int32Array(servers);
    this.since = new Float64Array(servers).fill(Number.NEGATIVE_INFINITY);
    this.memberIndex = new Int32Array(servers).fill(-1);
    for (let server = 0; server < members; server++) this.enter(server);
    this.policy = policyNamed(settings.policy).create(this);
  }

  now(): number {
    return this.time;
  }

  speed(server: number): number {
    return speedOf(server, this.settings);
  }

  isMember(server: number): boolean {
    return this.memberIndex[server] >= 0;
  }

  join(server: number): void {
    if (this.isMember(server)) return;
    this.enter(server);
    this.since[server] = this.time;
    this.policy.membersChanged?.();
  }

  leave(server: number): void {
    const at = this.memberIndex[server];
    if (at < 0) return;
    const last = this.members.pop() as number;
    if (last !== server) {
      this.members[at] = last;
      this.memberIndex[last] = at;
    }
    this.memberIndex[server] = -1;
    if (this.members.length > 0) this.policy.membersChanged?.();
  }

  /** Records that an attempt was sent to a server. */
  sent(server: number): void {
    this.outstanding[server]++;
    if (this.own) this.policy.loaded?.(server);
    else if (this.countOwn) {
      this.sentSince[server]++;
      this.updateLoad(server);
    }
  }

  /** Records that an attempt has finished or been abandoned. */
  over(server: number): void {
    this.outstanding[server]--;
    if (this.own) this.policy.loaded?.(server);
  }

  report(server: number, length: number): void {
    this.reportedLength[server] = length;
    this.sentSince[server] = 0;
    this.updateLoad(server);
  }

  private updateLoad(server: number): void {
    if (this.own) return;
    this.load[server] = this.reportedLength[server] + this.sentSince[server];
    this.policy.loaded?.(server);
  }

  private enter(server: number): void {
    this.memberIndex[server] = this.members.length;
    this.members.push(server);
  }

  /**
   * Whether to accept the server that the policy picked. While a server is in slow start, its probability of
   * being accepted rises linearly from 0 to 1.
   */
  accepts(server: number, attempt: number): boolean {
    const { slowStart } = this.settings;
    if (slowStart === 0 || attempt >= SLOW_START_TRIES) return true;
    const share = (this.time - this.since[server]) / slowStart;
    return share >= 1 || this.random.uniform() < share;
  }
}
