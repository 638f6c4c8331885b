/** Checks that the rows of a table describe the system that a study simulates. */
import { DataError, show } from "../../core/errors.ts";
import { domainText, type NumberParameter } from "../../core/settings/numbers.ts";
import { LOAD_SETTINGS, MACHINE_SETTINGS } from "../../core/settings/shared-settings.ts";
import { formatStated } from "../../core/units.ts";
import { type Case, numericSetting, settingAt } from "../../measure/comparison/bound-inputs.ts";
import type { PointValue } from "../../measure/planning/points.ts";
import { findProtocol } from "../../protocols/index.ts";
import { booleanIn, quantityOf, type Table } from "./measurement-cells.ts";
import type { MeasuredScope, MeasurementColumns, Source } from "./measurement-columns.ts";
import { key, LOADS, nameAndUnit, synonymOf } from "./measurement-names.ts";
import { remedy, skipping } from "./measurement-options.ts";
import type { Row } from "./measurement-rows.ts";

/** Relative difference up to which a quantity equals a setting, as 1 kB does 1 KiB. */
const ROUNDING = 0.05;
/** A number without a unit agrees with a setting if it does so in any of these units. */
const SCALES = [1, 1e-2, 1e-3, 1e-6, 1e3, 1e6, 1e9];
/** A throughput that exceeds the offered rate by this factor was measured under another load. */
const SURPLUS = 1.25;
/** A higher `load` is a percentage or a rate. */
const MAX_LOAD = 2;

/** Returns the study's value of a setting if a cell states another, and otherwise undefined. */
function rivalOf(
  scope: MeasuredScope,
  at: Case,
  name: string,
  [table, row, source]: readonly [Table, Row, Source],
): string | undefined {
  const { protocol, settings } = at.system;
  const cell = String(row.cells[source.index]);
  if (name === "system")
    return findProtocol(cell.toLowerCase()) && key(cell) !== key(protocol) ? protocol : undefined;
  const numeric = numericSetting(protocol, name);
  const isNumber = /^[\d.]/.test(cell);
  if (numeric === undefined) {
    const stated = scope.setup?.find(
      (one) => one.name === name && !one.isComputed && (one.system ?? at.point.system) === at.point.system,
    );
    const own = settings[name] ?? stated?.text;
    const isOther =
      typeof own === "boolean"
        ? booleanIn(cell) === !own
        : own && !isNumber && key(cell) !== key(String(own));
    return isOther ? String(own) : undefined;
  }
  const { dimension, integer, max } = numeric;
  const own = settingAt(at, name, dimension);
  if (own === undefined || (!isNumber && cell !== "none")) return undefined;
  const unit = nameAndUnit(source.header)[1];
  const isBare = unit === undefined && /\d$/.test(cell);
  const value = isNumber ? quantityOf(table, row, { ...source, unit }, isBare ? "one" : dimension) : 0;
  const scales = isBare && (max === 1 || !["one", "rate"].includes(dimension)) ? SCALES : [1];
  const agrees = scales.some((scale) => Math.abs(value * scale - own) <= (integer ? 0 : ROUNDING * own));
  return agrees ? undefined : formatStated(own, dimension);
}

/** Returns a function that throws a `DataError` if a row contradicts a setting that the study does not sweep. */
export function setupCheck(
  scope: MeasuredScope,
  table: Table,
  { parameters, metrics, unread }: MeasurementColumns,
): (row: Row, pointKey: string) => void {
  const headers = table.header.cells.map(String);
  const own = scope.protocols.flatMap((name) => Object.keys(findProtocol(name)?.parameters ?? {}));
  // In a table, `clients` counts users.
  const { clients: _, ...shared } = { ...MACHINE_SETTINGS, ...LOAD_SETTINGS };
  const names = [...own, ...Object.keys(shared), "system"];
  const ignoresLoad = metrics.every(({ metric }) => metric === "capacity");
  const keys = names.map(key);
  const synonyms = unread.length === 0 ? [] : names.map((one) => synonymOf(scope, one, headers));
  const checked = unread.flatMap((source) => {
    const name: string | undefined =
      names[keys.indexOf(key(nameAndUnit(source.header)[0]))] ?? names[synonyms.indexOf(source.index)];
    const isFixed = name !== undefined && !parameters.has(name) && !(ignoresLoad && LOADS.includes(name));
    return isFixed ? [{ name, source }] : [];
  });
  const statesLoad = LOADS.some((name) => parameters.has(name));
  const throughput = statesLoad ? undefined : metrics.find(({ metric }) => metric === "throughput")?.value;
  const seen = new Set<string>();
  return (row, pointKey) => {
    const at = scope.cases.get(pointKey);
    if (at === undefined) return;
    for (const { name, source } of checked) {
      const cell = row.cells[source.index] ?? "";
      const id = `${pointKey} ${name} ${cell}`;
      const rival = cell === "" || seen.has(id) ? undefined : rivalOf(scope, at, name, [table, row, source]);
      if (rival !== undefined)
        throw new DataError(
          `${row.where}: column ${show(source.header)} is ${cell}, but the study has ${name}=${rival}; set or sweep ${name}, choose rows with --where, or compare anyway with ${skipping(source.header)}`,
        );
      seen.add(id);
    }
    if (throughput === undefined || !/^\d/.test(String(row.cells[throughput.index]))) return;
    const rate = settingAt(at, "rate", "rate") ?? Number.POSITIVE_INFINITY;
    if (quantityOf(table, row, throughput, "rate") > SURPLUS * rate)
      throw new DataError(
        `${row.where}: column ${show(throughput.header)} exceeds the study's rate of ${Math.round(rate)}/s; for a peak, use measure=capacity, and otherwise set or sweep rate`,
      );
  };
}

/** Returns a function that throws a `DataError` for a value that a swept setting cannot have. */
export function rangeCheck(
  scope: MeasuredScope,
  name: string,
  { header }: Source,
): (row: Row, value: PointValue) => PointValue {
  const [declared] = scope.protocols.flatMap((protocol) => numericSetting(protocol, name) ?? []);
  const domain: NumberParameter | undefined = name === "load" ? { ...declared, max: MAX_LOAD } : declared;
  const isOutside = (value: PointValue): boolean =>
    typeof value === "number" &&
    (value < (domain?.min ?? domain?.above ?? value) || value > (domain?.max ?? value));
  // A parameter of the user's own may only share the setting's name.
  if (domain === undefined || scope.swept.get(name)?.some(isOutside)) return (_, value) => value;
  const hint =
    (domain.max ?? Number.POSITIVE_INFINITY) <= MAX_LOAD
      ? `; if these are percentages, use ${remedy("rename", [header, `${name} (%)`])}`
      : "";
  return (row, value) => {
    if (!isOutside(value)) return value;
    throw new DataError(
      `${row.where}: column ${show(header)} must be ${domainText(domain)}, got ${value}${hint}`,
    );
  };
}
