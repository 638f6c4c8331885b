/**
 * Machines that change nothing: a disk to which nothing is written, a bandwidth where nothing is sent. A study refuses them, because its
 * user would read a result of them into the numbers.
 */
import { DomainError } from "../core/errors.ts";
import { formatQuantity } from "../core/units.ts";
import type { Replication } from "./estimation/task.ts";
import { pointText } from "./own-function.ts";
import type { PointPlan } from "./plan.ts";

/** What may have no effect. */
export type IdlePart = keyof Replication["used"] | "payload";

/** The refusal of one. A caller that has chosen it by default may leave it out, with all others that were idle, and try again. */
export class IdleError extends DomainError {
  readonly part: IdlePart;
  readonly parts: readonly IdlePart[];

  constructor(parts: readonly [IdlePart, ...IdlePart[]], message: string) {
    super(message);
    this.part = parts[0];
    this.parts = parts;
  }
}

/** Points at which a machine is tried that was idle at another one. */
const TRIED = 8;

/** Refuses what is idle at all points of a study: one of them may have a single node, or reads that are served without a message. */
export class IdleMachines {
  private readonly plans: readonly PointPlan[];
  private readonly usedAt = new Map<IdlePart, Promise<boolean>>();

  /** @param allowed parts that may be idle, because the user did not state them */
  constructor(plans: readonly PointPlan[], allowed: readonly IdlePart[] = []) {
    this.plans = plans;
    for (const part of allowed) this.usedAt.set(part, Promise.resolve(true));
  }

  /** @param tryOut a short run of another point; null when it ended early */
  async refuse(
    plan: PointPlan,
    replications: readonly Replication[],
    tryOut: (other: PointPlan) => Promise<Replication | null>,
  ): Promise<void> {
    const { network, disk } = plan.system;
    const idle: (keyof Replication["used"])[] = [];
    for (const part of ["disk", "egress", "ingress"] as const) {
      const isThere = part === "disk" ? disk !== null : network[part] !== null;
      if (!isThere || replications.some(({ used }) => used[part])) continue;
      const elsewhere = this.usedAt.get(part) ?? this.isUsed(part, plan, tryOut);
      this.usedAt.set(part, elsewhere);
      if (!(await elsewhere)) idle.push(part);
    }
    const [first, ...others] = idle;
    if (first !== undefined) throw new IdleError([first, ...others], refusalOf(first, plan));
  }

  private async isUsed(
    part: keyof Replication["used"],
    plan: PointPlan,
    tryOut: (other: PointPlan) => Promise<Replication | null>,
  ): Promise<boolean> {
    const others = this.plans.filter(({ index }) => index !== plan.index);
    const stride = Math.max(1, Math.ceil(others.length / TRIED));
    for (let i = others.length - 1; i >= 0; i -= stride)
      if ((await tryOut(others[i]))?.used[part]) return true;
    return false;
  }
}

function refusalOf(part: keyof Replication["used"], { system, nodes, point }: PointPlan): string {
  const { network, protocol } = system;
  const where = pointText(point);
  if (part === "disk")
    return `study: the disk changes nothing: ${protocol} writes nothing; leave it out${where}`;
  const side = network.egress === network.ingress ? "" : `${part} `;
  const why =
    nodes === 1 ? "one node has no other to send to" : `${protocol} sends nothing between its nodes here`;
  const width = formatQuantity(network[part] ?? 0, "bandwidth");
  return `study: ${side}bandwidth ${width} changes nothing: ${why}; leave it out${where}`;
}
