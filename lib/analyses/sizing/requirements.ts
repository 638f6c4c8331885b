/** Parses sizing targets (SLOs), such as `clientLatency.p99 <= 100 ms`. */
import { DomainError, show, UsageError } from "../../core/errors.ts";
import { type Dimension, formatInline, parseQuantity } from "../../core/units.ts";
import {
  type MeasureReference,
  metricInfo,
  quantileOfLabel,
  readMetric,
  referenceText,
  shownReference,
} from "../../measure/metrics/metrics.ts";
import { findProtocol } from "../../protocols/index.ts";
import { profileOf } from "../../simulation/profile.ts";

/**
 * The targets (SLOs) that a system must meet. Give a string such as `"clientLatency.p99 <= 100 ms"`, an array
 * of such strings, or an object such as `{ "clientLatency.p99": ms(100) }`. A limit without an operator is a minimum
 * if a higher value is better, as for the capacity or a hit rate, and a maximum if a lower one is. Other metrics need an operator.
 */
export type Targets = string | readonly string[] | Readonly<Record<string, number | string>>;

/** A parsed target, with its limit in SI units. */
export interface Requirement {
  readonly reference: MeasureReference;
  readonly dimension: Dimension;
  /** True if the limit is a maximum, and false if it is a minimum. */
  readonly isUpper: boolean;
  readonly limit: number;
  /** Say how the target was read, if it leaves its metric or its direction open. */
  readonly notes?: readonly string[];
}

const EXAMPLE = '"clientLatency.p99 <= 100 ms"';

/**
 * Parses and validates the targets of a search.
 * @throws UsageError for an unknown metric or unit
 * @throws DomainError for a negative limit, or a maximum time of 0
 */
export function readRequirements(caller: string, given: Targets, protocol: string): Requirement[] {
  const where = `${caller}: meet`;
  if (given === undefined || given === null)
    throw new UsageError(`${where} must name at least one target such as ${EXAMPLE}`);
  const list =
    typeof given === "string"
      ? [fromText(where, given, protocol)]
      : Array.isArray(given)
        ? given.map((text) => fromText(where, text, protocol))
        : Object.entries(given as Readonly<Record<string, number | string>>).map((entry) =>
            fromEntry(where, entry, protocol),
          );
  if (list.length === 0) throw new UsageError(`${where} must name at least one target such as ${EXAMPLE}`);
  return list;
}

function fromText(where: string, text: unknown, protocol: string): Requirement {
  const match =
    typeof text === "string"
      ? /^\s*([\w.]+|\S.*\s(?:mean|p[\d.]+)|[\w.]+\(.+\)[\w.]*)\s*(<=|>=|<|>|≤|≥)\s*(.+?)\s*$/.exec(text)
      : null;
  if (match === null) throw new UsageError(`${where} must be a target such as ${EXAMPLE}, got ${show(text)}`);
  const [, name, sign, limit] = match;
  return requirement(where, [name, limit], /^[<≤]/.test(sign), protocol);
}

function fromEntry(
  where: string,
  [name, limit]: readonly [string, number | string],
  protocol: string,
): Requirement {
  const match = typeof limit === "string" ? /^\s*(<=|>=|<|>|≤|≥)\s*(.+)$/.exec(limit) : null;
  if (match !== null) return requirement(where, [name, match[2]], /^[<≤]/.test(match[1]), protocol);
  return requirement(where, [name, limit], undefined, protocol);
}

/** @param statedUpper whether the operator makes the limit a maximum. Without one, the metric's direction decides. */
function requirement(
  where: string,
  [name, given]: readonly [string, number | string],
  statedUpper: boolean | undefined,
  protocol: string,
): Requirement {
  const { main, hasArrivals, quantities } = profileOf(findProtocol(protocol));
  const isBare = main !== undefined && (quantileOfLabel(name) !== undefined || name === "mean");
  const reference = readMetric(where, isBare ? `${hasArrivals ? "responseTime" : main}.${name}` : name);
  const { dimension, better, source } = metricInfo(reference.measure, [protocol]);
  if (statedUpper === undefined && better === undefined)
    throw new UsageError(
      `${where}: ${name} has no direction; begin its limit with <= or >=${source === "column" ? ", or pass better to withColumn" : ""}`,
    );
  const isUpper = statedUpper ?? better !== "higher";
  const limit = parseQuantity(`${where}: ${name}`, given, dimension);
  const hasSign = (reference.measure in quantities || source === "column") && limit < 0;
  if (!(limit >= 0 || hasSign) || (isUpper && limit === 0 && dimension === "time" && source !== "column"))
    throw new DomainError(`${where}: ${name} must be > 0, got ${show(given)}`);
  const found = { reference, dimension, isUpper, limit };
  if (!isBare || !hasArrivals) return found;
  const { kind, dimension: own } = quantities[main];
  const example =
    kind === "sample" && own === "time"
      ? requirementText({ ...found, reference: { ...reference, measure: main } })
      : `${main} <= …`;
  return {
    ...found,
    notes: [
      `The ${name} is that of responseTime, the lifetime of a request's process. For ${main}, write "${example}".`,
    ],
  };
}

/** Formats a target, such as `clientLatency.p99 <= 100 ms`. */
export function requirementText(requirement: Requirement, protocols: readonly string[] = []): string {
  const { reference, dimension, isUpper, limit } = requirement;
  const name = protocols.length === 0 ? referenceText(reference) : shownReference(reference, protocols);
  return `${name} ${isUpper ? "<=" : ">="} ${formatInline(limit, dimension)}`;
}
