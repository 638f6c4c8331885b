/** Reads the setting `calibration`, and resolves it to the fitted costs. */

import { mapValues } from "../../core/collections/records.ts";
import { DataError, orElse } from "../../core/errors.ts";
import { readFormat } from "../../core/file-format.ts";
import type { Calibration, CalibrationOrigin } from "../../core/spec/calibration.ts";
import type { Dimension } from "../../core/units.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { productIndex } from "../../products/index.ts";
import { findProtocol } from "../../protocols/index.ts";
import { sharedSettingsOf } from "../../simulation/shared-settings.ts";
import { upgradeCalibration } from "../../upgrade/calibration.ts";
import { refitNotes } from "../../upgrade/calibration-presets.ts";
import { fileExists, fileText } from "../files.ts";
import { plainValue } from "./structured-values.ts";

export const CALIBRATION = "calibration";

const isFit = (fit: Partial<Calibration> | null): boolean =>
  typeof fit?.metric === "string" &&
  typeof fit.settings === "object" &&
  [fit.target, ...Object.values(fit.settings ?? [null])].every(Number.isFinite);

/** Returns the fits in a JSON text, or undefined. The text has a list of them, or a result with such a list. */
function fitsIn(where: string, text: string): Calibration[] | undefined {
  const data = orElse([SyntaxError], undefined, () => JSON.parse(text));
  const fits: unknown = data?.calibrations ?? data;
  if (!Array.isArray(fits)) return undefined;
  for (const fit of fits) readFormat(where, "calibration", fit?.format);
  return fits.every(isFit) ? fits.map(({ format: _, ...fit }) => upgradeCalibration(fit)) : undefined;
}

/**
 * Reads a calibration from JSON, from its file, or from an exported folder.
 *
 * @throws DataError if it is none of these
 */
export function readCalibration(given: PointShape[string] = "none"): Calibration[] {
  const text = String(given);
  if (text === "none") return [];
  const isJson = /^[[{]/.test(text);
  const path = !isJson && fileExists(`${text}/result.json`) ? `${text}/result.json` : text;
  const where = isJson ? CALIBRATION : path;
  const fits = fitsIn(where, isJson ? text : fileText(path));
  if (fits !== undefined) return fits;
  throw new DataError(
    `${where}: must be a calibration, such as result.calibrations or the folder that sweep --calibrate --out writes`,
  );
}

/**
 * Returns the costs that a calibration gives to one system. A later fit replaces an earlier one, and a stated setting
 * replaces both.
 *
 * @param has whether the system has a setting
 */
export function fittedCosts(
  stated: PointShape,
  name: string,
  has: (key: string) => boolean,
  units: Readonly<Record<string, Dimension>> = {},
): { readonly values: PointShape; readonly origin: CalibrationOrigin } {
  const fits = readCalibration(stated[CALIBRATION]);
  const all: PointShape = Object.assign(
    {},
    ...fits.map(({ settings, distributions = {} }) => ({
      ...settings,
      ...mapValues(distributions, (spec, key) => plainValue(CALIBRATION, key, spec, units[key])),
    })),
  );
  const costs = Object.keys(all).filter((key) => has(key) && !(key in stated));
  const usual = sharedSettingsOf(findProtocol(productIndex.get(name)?.protocol ?? name) ?? {}, stated);
  const notes = [
    ...fits.map(({ text, metric, target }) => text ?? `Fitted to a ${metric} of ${target}`),
    ...refitNotes(name, fits, stated, usual),
    ...Object.keys(all)
      .filter((key) => !costs.includes(key))
      .map(
        (key) => `The fitted ${key} ${has(key) ? "is replaced by your own setting" : "is unused"} in ${name}`,
      ),
  ];
  return { values: Object.fromEntries(costs.map((key) => [key, all[key]])), origin: { fits, costs, notes } };
}

/** Returns a scenario's settings with further fits, whose costs it then no longer states. */
export function withFits(settings: Partial<PointShape>, fits: readonly Calibration[]): Partial<PointShape> {
  if (fits.length === 0) return settings;
  const given = settings[CALIBRATION];
  const earlier = readCalibration(typeof given === "object" ? JSON.stringify(given) : given);
  const others = Object.entries(settings).filter(([key]) => !fits.some((fit) => key in fit.settings));
  return { ...Object.fromEntries(others), [CALIBRATION]: JSON.stringify([...earlier, ...fits]) };
}
