/**
 * Detects hardware settings that have no effect, such as a disk that is never written or a bandwidth limit on
 * an unused link. A study rejects them, because the user would wrongly assume that the results reflect them.
 */
import { DomainError } from "../../core/errors.ts";
import { formatQuantity } from "../../core/units.ts";
import type { PointPlan } from "./plan.ts";
import { pointText } from "./point-function.ts";

type Resource = Exclude<IdlePart, "payload">;

/** The resources that one run used. */
interface Usage {
  readonly used: Readonly<Record<Resource, boolean>>;
}

/** A setting that may turn out to have no effect. */
export type IdlePart = "disk" | "egress" | "ingress" | "payload";

/**
 * The error for settings that have no effect. A caller that supplied them as defaults can remove all of
 * `parts` and retry.
 */
export class IdleError extends DomainError {
  readonly part: IdlePart;
  readonly parts: readonly IdlePart[];

  constructor(parts: readonly [IdlePart, ...IdlePart[]], message: string) {
    super(message);
    this.part = parts[0];
    this.parts = parts;
  }
}

/** Maximum number of other points to probe when a resource is unused at one point. */
const MAX_PROBED_POINTS = 8;

/**
 * Rejects hardware settings that have no effect, such as a disk that is never written. A setting is rejected
 * only if its resource is unused at every sweep point that was probed. A single point may leave the resource
 * unused for good reason, such as having one node or serving all reads locally.
 */
export class IdleMachines {
  private readonly plans: readonly PointPlan[];
  private readonly usedAt = new Map<IdlePart, Promise<boolean>>();

  /** @param allowed resources that may be unused, because they are defaults that the user did not set */
  constructor(plans: readonly PointPlan[], allowed: readonly IdlePart[] = []) {
    this.plans = plans;
    for (const part of allowed) this.usedAt.set(part, Promise.resolve(true));
  }

  /**
   * Throws an IdleError if a resource is unused both at this sweep point and at the other points that are
   * probed.
   *
   * @param probe simulates a short run of another point, and returns null if the run ended early
   */
  async refuse(
    plan: PointPlan,
    summaries: readonly Usage[],
    probe: (other: PointPlan) => Promise<Usage | null>,
  ): Promise<void> {
    const { network, disk } = plan.system;
    const idle: Resource[] = [];
    for (const part of ["disk", "egress", "ingress"] as const) {
      const isConfigured = part === "disk" ? disk !== null : network[part] !== null;
      if (!isConfigured || summaries.some((usage) => uses(usage, part, plan))) continue;
      const elsewhere = this.usedAt.get(part) ?? this.isUsed(part, plan, probe);
      this.usedAt.set(part, elsewhere);
      if (!(await elsewhere)) idle.push(part);
    }
    const [first, ...others] = idle;
    if (first !== undefined) throw new IdleError([first, ...others], unusedResourceMessage(first, plan));
  }

  private async isUsed(
    part: Resource,
    plan: PointPlan,
    probe: (other: PointPlan) => Promise<Usage | null>,
  ): Promise<boolean> {
    const others = this.plans.filter(({ index }) => index !== plan.index);
    const stride = Math.max(1, Math.ceil(others.length / MAX_PROBED_POINTS));
    for (let i = others.length - 1; i >= 0; i -= stride)
      if (uses(await probe(others[i]), part, others[i])) return true;
    return false;
  }
}

/** Whether a run used a resource. One bandwidth for both directions has an effect if either direction was used. */
function uses(usage: Usage | null, part: Resource, { system: { network } }: PointPlan): boolean {
  if (usage === null) return false;
  const { used } = usage;
  return part !== "disk" && network.egress === network.ingress ? used.egress || used.ingress : used[part];
}

function unusedResourceMessage(part: Resource, { system, nodes, point }: PointPlan): string {
  const { network, protocol } = system;
  const where = pointText(point);
  if (part === "disk")
    return `study: the disk has no effect because ${protocol} never writes to it; remove it${where}`;
  const side = network.egress === network.ingress ? "" : `${part} `;
  const why =
    nodes === 1
      ? "there is only one node"
      : `${protocol} sends no messages between nodes in this configuration`;
  const width = formatQuantity(network[part] ?? 0, "bandwidth");
  return `study: ${side}bandwidth ${width} has no effect because ${why}; remove it${where}`;
}
