/** Makes the fits of a study a value that can be saved. */

import { FILE_FORMATS } from "../../core/file-format.ts";
import type { Calibration } from "../../core/spec/calibration.ts";
import { saveTable } from "./save-table.ts";

/** Fitted costs, with one entry for each call of `Study.calibrate`. Pass them as the setting `calibration`. */
export type Calibrations = readonly Calibration[] & {
  /** Writes a JSON file for the setting `calibration`, and returns its path. */
  save(file: string): Promise<string>;
};

export function savable(fits: readonly Calibration[]): Calibrations {
  const versioned = fits.map((fit) => ({ format: FILE_FORMATS.calibration, ...fit }));
  const save = (file: string): Promise<string> => saveTable(file, JSON.stringify(versioned, null, 2));
  const text = (): string => fits.map((fit) => fit.text ?? JSON.stringify(fit.settings)).join("\n");
  return Object.defineProperties([...fits], { save: { value: save }, toString: { value: text } }) as never;
}
