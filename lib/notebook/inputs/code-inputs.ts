/**
 * Finds the files that a script or a notebook reads, for `archive` and `site`.
 *
 * A file counts only if the parsed code passes its path to something that reads it. If a part of the path is computed,
 * the files that a notebook's cell read in its last run fill the gap. A record alone never counts, because the cell may
 * have been edited since. A file that is read only under an undecided condition needs that record too, which a script lacks.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, extname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { isFile, isFolder } from "../../files/is-file.ts";
import { packagePath } from "../../files/package-paths.ts";
import { attempt } from "../../files/written-files.ts";
import { traceFiles } from "../../input/traces/json-stream.ts";
import { prepareCell } from "../compiler/cell-source.ts";
import type { FileUse } from "../out-of-date.ts";
import { projectRoot } from "../project-root.ts";
import { type Call, CallFinder } from "./code-calls.ts";
import { ANCHOR, UNKNOWN } from "./code-values.ts";
import { Imports, type UserModule } from "./imports.ts";
import { type ReadPath, readPaths, settingPaths } from "./read-paths.ts";

export interface CodeInputs {
  readonly imports: Imports;
  /** The script, or each cell. */
  readonly parts: readonly UserModule[];
  readonly calls: readonly Call[];
  readonly hasExports: boolean;
  /** The absolute paths of the data files. */
  readonly files: ReadonlySet<string>;
  /** The files that the code names by absolute paths, which will not work on other machines. */
  readonly elsewhere: ReadonlySet<string>;
  /** A sentence about each file that may be read, but is not among `files`. */
  readonly doubts: ReadonlySet<string>;
  /** For each file that the code may read, the sentence that is among `doubts` unless it is among `files`. */
  readonly suspects: ReadonlyMap<string, string>;
}

/** A computed setting with such an ending is worth a warning. */
const DATA_EXTENSION = /\.(?:[ct]sv|txt|jsonl?|ya?ml|log|conf|cfg)$/i;

const isModule = (path: string): boolean => /^\.[cm]?[jt]s$/.test(extname(path));

/** Returns a path, and then its shorter forms without selectors such as `#column`. */
function withoutSelectors(path: string): string[] {
  const hash = path.lastIndexOf("#");
  return hash < 1 ? [path] : [path, ...withoutSelectors(path.slice(0, hash))];
}

/** Whether a text has the known parts of a pattern, in their order. */
function fits(pattern: string, text: string): boolean {
  const parts = pattern.split(UNKNOWN).map((part) => part.replace(/\W/g, "\\$&"));
  return new RegExp(`^${parts.join(".*")}$`, "s").test(text);
}

/** Returns the files that fit a path of which only the name is computed, and that only in part. */
function filesFitting(pattern: string): string[] {
  if (basename(pattern) === UNKNOWN) return [];
  const folder = dirname(pattern);
  const names = attempt(() => readdirSync(folder)) ?? [];
  return names.map((name) => join(folder, name)).filter((path) => fits(pattern, path) && isFile(path));
}

/** Returns the files that a reader takes from a file or a folder. */
function filesAt(path: string, { module, name }: Call, key: string | undefined): string[] {
  if (name === "importTraces" && isFolder(path)) return attempt(() => traceFiles(path)) ?? [];
  const file =
    isFolder(path) && (name === "loadResult" || key === "calibration") ? join(path, "result.json") : path;
  if (!isFile(file)) return [];
  const hasUnits = module === "protolab" && basename(path) === "rows.csv";
  const beside =
    name === "loadResult" ? ["columns.json", "provenance.json"] : hasUnits ? ["columns.json"] : [];
  return [file, ...beside.map((other) => join(dirname(file), other)).filter(isFile)];
}

