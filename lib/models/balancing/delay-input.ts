/** The response-time input shared by the fan-out and hedging models. */
import { type Distribution, type DistributionInput, toDistribution } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import type { StructuredInput } from "../../formula/model.ts";

/** The response time of one server. Accepts any nonnegative distribution with a finite mean. */
export const RESPONSE: StructuredInput<Distribution, DistributionInput> = {
  kind: "structured",
  type: "distribution",
  tex: "X",
  meaning: "response time of one server",
  unit: "s",
  read(where, given) {
    const delay = toDistribution(where, given);
    if (delay.minimum < 0) throw new DomainError(`${where} must be >= 0 s, got ${delay.describe()}`);
    if (!Number.isFinite(delay.mean))
      throw new DomainError(`${where} must have a finite mean, got ${delay.describe()}`);
    return delay;
  },
};
