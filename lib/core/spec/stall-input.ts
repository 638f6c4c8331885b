/** Reads a description of a node's stalls. */
import { type DistributionInput, toDistribution } from "../distributions.ts";
import { DomainError, show } from "../errors.ts";
import { formatQuantity, parseQuantity, type TimeInput } from "../units.ts";
import type { StallSpec } from "./system.ts";

type StallInput = string | { readonly lasts: DistributionInput; readonly every: TimeInput };

/** Shortest mean time between stalls, in seconds. A run draws every stall, even on an idle node. */
const MIN_STALL_INTERVAL = 1e-3;

/** Validates stalls, which are an object or a text such as `20 ms every 5 s`. */
export function stallsOf(where: string, given: StallInput): StallSpec {
  const parts = typeof given === "object" ? [given?.lasts, given?.every] : String(given).split(/\s+every\s+/);
  if (parts.length !== 2 || parts.includes(undefined as never))
    throw new DomainError(
      `${where} must give a duration and an interval, such as "20 ms every 5 s", got ${show(given)}`,
    );
  const lasts = toDistribution(where, parts[0]);
  if (lasts.minimum < 0) throw new DomainError(`${where} must last >= 0 s, got ${lasts.describe()}`);
  const every = parseQuantity(where, parts[1] as TimeInput, "time");
  const least = Math.max(MIN_STALL_INTERVAL, 2 * lasts.mean);
  if (!(every >= least && Number.isFinite(every)))
    throw new DomainError(
      `${where} must be at least ${formatQuantity(least, "time")} apart (1 ms, and twice their mean duration), got every ${formatQuantity(every, "time")}`,
    );
  return { lasts: lasts.spec, every };
}