class InputFinder implements CodeInputs {
  readonly imports = new Imports();
  readonly parts: UserModule[] = [];
  readonly calls: Call[] = [];
  hasExports = false;
  readonly files = new Set<string>();
  readonly elsewhere = new Set<string>();
  readonly doubts = new Set<string>();
  /** The files that each cell read in its last run. */
  readonly recorded = new Map<UserModule, readonly string[]>();
  /** The cells whose record is that of their present code. */
  readonly current = new Set<UserModule>();
  readonly suspects = new Map<string, string>();
  /** The working directory. */
  #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** @param isScript whether a path may also start at the script's folder, where it may have been run */
  async follow(parts: readonly UserModule[], isScript: boolean): Promise<void> {
    const finder = new CallFinder(this.imports.modules);
    const hasExports = finder.follow(parts);
    const decided = this.#decidedPaths(parts);
    if (parts === this.parts) this.hasExports = hasExports;
    for (const call of finder.calls) {
      this.calls.push(call);
      const to = call.module === "process" && call.name === "chdir" ? call.args[0]?.[0]?.text : undefined;
      if (to?.includes(UNKNOWN) === false) this.#folder = resolve(this.#folder, to.replace(ANCHOR, ""));
      const folders = [this.#folder, ...(isScript ? [dirname(this.parts[0].file)] : [])];
      for (const read of readPaths(call))
        for (const path of this.#add(read, call, folders, call.isConditional || !decided.has(read.text))) {
          // Protolab loads models, protocols, and studies from the files that a call names.
          if (call.module !== "protolab" || !isModule(path) || this.imports.modules.has(path)) continue;
          const module = this.imports.modules.get(await this.imports.add(path, dirname(path)));
          await this.follow(module === undefined ? [] : [module], isScript);
        }
    }
    if (!isScript || parts !== this.parts) return;
    // No record shows what a script reads, so name the files whose paths went where the analysis cannot follow.
    const passed = new Set(finder.calls.flatMap(({ args }) => args.flat().map(({ text }) => text)));
    for (const text of finder.literals)
      if (!passed.has(text) && DATA_EXTENSION.test(text) && !text.includes(UNKNOWN))
        for (const path of [this.#folder, dirname(parts[0].file)].map((folder) => resolve(folder, text)))
          if (isFile(path))
            this.suspects.set(path, `${basename(parts[0].file)} names ${text}, but is not seen to read it`);
  }

  /** Returns the paths that the code reads whatever its undecided conditions select. */
  #decidedPaths(parts: readonly UserModule[]): Set<string> {
    const finder = new CallFinder(this.imports.modules, { forgetsUndecided: true });
    finder.follow(parts);
    const calls = finder.calls.filter(({ isConditional }) => !isConditional);
    return new Set(calls.flatMap(readPaths).map(({ text }) => text));
  }

  /** Adds a doubt about each file that may be read, and that nothing else has made an input. */
  finish(): this {
    for (const [path, doubt] of this.suspects)
      if (!this.files.has(path) && !this.imports.modules.has(path)) this.doubts.add(doubt);
    return this;
  }

  /** Whether to leave out a file that a call may read. A notebook's last run decides, if it can. */
  #isLeftOut(path: string, { during, module }: Call, isUndecided: boolean): boolean {
    if (path.startsWith(packagePath("data/"))) return false;
    // Scripts and other programs leave no record.
    if (!this.recorded.has(during) || module === "child_process") return isUndecided;
    const read = [...this.recorded.values()].flat();
    if (isModule(path) || read.includes(path)) return false;
    // A notebook without any record may have run in Jupyter, which stores none.
    return isUndecided || (this.current.has(during) && read.length > 0);
  }

  /**
   * Adds the files that a path names, and returns them.
   *
   * @param isUndecided whether a condition that is not a constant decides if the path is read
   */
  #add(
    { text, isCertain, key, isDoubtful }: ReadPath,
    call: Call,
    folders: readonly string[],
    isUndecided = false,
  ): readonly string[] {
    const names = withoutSelectors(text.replace(ANCHOR, ""));
    const paths = names.flatMap((name) => folders.map((folder) => resolve(folder, name)));
    const recorded = this.recorded.get(call.during) ?? [];
    const isComputed = names.at(-1)?.includes(UNKNOWN) === true;
    const isBlank = text.replaceAll(UNKNOWN, "") === "";
    if (isBlank && !isCertain) return [];
    const named = isComputed
      ? recorded.filter((file) => paths.some((path) => fits(path, file)))
      : filesAt(paths.find((path) => existsSync(path)) ?? "", call, key);
    const found = isDoubtful ? [] : named.filter((path) => !this.#isLeftOut(path, call, isUndecided));
    const isInFolder = paths.some(
      (path) => dirname(path) !== this.#folder && isFolder(dirname(path)) && text.includes("/"),
    );
    if (
      isComputed &&
      found.length === 0 &&
      (isCertain || DATA_EXTENSION.test(names.at(-1) ?? "") || isInFolder)
    )
      this.doubts.add(`${basename(call.file)} computes a path in ${brief(call.code)}`);
    else if (!isAbsolute(text))
      for (const path of isComputed ? paths.flatMap(filesFitting) : named)
        this.suspects.set(
          path,
          `${basename(call.file)} may read ${relative(this.#folder, path)} in ${brief(call.code)}`,
        );
    if (isAbsolute(text)) {
      for (const path of found) this.elsewhere.add(path);
      return [];
    }
    const fresh = found.filter((path) => !this.files.has(path));
    for (const path of fresh) this.files.add(path);
    // A testbed names files, and a configuration includes others.
    for (const path of fresh) {
      if (key === "testbed")
        for (const [name, value] of Object.entries(
          attempt(() => JSON.parse(readFileSync(path, "utf8"))) ?? {},
        ))
          for (const read of settingPaths({ text: String(value), keys: [name] }))
            this.#add(read, call, [...folders, dirname(path)]);
      if (key === "config")
        for (const file of recorded) if (file.startsWith(dirname(path) + sep)) this.files.add(file);
    }
    return found;
  }
}

/** Shortens a call to its last line, and to the width of a message. */
const brief = (code: string): string =>
  code
    .slice(code.lastIndexOf("\n") + 1)
    .trim()
    .slice(-80);

/**
 * Finds the inputs of a script or a study file.
 *
 * @param file an absolute path
 * @throws DataError if a module is missing or does not compile
 */
export async function scriptInputs(file: string): Promise<CodeInputs> {
  const finder = new InputFinder(process.cwd());
  const module = finder.imports.modules.get(await finder.imports.add(file, dirname(file)));
  if (module !== undefined) finder.parts.push(module);
  await finder.follow(finder.parts, true);
  return finder.finish();
}

/** A code cell, with the record of its last run. */
export interface InputCell extends FileUse {
  readonly source: string;
  readonly isParameters?: boolean;
  readonly hasRun?: boolean;
  readonly outOfDate?: boolean;
}

/**
 * Finds the inputs of a notebook's code cells.
 *
 * @param file the absolute path of the notebook
 * @throws DataError if a module is missing or does not compile
 */
export async function cellInputs(cells: readonly InputCell[], file: string): Promise<CodeInputs> {
  const root = projectRoot(dirname(file));
  const finder = new InputFinder(root);
  for (const { source, files = {}, isParameters = false, hasRun, outOfDate } of cells) {
    const part = {
      ...(await finder.imports.addCell(prepareCell(source).code, file)),
      hasSliders: isParameters,
    };
    if (hasRun && !outOfDate) finder.current.add(part);
    const paths = Object.keys(files).map((path) => resolve(root, path));
    finder.parts.push(part);
    finder.recorded.set(
      part,
      paths.filter((path) => isFile(path) && !isModule(path) && !path.startsWith(packagePath("data/"))),
    );
  }
  await finder.follow(finder.parts, false);
  for (const path of [...finder.recorded.values()].flat())
    if (!finder.files.has(path) && !finder.elsewhere.has(path) && !finder.imports.modules.has(path))
      finder.doubts.add(
        `${basename(file)} read ${relative(root, path)} in its last run, but its code does not show that`,
      );
  return finder.finish();
}
