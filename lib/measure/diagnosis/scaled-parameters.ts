/** Detects swept parameters that tables would label with the wrong unit, as in `rtt: ms(p.rtt)`. */
import { type Dimension, parseQuantity, SI_UNIT } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import type { PointPlan } from "../planning/plan.ts";

/** The units other than the SI unit in which people sweep each dimension. */
const USUAL_UNITS: Partial<Record<Dimension, readonly string[]>> = {
  time: ["ms", "us", "ns", "h"],
  size: ["kB", "KiB", "MB", "MiB", "GB", "GiB"],
  bandwidth: ["kbit/s", "Mbit/s", "Gbit/s", "MB/s", "MiB/s", "GB/s"],
  rate: ["kop/s", "Mop/s"],
};

type Planned = Pick<PointPlan, "point" | "system" | "workload">;

const isClose = (a: number, b: number): boolean => Math.abs(a - b) <= 1e-9 * Math.abs(b);

/** Returns the factor of each number in two specs that is proportional to a parameter with the values x and y. */
function factorsIn(a: unknown, b: unknown, x: number, y: number): number[] {
  if (a === b) return [];
  if (typeof a === "number" && typeof b === "number") return isClose(a / x, b / y) ? [a / x] : [];
  if (Object(a) !== a || Object(b) !== b) return [];
  return Object.entries(a as object).flatMap(([key, value]) =>
    factorsIn(value, (b as Record<string, unknown>)[key], x, y),
  );
}

/** Returns the unit in which the specs of two points use a parameter, if it is clearly not the SI unit. */
function unitInUse(plans: readonly Planned[], name: string, dimension: Dimension): string | undefined {
  const units = USUAL_UNITS[dimension];
  if (units === undefined) return undefined;
  const isUsable = ({ point }: Planned): boolean => typeof point[name] === "number" && point[name] !== 0;
  const first = plans.find(isUsable);
  // With a single value, any constant of the system could look like a multiple of it.
  const second = plans.find((plan) => isUsable(plan) && plan.point[name] !== first?.point[name]);
  if (first === undefined || second === undefined) return undefined;
  const [a, b] = [first, second].map(({ system, workload }) => [system, workload]);
  const factors = factorsIn(a, b, Number(first.point[name]), Number(second.point[name]));
  // A network stores half of a round-trip time.
  const shows = (factor: number): boolean =>
    factors.some((one) => isClose(one, factor) || isClose(2 * one, factor));
  return shows(1) ? undefined : units.find((unit) => shows(parseQuantity(name, `1 ${unit}`, dimension)));
}

/**
 * Warns about each parameter that the system or workload uses only after a conversion of units.
 *
 * @param stated the dimensions that the user stated. Only those inferred from a name are checked.
 */
export function scaledParameterWarnings(
  plans: readonly Planned[],
  unitOf: (parameter: string) => Dimension,
  stated: Readonly<Record<string, Dimension>> = {},
): Warning[] {
  return Object.keys(plans[0]?.point ?? {}).flatMap((name): Warning[] => {
    const unit = Object.hasOwn(stated, name) ? undefined : unitInUse(plans, name, unitOf(name));
    if (unit === undefined) return [];
    const si = SI_UNIT[unitOf(name)];
    const message = `${name} is shown as if its values were in ${si}, because of its name, but the study uses them as ${unit}; sweep values in ${si} without converting them, or give the study units: { ${name}: "one" }`;
    return [warningOf("scaled-parameter", message)];
  });
}

/** Adds warnings that concern the whole study to each of its rows. */
export const withWarnings = <Row extends { readonly warnings: readonly Warning[] }>(
  rows: readonly Row[],
  warnings: readonly Warning[],
): readonly Row[] =>
  warnings.length === 0 ? rows : rows.map((row) => ({ ...row, warnings: [...warnings, ...row.warnings] }));
