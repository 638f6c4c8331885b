/** Converts a study's result to the contents of `result.json`. */

import { mapValues } from "../../core/collections/records.ts";
import { FILE_FORMATS } from "../../core/file-format.ts";
import { fileNotes } from "../../core/spec/file-notes.ts";
import { SI_UNIT } from "../../core/units.ts";
import { metricInfo, protocolsOf, referenceText } from "../../measure/metrics/metrics.ts";
import { warmUpText } from "../../measure/planning/run-lengths.ts";
import { configurationsOf } from "../../protocols/given-settings.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { withKnownBounds } from "../../statistics/interval-image.ts";
import { parameterNames } from "../tables/estimate-tables.ts";
import { comparedMeasurements } from "../tables/table-lines.ts";
import { standaloneOf } from "./standalone.ts";

/** Returns the SI unit of every numeric parameter and every metric in a result. */
function unitsOf({ study, rows, measurements, facts }: ResultData): Readonly<Record<string, string>> {
  const located: readonly Pick<StudyRow, "point">[] = rows.length > 0 ? rows : measurements;
  const numbers = parameterNames(located).filter((name) =>
    located.every(({ point }) => typeof point[name] === "number"),
  );
  const measured = Object.keys(rows[0]?.measures ?? {});
  return Object.fromEntries([
    ...numbers.map((name) => [name, SI_UNIT[study.unitOf(name)]]),
    ...measured.map((name) => [
      name,
      facts.columns?.[name]?.unit ?? SI_UNIT[metricInfo(name, protocolsOf(rows)).dimension],
    ]),
  ]);
}

export function resultJson(result: ResultData) {
  const { settings, complete, points, measures, setup, calibrations, modelNotes, notes = [] } = result.facts;
  const { workers: _, ...stated } = settings;
  const measurementNotes = fileNotes(result.measurements);
  return {
    format: FILE_FORMATS.result,
    study: result.study.name,
    title: result.study.title,
    complete,
    points,
    settings: {
      ...stated,
      measures: measures.map(referenceText),
      warmUp: warmUpText(settings.warmUp),
      warmUpRule: settings.warmUp,
    },
    ...(setup && settings.measures === null && { hasDefaultMeasures: true }),
    ...(setup && { setup }),
    ...(calibrations && { calibrations }),
    ...(result.facts.closedForms && { closedForms: result.facts.closedForms }),
    ...(modelNotes && { modelNotes }),
    notes,
    units: unitsOf(result),
    compared: result.study.compared.map(({ model, tolerance, map, protocols }) => ({
      model: model.id,
      title: model.title,
      ...(model.label && { label: model.label }),
      ...(model.text && model.latex && { text: model.text, latex: model.latex() }),
      ...(protocols && { protocols }),
      tolerance,
      map: Object.fromEntries(map.map(({ reference, output }) => [referenceText(reference), output])),
      tolerances: Object.fromEntries(map.map((entry) => [referenceText(entry.reference), entry.tolerance])),
    })),
    warnings: result.warnings,
    assumptions: result.assumptions,
    ...configurationsOf(result.rows),
    ...(result.measurements.length === 0 ? {} : { measurements: comparedMeasurements(result) }),
    ...(measurementNotes.length === 0 ? {} : { measurementNotes }),
    standalone: standaloneOf(result),
    rows: result.rows.map((row) => ({
      ...row,
      measures: mapValues(row.measures, withKnownBounds) as typeof row.measures,
    })) as ResultData["rows"],
  };
}
