/**
 * Manages the folder of a study whose points are split into parts, each simulated by a separate process. The
 * processes either share the folder or have their folders merged afterward.
 *
 * `FOLDER/parts` contains the bundled study (`study.mjs`), its manifest (`asked.json`), and one journal per
 * part. These files contain no machine-specific paths, so the study can be resumed wherever the folder is
 * copied.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { DataError, show } from "../../core/errors.ts";
import { FILE_FORMATS, readFormat } from "../../core/file-format.ts";
import { saveFile } from "../../files/output-folder.ts";
import type { RunOptions } from "../../measure/planning/options.ts";
import { redefining } from "../../protocols/registry.ts";
import { reasonOf } from "../../runs/file-error.ts";
import { protolabVersion } from "../../views/export/version.ts";
import { copyOfStudy } from "./study-copy.ts";
import { loadStudyFile, type StudyFile } from "./study-file.ts";

/** Loads the copy of a study. Its protocols keep their names, even if the original has defined them in this process. */
const loadCopy: typeof loadStudyFile = (path, copied) => redefining(() => loadStudyFile(path, copied));

/** The manifest of a study that is split into parts, stored as `asked.json`. */
export interface PartsManifest {
  /** Name of the original study file. */
  readonly file: string;
  readonly seed: number;
  /** If present, overrides the study file's `precision`. */
  readonly precision?: number;
  /** If present, overrides the study file's `controlVariate`. */
  readonly controlVariate?: true;
  readonly parts: number;
  /** The Protolab version that started the study. */
  readonly protolab: string;
}

/** A study that is split into parts and is ready to run. */
export interface StudyInParts extends Pick<StudyFile, "study"> {
  readonly asked: PartsManifest;
  /** The run options that all parts and the final merge share. */
  readonly options: RunOptions;
}

/**
 * Upper limit on the default number of parts, which is enough for most clusters. A study with fewer points
 * than this gets one part per point.
 */
const MAX_DEFAULT_PARTS = 100;

export const inParts = (folder: string, name: string): string => join(folder, "parts", name);

/** Writes a working file of a study in parts, and returns its path. All commands that serve the study are one source. */
export function savePartsFile(folder: string, name: string, text: string): string {
  saveFile(inParts(folder, name), text, undefined, { source: { path: folder } });
  return inParts(folder, name);
}

/**
 * Returns the path of a part's journal. The special part `"rest"` holds the missing runs that are simulated
 * when the results of all parts are collected.
 */
export const journalOf = (folder: string, part: number | "rest"): string =>
  inParts(folder, `${part}.journal`);

/** Returns the paths of all existing journals. */
export function journalsIn(folder: string): string[] {
  const names = readdirSync(join(folder, "parts"));
  return names.filter((name) => name.endsWith(".journal")).map((name) => inParts(folder, name));
}

function readManifest(folder: string): PartsManifest | undefined {
  const path = inParts(folder, "asked.json");
  if (!existsSync(path)) return undefined;
  try {
    const { format, ...asked } = JSON.parse(readFileSync(path, "utf8")) as PartsManifest & {
      readonly format: number;
    };
    readFormat(path, "parts", format);
    return asked;
  } catch (error) {
    if (error instanceof DataError) throw error;
    throw new DataError(`${path}: cannot be read (${reasonOf(error)})`);
  }
}

/** Returns the options that override those in the study file. */
const overridesOf = ({
  precision,
  controlVariate,
}: Partial<PartsManifest>): Pick<PartsManifest, "precision" | "controlVariate"> => ({
  ...(precision === undefined ? {} : { precision }),
  ...(controlVariate === undefined ? {} : { controlVariate }),
});

/**
 * Builds the shared run options. Drops the file's `on`, `journal`, and `part`, which each part sets for
 * itself.
 */
function prepared({ study, run }: StudyFile, asked: PartsManifest): StudyInParts {
  const { on: _on, journal: _journal, part: _part, ...rest } = run;
  return { study, asked, options: { ...rest, seed: asked.seed, ...overridesOf(asked) } };
}

