/** Records the stated settings in a system's origin, in a form that does not depend on their spelling. */
import type { Settings } from "../../core/settings/setting-texts.ts";
import { MACHINE_SETTINGS, RUN_SETTINGS, sharedRow } from "../../core/settings/shared-settings.ts";
import { withOrigin } from "../../core/spec/origin.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { parseQuantity } from "../../core/units.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { SimulateInput } from "../input.ts";
import { isFile } from "../setting-reader.ts";
import { typedText } from "./structured-values.ts";

/** A bandwidth of up to this many bit/s was probably meant in Mbit/s. */
const SLOWEST_LINK = 1000;
/** A number with an optional unit, such as `400 Mbit/s`. */
const QUANTITY = /^[\d.]+ ?\p{L}*(?:\/s)?$/u;

/** Writes a shared quantity in SI units. Other values, such as distributions, stay as they are. */
function inSiUnits([key, text]: readonly [string, string]): [string, string] {
  const dimension = sharedRow(key)?.dimension;
  try {
    return [key, dimension === undefined ? text : typedText(parseQuantity(key, text, dimension), dimension)];
  } catch {
    return [key, text];
  }
}

/** Returns the settings that describe a system and its workload, without those of the run. */
export const describing = (settings: Settings): Settings =>
  Object.fromEntries(
    Object.entries(settings)
      .filter(([key]) => !(key in RUN_SETTINGS))
      .map(inSiUnits),
  );

/** Records the settings that a model's input may be bound to. The protocol's own ones are already in the system. */
export function withNumericSettings({ protocol, system, used, stated }: SimulateInput): SystemSpec {
  // A formula's `nodes` counts the servers, also if `place` or `rtts` gives their number.
  const servers = protocol.masters
    ? { nodes: String(system.network.placement.length - protocol.masters) }
    : {};
  const all = describing({
    ...servers,
    ...Object.fromEntries(used.map(({ key, text }) => [key, text])),
    ...stated,
  });
  const isNumeric = ([key, text]: readonly [string, string]): boolean => {
    if (Object.hasOwn(protocol.parameters, key)) return false;
    const row = sharedRow(key);
    if (row === undefined) return /^[\d.]+ ?\S*$/.test(text);
    // Looking for a file is slow, and a chart builds the system at hundreds of points.
    return row.dimension !== undefined && (QUANTITY.test(text) || !isFile(text));
  };
  return withOrigin(system, "network", { texts: Object.fromEntries(Object.entries(all).filter(isNumeric)) });
}

/** Records the machine settings whose plain numbers were probably meant in another unit, such as `rtt: 10`. */
export function withUnitless(system: SystemSpec, stated: PointShape): SystemSpec {
  const found = Object.entries(stated).filter((entry): entry is [string, number] => {
    const [key, value] = entry;
    const row = key in MACHINE_SETTINGS ? sharedRow(key) : undefined;
    if (typeof value !== "number") return false;
    return row?.dimension === "bandwidth" ? value <= SLOWEST_LINK : row?.varies === true && value >= 1;
  });
  return found.length === 0 ? system : withOrigin(system, "network", { unitless: Object.fromEntries(found) });
}
