/** Validates the node count of a protocol with two roles. */
import { DomainError } from "../../core/errors.ts";

/** Throws a `DomainError` unless `nodes` is `count` plus `servers`, with at least one server. */
export function checkRoleCounts(
  where: string,
  [role, count]: readonly [role: string, count: number],
  servers: number,
  nodes: number,
): void {
  const least = Math.max(1, servers);
  if (servers >= 1 && count + least === nodes) return;
  throw new DomainError(
    `${where}: nodes must be ${count + least} (${role} ${count} + servers ${least}), got ${nodes}`,
  );
}
