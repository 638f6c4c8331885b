/** A resource at which an urgent job takes the slots of less urgent ones. */
import { checkNames } from "../../core/errors.ts";
import type { Grant } from "./grant.ts";
import type { QueueHost } from "./monitored.ts";
import { byPriority, Resource, type ResourceOptions } from "./resources.ts";

export class PreemptiveResource<Job> extends Resource<Job> {
  private readonly policy: string;

  constructor(host: QueueHost, name: string, slots: number, options: ResourceOptions<Job>) {
    super(host, name, slots, options);
    this.policy = options.preempt === true ? "resume" : String(options.preempt);
    checkNames(`resource ${name}`, "kind of preemption", [this.policy], ["resume", "restart", "interrupt"]);
  }

  protected override get whyTimed(): string | null {
    return this.policy === "interrupt"
      ? null
      : `can ${this.policy} only a job of a known length; write use(time, job), or choose preempt: "interrupt"`;
  }

  override join(grant: Grant): void {
    const { requests } = this;
    const isNext = requests.length === 0 || byPriority(grant, requests.first) < 0;
    if (!isNext || !this.makeRoom(grant)) {
      super.join(grant);
      return;
    }
    this.admits(grant, true);
    this.grant(grant);
    this.serve();
  }

  /** Evicts the least urgent and then the latest holders, if that frees enough slots. */
  private makeRoom(grant: Grant): boolean {
    let missing = this.used + grant.amount - this.size;
    if (missing <= 0 || (grant.job as { preempt?: unknown } | undefined)?.preempt === false) return false;
    const { holders } = this;
    const weaker = [
      ...holders
        .filter((one) => !this.isFinished(one) && byPriority(one, grant) > 0)
        .sort((a, b) => byPriority(a, b) || a.since - b.since),
      ...holders.filter((one) => this.isFinished(one)),
    ];
    let first = weaker.length;
    while (missing > 0 && first > 0) missing -= weaker[--first].amount;
    if (missing > 0) return false;
    // An interrupt withdraws other waits, and the queue must not get these slots meanwhile.
    this.used += grant.amount;
    for (const victim of weaker.slice(first).reverse())
      if (victim.state === "held") this.evict(victim, grant);
    this.used -= grant.amount;
    return true;
  }

  /** Whether a job's time is up at this very instant, apart from rounding. */
  private isFinished({ seconds, endsAt }: Grant): boolean {
    return seconds !== null && endsAt <= this.host.scheduler.now * (1 + 1e-12);
  }

  private evict(victim: Grant, by: Grant): void {
    if (this.isFinished(victim)) {
      this.end(victim, "released");
      victim.wake(true);
      return;
    }
    const { now, tracer } = this.host.scheduler;
    if (this.policy === "interrupt") {
      victim.state = "revoked";
      this.vacate(victim);
      tracer?.moves(victim, null);
      victim.owner.throwAtWait(
        `a job of ${this.name} was preempted`,
        { by: by.job, since: victim.grantedAt },
        victim,
      );
      return;
    }
    super.vacate(victim);
    victim.served += now - victim.grantedAt;
    this.enqueue(
      victim,
      this.requests.countLeading((one) => (byPriority(one, victim) || one.since - victim.since) < 0),
    );
  }

  protected override grant(grant: Grant): void {
    if (this.policy === "interrupt") {
      grant.endsAt = this.host.scheduler.now + (grant.seconds ?? 0);
      super.grant(grant);
      return;
    }
    const left = Math.max(0, (grant.seconds as number) - (this.policy === "resume" ? grant.served : 0));
    this.occupy(grant);
    grant.endsAt = grant.grantedAt + left;
    this.host.scheduler.after(left, grant);
  }

  /** The wait of a job that comes back includes all of its stays in the queue. */
  protected override vacate(grant: Grant): void {
    super.vacate(grant);
    if (this.policy !== "interrupt")
      this.noteWait(grant, Math.max(0, grant.grantedAt - grant.since - grant.served));
  }
}
