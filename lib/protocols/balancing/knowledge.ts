/**
 * A dispatcher's view of its servers: their load, which ones are in rotation, and which are in slow start.
 */
import type { RandomStream } from "../../core/random/random.ts";
import type { Operation } from "../../simulation/protocol.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { policyNamed } from "./policies/index.ts";
import type { Policy, View } from "./policies/policy.ts";
import { WEIGHTED } from "./policies/weighted.ts";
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
  /** Available backup servers that are not in rotation, because another server is available. */
  readonly standby = new Set<number>();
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
    for (let server = 0; server < members; server++)
      if (this.isBackup(server)) this.standby.add(server);
      else this.enter(server);
    const { policy, weights } = settings;
    this.policy = weights.length > 0 ? WEIGHTED[policy](this) : policyNamed(policy).create(this);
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

  /** Whether a server is available, and is not the only one that is. */
  mayLeave(server: number): boolean {
    return (this.isMember(server) || this.standby.has(server)) && this.members.length + this.standby.size > 1;
  }

  join(server: number): void {
    if (this.isMember(server)) return;
    const isOnBackups = this.members.length === 0 || this.isBackup(this.members[0]);
    if (this.isBackup(server) && !isOnBackups) {
      this.standby.add(server);
      return;
    }
    if (!this.isBackup(server) && isOnBackups)
      for (const backup of [...this.members]) {
        this.remove(backup);
        this.standby.add(backup);
      }
    this.enter(server);
    this.since[server] = this.time;
    this.policy.membersChanged?.();
  }

  leave(server: number): void {
    this.standby.delete(server);
    if (!this.isMember(server)) return;
    this.remove(server);
    if (this.members.length === 0) {
      for (const backup of this.standby) this.enter(backup);
      this.standby.clear();
    }
    if (this.members.length > 0) this.policy.membersChanged?.();
  }

  /** Whether a server is below `serverLimit`. */
  hasRoom(server: number): boolean {
    const { serverLimit } = this.settings;
    return serverLimit === 0 || this.outstanding[server] < serverLimit;
  }

  /** Whether every server in rotation is at `serverLimit`. */
  isFull(): boolean {
    return (
      this.settings.serverLimit > 0 &&
      this.members.length > 0 &&
      !this.members.some((server) => this.hasRoom(server))
    );
  }

  /** Returns an available server, possibly a backup, that a request has not tried. */
  untried(tried: readonly number[]): number | undefined {
    return [...this.members, ...this.standby].find((server) => !tried.includes(server));
  }

  /**
   * Picks a server for a request that is passed on, without using up a turn of round robin, as in nginx.
   * Otherwise, a dead server's turn would come again at once. Returns undefined under other policies.
   */
  private outOfTurn(tried: readonly number[]): number | undefined {
    const { nextServer, policy } = this.settings;
    if (nextServer === "never" || !policy.endsWith("round-robin")) return undefined;
    const suitable = this.members.filter((server) => this.suits(server, tried));
    return suitable.length === 0 ? undefined : suitable[this.random.integer(suitable.length)];
  }

  /** Picks a server with the policy. If possible, avoids full servers and those that the request has tried. */
  choose(operation: Operation, tried: readonly number[] | null): number {
    const { members, policy } = this;
    const retry = tried === null || tried.length === 0 ? undefined : this.outOfTurn(tried);
    if (retry !== undefined) return retry;
    let server = policy.choose(operation);
    for (let attempt = 0; !this.accepts(server, attempt); attempt++) server = policy.choose(operation);
    if (this.suits(server, tried)) return server;
    for (let attempt = 0; attempt < 4; attempt++) {
      server = policy.choose(operation);
      if (this.suits(server, tried)) return server;
    }
    const from = this.random.integer(members.length);
    for (let i = 0; i < members.length; i++) {
      const other = members[(from + i) % members.length];
      if (this.suits(other, tried)) return other;
    }
    const backup = this.settings.nextServer === "never" ? undefined : this.untried(tried ?? []);
    if (backup !== undefined && this.hasRoom(backup)) return backup;
    return this.hasRoom(server) ? server : (members.find((other) => this.hasRoom(other)) ?? server);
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

  private suits(server: number, tried: readonly number[] | null): boolean {
    return this.hasRoom(server) && (tried === null || !tried.includes(server));
  }

  private isBackup(server: number): boolean {
    return server >= this.servers - this.settings.backups;
  }

  private remove(server: number): void {
    const at = this.memberIndex[server];
    const last = this.members.pop() as number;
    if (last !== server) {
      this.members[at] = last;
      this.memberIndex[last] = at;
    }
    this.memberIndex[server] = -1;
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
