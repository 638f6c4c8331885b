/** Validates the option `by`, and applies it to the workload of each point. */
import { checkNames, UsageError } from "../../core/errors.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { Grouping, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { PointShape } from "./points.ts";

/** Reads a name, a list of names, or names that are separated by commas. */
export function readGroupings(where: string, given: string | readonly string[]): Grouping[] {
  const names = String(given).split(/\s*,\s*/);
  checkNames(where, "value of by", names, ["site", "kind", "role", "tag"]);
  return [...new Set(names)] as Grouping[];
}

/** @throws UsageError if the workload has no such groups, or if a swept parameter has the name of a grouping */
export function withGroupings(
  workload: WorkloadSpec,
  point: PointShape,
  by: readonly Grouping[] | undefined,
  system: () => SystemSpec,
): WorkloadSpec {
  if (by === undefined) return workload;
  if (!hasClients(workload)) throw new UsageError("study: by has no effect without clients");
  if (by.includes("role") && workload.roles === undefined)
    throw new UsageError(
      "study: by=role needs clients from workload.roles; to separate reads from writes, use by=kind",
    );
  const taken = by.find((name) => Object.hasOwn(point, name));
  if (taken !== undefined)
    throw new UsageError(`study: by=${taken} needs another name for the swept parameter ${taken}`);
  if (!by.includes("tag")) return { ...workload, by };
  return { ...workload, by, tags: protocolNamed(system().protocol).tags ?? ["untagged"] };
}
