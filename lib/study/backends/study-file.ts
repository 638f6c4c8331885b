/**
 * Loads study files: TypeScript or JavaScript modules that export a study and, optionally, its run options.
 */

import { readFileSync } from "node:fs";
import { extname } from "node:path";
import { show, UsageError } from "../../core/errors.ts";
import { quoted } from "../../core/shell-word.ts";
import { type ReadRunOptions, type RunOptions, readWarmUp } from "../../measure/planning/options.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { loadUserModule } from "../../runs/code/user-module.ts";
import type { Study } from "../study.ts";

/** The exports of a study file. */
export interface StudyFile {
  readonly path: string;
  readonly study: Study<PointShape>;
  /**
   * The file's `run` export, which holds options for `Study.run`. The seed may come from the command line
   * instead.
   */
  readonly run: ReadRunOptions;
}

export function isStudy(value: unknown): value is Study<PointShape> {
  const parts = value as Partial<Study<PointShape>> | null | undefined;
  return (
    typeof parts?.run === "function" && typeof parts.points === "function" && typeof parts.name === "string"
  );
}

/** Matches an ES or CommonJS export at the start of a line. */
const EXPORT = /^[ \t]*(?:export\b|(?:module\.)?exports\b)/m;

const CODE_EXTENSIONS = [".ts", ".mts", ".cts", ".tsx", ".js", ".mjs", ".cjs", ""];

/**
 * Rejects a file that has no exports, without executing it. Such a file may be a script that runs a study for
 * an hour.
 */
function requireExport(path: string, file: string): void {
  if (!CODE_EXTENSIONS.includes(extname(file).toLowerCase()))
    throw new UsageError(`${path}: must be a study in TypeScript or JavaScript, got a ${extname(file)} file`);
  const text = readFileSync(file, "utf8").replace(/\/\*.*?\*\//gs, "");
  if (EXPORT.test(text) || /;\s*export\b/.test(text)) return;
  const named = /\b(?:const|let|var)\s+([\w$]+)[^=;]*=\s*(?:await\s+)?study\s*[(<]/.exec(text)?.[1] ?? "load";
  throw new UsageError(
    `${path}: must export its study, got no exports; write "export const ${named} = study(…)", or run the file directly with npx tsx ${quoted(path)}`,
  );
}

/**
 * Loads a study from a TypeScript or JavaScript file in any folder.
 *
 * The file must export exactly one study, or one named `study`. It may also export run options, such as
 * `export const run = { seed: 7, precision: 0.02 }`. A file with no exports is rejected without being
 * executed.
 *
 * @param copied returns the path of a copy to import instead of the file
 * @throws DataError if the file is missing or fails to load
 * @throws UsageError if the file exports no study
 */
export async function loadStudyFile(
  path: string,
  copied?: (file: string) => Promise<string>,
): Promise<StudyFile> {
  const module = await loadUserModule(path, requireExport, copied);
  const studies = Object.values(module).filter(isStudy);
  const study = isStudy(module["study"]) ? module["study"] : studies.length === 1 ? studies[0] : undefined;
  if (study === undefined) {
    if (
      studies.length === 0 &&
      Object.values(module).some((one) => typeof one === "function" && "protocol" in one)
    )
      throw new UsageError(
        `${path}: exports a system and no study; add --over with a setting and its values, such as --over rate=500/s,1000/s, or run one point with: npx protolab simulate ${quoted(path)}`,
      );
    const exported = Object.keys(module).join(", ") || "nothing";
    throw new UsageError(`${path}: must export exactly one study, or one named "study", got ${exported}`);
  }
  const run = module["run"] ?? {};
  if (run === null || typeof run !== "object" || Array.isArray(run))
    throw new UsageError(
      `${path}: the export named "run" must be an object of run options, got ${show(run)}`,
    );
  const seed = study.statedSeed;
  const { warmUp, ...others } = run as Partial<RunOptions>;
  const rule = warmUp === undefined ? {} : { warmUp: readWarmUp(path, warmUp) };
  return { path, study, run: { ...(seed !== undefined && { seed }), ...others, ...rule } };
}