/**
 * Opens the folder of an existing study that is split into parts.
 *
 * @throws DataError if the folder does not contain such a study
 */
export async function openParts(folder: string): Promise<StudyInParts> {
  const asked = readManifest(folder);
  if (asked === undefined)
    throw new DataError(
      `${folder}: must contain a study that was split into parts, but ${inParts(folder, "asked.json")} is missing`,
    );
  return prepared(await loadCopy(inParts(folder, "study.mjs")), asked);
}

/** The requested settings. They initialize a new folder, and must match the manifest of an existing one. */
export interface PartsRequest
  extends Partial<Pick<PartsManifest, "seed" | "precision" | "controlVariate" | "parts">> {
  /**
   * Returns whether the number of parts may change, provided that no part has simulated anything yet. This
   * lets a user retry with fewer parts after a batch scheduler rejects a job. Defaults to false, because
   * other machines may be about to start.
   */
  readonly canDealAgain?: () => boolean;
  /** Called if neither the request nor the study file sets a seed. */
  readonly chooseSeed: () => number;
}

/**
 * Initializes the folder for a study in parts, or opens it if another part has already done so.
 *
 * @param file the study file, or its copy in the folder
 * @throws DataError if the folder holds a different study, or the same study with a different seed,
 *   precision, or number of parts
 */
export async function initParts(folder: string, file: string, wanted: PartsRequest): Promise<StudyInParts> {
  const copy = resolve(inParts(folder, "study.mjs"));
  const found = withPartCount(folder, readManifest(folder), wanted);
  const loaded = await loadCopy(file, async (path) => {
    if (path === copy) return copy;
    const text = await copyOfStudy(path);
    if (found === undefined) savePartsFile(folder, "study.mjs", text);
    else if (text !== readFileSync(copy, "utf8"))
      rejectMismatch(folder, `a different study, or an earlier version of ${found.file}`);
    return copy;
  });
  const { seed, parts } = wanted;
  for (const [name, value] of Object.entries({ seed, ...overridesOf(wanted), parts })) {
    const there = found?.[name as "seed"];
    if (found !== undefined && value !== undefined && value !== there)
      rejectMismatch(
        folder,
        `a study with ${there === undefined ? `the study file's own ${name}` : `${name} ${show(there)}`}`,
      );
  }
  if (found !== undefined) {
    writeManifest(folder, found);
    return prepared(loaded, found);
  }
  const asked: PartsManifest = {
    file: basename(file),
    seed: seed ?? loaded.run.seed ?? wanted.chooseSeed(),
    ...overridesOf(wanted),
    parts: parts ?? Math.min(MAX_DEFAULT_PARTS, loaded.study.points().length),
    protolab: protolabVersion(),
  };
  writeManifest(folder, asked);
  return prepared(loaded, asked);
}

/** Writes the manifest, unless the folder already has one with the same number of parts. */
function writeManifest(folder: string, asked: PartsManifest): void {
  if (readManifest(folder)?.parts === asked.parts) return;
  const text = JSON.stringify({ format: FILE_FORMATS.parts, ...asked }, null, 2);
  savePartsFile(folder, "asked.json", `${text}\n`);
}

/**
 * Returns the manifest, updated with the requested number of parts if that number may still change.
 * Otherwise, returns the manifest unchanged.
 */
function withPartCount(
  folder: string,
  found: PartsManifest | undefined,
  wanted: PartsRequest,
): PartsManifest | undefined {
  const { parts, canDealAgain = () => false } = wanted;
  if (found === undefined || parts === undefined || parts === found.parts || !canDealAgain()) return found;
  return journalsIn(folder).some((journal) => statSync(journal).size > 0) ? found : { ...found, parts };
}

function rejectMismatch(folder: string, description: string): never {
  throw new DataError(
    `${folder}: already contains parts of ${description}; choose another folder, or delete ${join(folder, "parts")}`,
  );
}
