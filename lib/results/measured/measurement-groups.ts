/** Matches measurements of one site, or of one kind of request, to the groups of a study that runs with `by`. */
import { DataError, show } from "../../core/errors.ts";
import type { Grouping } from "../../core/spec/system.ts";
import { LATENCY_NAMES, metricIn } from "../../measure/metrics/metrics.ts";
import { groupMetric } from "../../simulation/request-groups.ts";
import type { MeasuredScope, Source } from "./measurement-columns.ts";
import { type Meaning, meaningOf, nameAndUnit, words } from "./measurement-names.ts";
import { skipping } from "./measurement-options.ts";
import type { Row } from "./measurement-rows.ts";

/** A group's value for each grouping, such as `{ site: "Tokyo" }`. It is empty for all requests. */
export type Group = Readonly<Partial<Record<Grouping, string>>>;

const HEADERS: Readonly<Record<Grouping, RegExp>> = {
  site: /^(?:client )?(?:site|region|location|zone|datacenter|dc)$/,
  kind: /^(?:kind|op|operation|(?:op |operation |request )?type)$/,
  role: /^role$/,
  tag: /^(?:tag|path)$/,
};
export const GROUPINGS = Object.keys(HEADERS) as Grouping[];

const KINDS = new Map([
  ["reads", ["read", "reads", "get", "gets"]],
  ["writes", ["write", "writes", "put", "puts", "set", "update", "updates"]],
]);
const spellings = (value: string): string[] => KINDS.get(value) ?? [words(value)];
const ALL_REQUESTS = /^(?:all|total|overall|)$/;

export const isLatency = (metric: string): boolean => (LATENCY_NAMES as string[]).includes(metricIn(metric));

/** Returns the meaning of a header such as `clientLatency(Tokyo) (ms)` or `read_p99_ms`, if it names a group. */
export function groupMeaning(scope: MeasuredScope, header: string, by = scope.by): Meaning | undefined {
  // The last word of a site such as `East US` is no unit.
  const longNames = by
    .flatMap((grouping) => scope.groups[grouping].map(words))
    .filter((one) => one.includes(" "));
  const endsInGroup = longNames.some((one) => ` ${words(header)}`.endsWith(` ${one}`));
  const [name, unit] = endsInGroup ? [header] : nameAndUnit(header);
  const group: Partial<Record<Grouping, string>> = {};
  let rest = ` ${words(name)} `;
  // The longest name goes first, because `East US 2` contains `East US`.
  for (const grouping of by)
    for (const value of [...scope.groups[grouping]].sort((a, b) => b.length - a.length)) {
      const found = spellings(value).find((spelling) => rest.includes(` ${spelling} `));
      if (found === undefined || grouping in group) continue;
      group[grouping] = value;
      rest = rest.replace(` ${found} `, " ");
    }
  // Without a unit, `reads` alone is more likely a count.
  if (Object.keys(group).length === 0 || (rest === " " && !unit && group.kind)) return undefined;
  const meaning = meaningOf(scope, rest.trim() || "latency");
  if (meaning === undefined || meaning.parameter || !meaning.metrics.every(isLatency)) return undefined;
  // Clients measure their own groups, so a plain `latency` is theirs.
  const metrics = meaning.metrics.filter(
    (one, _, all) => all.length < 2 || metricIn(one) === "clientLatency",
  );
  return { ...meaning, metrics, unit: unit ?? meaning.unit, group };
}

/**
 * Returns the meaning of a header whose extra words change nothing, such as `latency per request`, or `write QPS` in a
 * study that only writes.
 */
export function wordyMeaning(scope: MeasuredScope, header: string): Meaning | undefined {
  const [name, unit] = nameAndUnit(header);
  const { kind } = scope.groups;
  const extra = [
    "per",
    "request",
    "req",
    "operation",
    "op",
    ...(kind.length === 1 ? spellings(kind[0]) : []),
  ];
  const rest = words(name)
    .split(" ")
    .filter((word) => !extra.includes(word));
  const meaning = meaningOf(scope, `${rest.join(" ")}${unit === undefined ? "" : ` (${unit})`}`);
  return meaning?.metrics.length && meaning.spread === undefined ? meaning : undefined;
}

/** Returns the grouping whose values a column holds, if any. */
export const groupingOf = (header: string): Grouping | undefined =>
  GROUPINGS.find((grouping) => HEADERS[grouping].test(words(header)));

/**
 * Returns the group of a row.
 *
 * @throws DataError if the study lacks that group, or reports it only together with others
 */
export function groupOfRow(scope: MeasuredScope, columns: ReadonlyMap<Grouping, Source>, row: Row): Group {
  const entries = [...columns].flatMap(([grouping, { index, header }]) => {
    const cell = String(row.cells[index] ?? "");
    const known = scope.groups[grouping];
    const value = (grouping === "kind" ? [...KINDS.keys()] : known).find((one) =>
      spellings(one).includes(words(cell)),
    );
    const isSplit = scope.by.includes(grouping);
    const isKnown = value !== undefined && known.includes(value);
    if (ALL_REQUESTS.test(words(cell))) return [];
    if (isSplit && isKnown) return [[grouping, value]];
    if (!isSplit && known.length < 2 && (isKnown || value === undefined || !scope.setup)) return [];
    const problem =
      isSplit || known.length < 2
        ? `the study has only ${known.join(", ")}; choose rows with --where`
        : `the study combines ${known.join(", ")}; run it with by=${[...scope.by, grouping]}`;
    throw new DataError(
      `${row.where}: column ${show(header)} is ${show(cell)}, but ${problem}, or compare with all requests by ${skipping(header)}`,
    );
  });
  return Object.fromEntries(entries);
}

/**
 * Returns the name of a group's metric, such as `clientLatency(Tokyo).p99`. Only latencies have one.
 *
 * @throws DataError if the study splits the group further
 */
export function metricOfGroup(
  where: string,
  { by, groups }: MeasuredScope,
  metric: string,
  group: Group,
): string | undefined {
  const stated = by.filter((grouping) => grouping in group);
  if (stated.length === 0) return metric;
  if (!isLatency(metric)) return undefined;
  if (by.some((grouping) => !stated.includes(grouping) && groups[grouping].length > 1))
    throw new DataError(
      `${where}: the table is split by ${stated}, so run the study with by=${stated}, got ${by}`,
    );
  const label = by.map((grouping) => group[grouping] ?? groups[grouping][0]).join(" ");
  return groupMetric(metricIn(metric), label) + metric.slice(metricIn(metric).length);
}
