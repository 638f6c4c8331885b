/** Reads the units of an exported `rows.csv` from the `columns.json` beside it. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Meaning } from "../../core/cell-units.ts";
import { orElse, REJECTIONS } from "../../core/errors.ts";
import { readFormat } from "../../core/file-format.ts";
import { dimensionOfSiUnit } from "../../core/units.ts";
import { readFileText } from "../../input/file-text.ts";
import { projectFile } from "../../input/project-file.ts";
import { parseJson } from "../../input/tables/json-records.ts";
import { studyMetric } from "../study-metric.ts";

/** Returns no columns unless the list describes this very table. */
export function exportedColumns(table: string, headings: readonly string[]): [string, Meaning][] {
  const path = join(dirname(projectFile(table)), "columns.json");
  const columns =
    /(?:^|[\\/])rows\.csv$/.test(table) && existsSync(path) && parseJson(path, readFileText(path));
  if (!Array.isArray(columns) || !columns.every((column) => headings.includes(column?.name))) return [];
  readFormat(path, "columns", columns[0]?.format);
  return columns.map(({ name, unit }) => {
    const reference = name.replace(/_(mean|p\d+)$/, ".$1");
    const title =
      reference === name
        ? undefined
        : orElse(REJECTIONS, undefined, () => studyMetric(path, reference, []).title);
    return [name, { dimension: dimensionOfSiUnit(unit), title }];
  });
}
