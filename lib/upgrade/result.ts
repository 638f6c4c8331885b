/** Turns the `result.json` of any version into the present shape. */
import { keysIn, mapValues } from "../core/collections/records.ts";
import { FILE_FORMATS } from "../core/file-format.ts";
import { changesFrom } from "../core/json-changes.ts";
import { dimensionOfSiUnit } from "../core/units.ts";
import type { Prediction } from "../measure/comparison/comparison.ts";
import { metricInfo, protocolsOf } from "../measure/metrics/metrics.ts";
import type { WarmUp } from "../measure/planning/options.ts";
import { pointKey } from "../measure/planning/points.ts";
import { protocolIndex } from "../protocols/index.ts";
import { definedProtocol, withProtocols } from "../protocols/registry.ts";
import { describeProtocol, type ProtocolDescription } from "../protocols/stand-in.ts";
import type { StudyRow } from "../results/row.ts";
import { type ResultFile, statedDimensions } from "../views/export/result-file.ts";
import type { Standalone } from "../views/export/standalone.ts";
import { upgradeCalibration } from "./calibration.ts";
import { formerClients } from "./former-clients.ts";
import { presentMetric, presentSetting, withKeys } from "./renamed-keys.ts";
import { withFields } from "./result-wording.ts";

/** A `result.json` with the fields that all versions have. */
export type AnyResultFile = Omit<ResultFile, "notes" | "standalone" | "settings"> &
  Partial<Pick<ResultFile, "notes" | "standalone">> & {
    readonly settings: Omit<ResultFile["settings"], "warmUpRule"> & { readonly warmUpRule?: WarmUp | null };
  };

/** Renames the metrics in a file, wherever one is a key or a whole text. */
function withPresentMetrics<Value>(value: Value, protocols: readonly string[]): Value {
  const visit = (part: unknown): unknown => {
    if (typeof part === "string") return presentMetric(protocols, part);
    if (typeof part !== "object" || part === null) return part;
    if (Array.isArray(part)) return part.map(visit);
    return withKeys(mapValues(part as Record<string, unknown>, visit), (key) =>
      presentMetric(protocols, key),
    );
  };
  return visit(value) as Value;
}

/** Adds the diagnosis fields, and renames the system's settings. A swept parameter keeps its name, which seeds its runs. */
function upgradeRow(row: StudyRow): StudyRow {
  const present = (key: string): string => presentSetting(row.system.protocol, key);
  return {
    ...row,
    system: {
      ...row.system,
      ...(row.system.settings && { settings: withKeys(row.system.settings, present) }),
    },
    predictions: row.predictions.map((one) =>
      one.ignoredSettings ? { ...one, ignoredSettings: one.ignoredSettings.map(present) } : one,
    ),
    warnings: row.warnings ?? [],
    bottleneck: row.bottleneck ?? null,
    unfinished: row.unfinished ?? {},
  };
}

/** Adds the settings that keep the meaning of a row's clients. */
function withFormerClients(row: StudyRow): StudyRow {
  const { protocol, settings } = row.system;
  const missing = Object.entries(formerClients(protocol)).filter(([name]) => settings && !(name in settings));
  if (missing.length === 0) return row;
  return { ...row, system: { ...row.system, settings: { ...settings, ...Object.fromEntries(missing) } } };
}

/** Reads the warm-up rule from its description. The patterns are frozen. */
function warmUpRuleIn(text: string): WarmUp | null {
  const [, operations] = /^fixed: (\d+) operations$/.exec(text) ?? [];
  if (operations !== undefined) return { rule: "fixed", operations: Number(operations) };
  return text.startsWith("MSER-5") ? { rule: "mser-5" } : null;
}

/** Describes a user's protocol from its definition in this process, or else from the rows. */
function inferredDescription(name: string, stored: AnyResultFile): ProtocolDescription {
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

/** Collects the models' values that a file has beside its measurements. */
function measuredPointsOf({ measurements = [], compared }: AnyResultFile): Standalone["measuredPoints"] {
  const points = [...Map.groupBy(measurements, (one) => pointKey(one?.point ?? {}))].map(([key, own]) => {
    const predictions = compared.map(({ model, map }): Prediction => {
      const outputs = own.flatMap((one) =>
        (one?.predictions ?? [])
          .filter((each) => each.model === model)
          .map(({ prediction }) => [map[`${one.metric}`], prediction]),
      );
      return {
        model,
        outputs: Object.fromEntries(outputs),
        unstable: null,
        inapplicable: null,
        notRepresented: [],
      };
    });
    return { key, point: { predictions } };
  });
  return points.map(({ key, point }, i) => [key, changesFrom(points[i - 1]?.point, point)]);
}

function inferredStandalone(stored: AnyResultFile): Standalone {
  const names = protocolsOf(stored.rows).filter((name) => !protocolIndex.has(name));
  return {
    format: FILE_FORMATS.standalone,
    protocols: names.map((name) => inferredDescription(name, stored)),
    columns: {},
    measuredPoints: measuredPointsOf(stored),
  };
}

/** Upgrades a result whose required fields have been checked. */
export function upgradeResult(given: AnyResultFile): ResultFile {
  const file = { ...given, rows: given.rows.map(withFormerClients) };
  const { warmUp, warmUpRule } = file.settings;
  // The field `warmUpRule` came with the present names.
  if (warmUpRule !== undefined && file.standalone) return { notes: [], ...file } as ResultFile;
  const renamed = withPresentMetrics(file, protocolsOf(file.rows));
  const stored = { ...renamed, rows: renamed.rows.map(upgradeRow) };
  const modelNotes = Array.isArray(stored.modelNotes) ? stored.modelNotes.map(String) : [];
  const models = stored.compared.map(({ model }) => model);
  return {
    ...stored,
    ...(Array.isArray(stored.notes) ? { notes: stored.notes } : withFields(stored.rows, modelNotes, models)),
    ...(Array.isArray(stored.calibrations) && { calibrations: stored.calibrations.map(upgradeCalibration) }),
    settings: { ...stored.settings, warmUpRule: warmUpRuleIn(warmUp) },
    standalone: stored.standalone ?? inferredStandalone(stored),
  };
}
