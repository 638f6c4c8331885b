/** Processor sharing: all jobs run at once. With more jobs than slots, each runs that much slower. */
import type { Grant } from "./grant.ts";
import { ProcessMistake } from "./model.ts";
import type { QueueHost } from "./monitored.ts";
import { Resource, type ResourceOptions } from "./resources.ts";

/** Its `requests` are the running jobs, sorted by `endsAt`, which is the `progress` at which each will end. */
export class SharedResource<Job> extends Resource<Job> {
  /** The service that a job would have had since the resource was last empty, and the time at which that was so. */
  private progress = 0;
  private updatedAt = 0;
  private speed = 1;
  private plans = 0;

  constructor(host: QueueHost, name: string, slots: number, options: ResourceOptions<Job>) {
    super(host, name, slots, options);
    const idle = (["enqueue", "dequeue", "amount", "preempt"] as const).find((key) => options[key]);
    if (idle)
      throw new ProcessMistake(`${name} shares its slots equally, so it cannot have the option ${idle}`);
  }

  protected override get whyTimed(): string {
    return "shares its slots, so it needs the length of each job; write use(time)";
  }

  override get busy(): number {
    return Math.min(this.used, this.size);
  }

  override get waiting(): number {
    return this.used - this.busy;
  }

  override get queue(): readonly never[] {
    return [];
  }

  private advance(): void {
    const { now } = this.host.scheduler;
    this.progress = this.requests.length === 0 ? 0 : this.progress + this.speed * (now - this.updatedAt);
    this.updatedAt = now;
  }

  override join(grant: Grant): void {
    if (!this.admits(grant, this.used < this.size)) return;
    this.advance();
    grant.endsAt = this.progress + (grant.seconds as number);
    this.requests.insert(
      this.requests.countLeading(({ endsAt }) => endsAt <= grant.endsAt),
      grant,
    );
    this.occupy(grant);
    this.serve();
  }

  /** A job's wait is the time that it lost by sharing. It then counts as having waited first. */
  protected override vacate(grant: Grant): void {
    this.advance();
    const served = (grant.seconds as number) - Math.max(0, grant.endsAt - this.progress);
    grant.grantedAt = Math.max(grant.since, this.updatedAt - served || 0);
    this.noteWait(grant, grant.grantedAt - grant.since);
    this.requests.remove(grant);
    super.vacate(grant);
  }

  /** Plans the next departure, in place of any earlier plan. */
  protected override serve(): void {
    const plan = ++this.plans;
    const { first } = this.requests;
    this.advance();
    this.update();
    if (first === undefined) return;
    this.speed = this.busy / this.used;
    const fire = (): void => {
      if (plan !== this.plans) return;
      this.end(first, "released");
      first.wake(true);
    };
    this.host.scheduler.after(Math.max(0, first.endsAt - this.progress) / this.speed, { fire });
  }
}
