/** Recovers the settings and metrics of the systems in a stored result, without the user's code. */
import { keysIn } from "../core/collections/records.ts";
import { preferredName } from "../core/settings/preferred-names.ts";
import { sharedRow } from "../core/settings/shared-settings.ts";
import { type Dimension, dimensionOfSiUnit } from "../core/units.ts";
import { learnQuantities } from "../measure/metrics/learned-metrics.ts";
import { metricInfo, protocolsOf } from "../measure/metrics/metrics.ts";
import { protocolIndex, protocolNamed } from "../protocols/index.ts";
import { definedProtocol, type OwnProtocol, registerStandIn, withProtocols } from "../protocols/registry.ts";
import { describeProtocol, type ProtocolDescription, standInFor } from "../protocols/stand-in.ts";
import type { StudyRow } from "../results/row.ts";
import type { FixedSetting } from "../results/setup.ts";

/** The fields of `result.json` that describe the systems. */
export interface StoredSystems {
  readonly rows: readonly StudyRow[];
  readonly units: Readonly<Record<string, string>>;
  readonly setup?: readonly FixedSetting[];
  readonly measurements?: readonly Partial<Pick<StudyRow, "point">>[];
}

/** Returns the dimensions that a file states for its fixed and swept settings. */
const statedDimensions = ({
  setup = [],
  units,
  rows,
  measurements,
}: StoredSystems): Record<string, Dimension> =>
  Object.fromEntries([
    ...setup.map(({ name, unit }) => [
      name,
      unit === undefined ? (sharedRow(name)?.dimension ?? "one") : dimensionOfSiUnit(unit),
    ]),
    ...Object.keys((rows[0] ?? measurements?.[0])?.point ?? {}).map((name) => [
      name,
      dimensionOfSiUnit(units[name]),
    ]),
  ]);

/** Describes a protocol for a file from before version 0.4.0, which has no description. */
function inferredDescription(name: string, stored: StoredSystems): ProtocolDescription {
  const defined = definedProtocol(name);
  if (defined !== undefined) return describeProtocol(defined.protocol);
  const rows = stored.rows.filter(({ system }) => system.protocol === name);
  const parameters = Object.entries(statedDimensions(stored))
    .filter(([key]) => typeof rows[0].system.settings[key] === "number")
    .map(([key, dimension]) => [key, { dimension, meaning: key }]);
  const measures = keysIn(rows, "measures")
    .filter(
      (key) =>
        !rows.some(({ quantities }) => quantities?.[key]) &&
        withProtocols([], () => metricInfo(key, [])) === undefined,
    )
    .map((key) => {
      const isObserved = rows.some((row) => row.measures[key]?.quantiles.p50);
      return [key, { dimension: dimensionOfSiUnit(stored.units[key]), title: key, meaning: key, isObserved }];
    });
  return { name, parameters: Object.fromEntries(parameters), measures: Object.fromEntries(measures) };
}

/** Returns a stand-in for each of the user's protocols. It also registers them, so that `formula` knows their names. */
export function storedProtocols(
  stored: StoredSystems,
  described?: readonly ProtocolDescription[],
): OwnProtocol[] {
  const names = protocolsOf(stored.rows).filter((name) => !protocolIndex.has(name));
  return (described ?? names.map((name) => inferredDescription(name, stored))).map((description) => {
    const own = standInFor(description);
    for (const { system, quantities } of stored.rows)
      if (quantities && system.protocol === description.name) learnQuantities(own.protocol, quantities);
    registerStandIn(own);
    return own;
  });
}

/** Returns the dimension of each setting that a formula may read. */
export function storedDimensions(stored: StoredSystems): Record<string, Dimension> {
  const own = protocolsOf(stored.rows).flatMap((name) => {
    const { parameters } = protocolNamed(name);
    return Object.entries(parameters).flatMap(([key, one]) =>
      "dimension" in one
        ? [key, preferredName(parameters, key)].map((spelling) => [spelling, one.dimension])
        : [],
    );
  });
  return {
    ...statedDimensions(stored),
    ...Object.fromEntries(own),
    ...statedDimensions({ ...stored, setup: [] }),
  };
}
