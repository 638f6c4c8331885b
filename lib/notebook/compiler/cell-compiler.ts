/** Compiles cells with tslab's converter, and reuses the results until a file that they depend on changes. */
import { type PreparedCell, prepareCell } from "./cell-source.ts";
import { CompiledCells } from "./compiled-cells.ts";
import { CellHints, type Lookups } from "./hints.ts";
import type { LineMap } from "./line-map.ts";
import type { TslabParts } from "./tslab-parts.ts";
import {
  checkedCell,
  forgetChangedInputs,
  linesOfCell,
  skipTypes,
  startReadingDocumentation,
  untypedDeclarations,
} from "./typescript.ts";

type Converter = import("tslab/dist/converter.js").Converter;
type ConvertResult = import("tslab/dist/converter.js").ConvertResult;

export interface Compilation {
  readonly cell: PreparedCell;
  readonly result: ConvertResult & { readonly lines?: LineMap };
  /** Advice on how to fix the errors. */
  readonly hints?: readonly string[];
}

/** Matches calls that may create a file for a later cell to import. */
const WRITES_FILES = /\bwriteFile|\bcreateWriteStream\b|\bchild_process\b|\.export\(/;

export class CellCompiler {
  readonly #tslab: TslabParts;
  readonly #prefixOf: (specifier: string) => string;
  readonly #cache: CompiledCells;
  /** Starts the cache's keys if types are skipped, because the declarations then say little. */
  #mode = "";
  /** Created on the first cache miss, because loading the standard types takes a second. */
  #converter: Converter | undefined;
  /**
   * The results of `check`, keyed by declarations and source. They are kept in memory because some cells
   * cannot be stored in the disk cache.
   */
  readonly #checked = new Map<string, Compilation>();
  /** The cells with tslab's `@module` tag. They must be added again whenever the converter is replaced. */
  readonly #modules = new Map<string, Parameters<Converter["addModule"]>>();

  /**
   * @param folder the kernel's working directory
   * @param prefixOf see `prepareCell`
   */
  constructor(tslab: TslabParts, folder: string, prefixOf: (specifier: string) => string) {
    this.#tslab = tslab;
    this.#prefixOf = prefixOf;
    this.#cache = new CompiledCells(folder);
  }

  /**
   * Returns tslab's converter. A new converter is created if one of the user's files has changed since the
   * current converter read it.
   */
  converter(): Converter {
    this.#dropIfStale();
    if (this.#converter !== undefined) return this.#converter;
    this.#converter = this.#tslab.converter.createConverter({ isJS: false, isBrowser: false });
    for (const module of this.#modules.values()) this.#converter.addModule(...module);
    return this.#converter;
  }

  /** Returns the type and documentation of the name at a position. */
  inspect(...given: Parameters<Converter["inspect"]>): ReturnType<Converter["inspect"]> {
    if (startReadingDocumentation()) this.close();
    return this.converter().inspect(...given);
  }

  addModule(...module: Parameters<Converter["addModule"]>): ReturnType<Converter["addModule"]> {
    const diagnostics = this.converter().addModule(...module);
    this.#modules.set(module[0], module);
    return diagnostics;
  }

  /** Returns false for a cell that tslab does not run, because it is tagged as a module or as browser code. */
  isRunnable(text: string): boolean {
    const { module, mode } = this.#tslab.metadata.getCodeMetadata(text);
    return module === undefined && mode !== "browser";
  }

  /** @param declarations the type declarations of the cells that ran before */
  compile(declarations: string, text: string): Compilation {
    this.#dropIfStale();
    const known = this.#checked.get(JSON.stringify([declarations, text]));
    if (known !== undefined) return known;
    const cached = this.#cache.find(this.#mode + declarations, text);
    if (cached !== undefined) {
      const column = (line: number, at: number): number => prepareCell(text).column(line, at);
      return { cell: { ...cached.prepared, column }, result: cached.result };
    }
    const cell = prepareCell(text, this.#prefixOf);
    if (!this.isRunnable(text)) return { cell, result: { diagnostics: [] } };
    const converted = this.converter().convert(declarations, cell.code);
    const checked = this.#mode === "" ? checkedCell() : undefined;
    const lookups: Lookups = {
      namesBetween: (before, after) =>
        this.converter().complete("", before + after, before.length).candidates,
      documentationAt: (offset) =>
        this.inspect(declarations, cell.code, offset) as ReturnType<Lookups["documentationAt"]>,
    };
    const advice = checked && new CellHints(checked, lookups);
    const diagnostics = [...converted.diagnostics, ...(advice?.emptySelections() ?? [])];
    if (diagnostics.length > 0)
      return { cell, result: { diagnostics }, hints: advice?.forErrors(diagnostics) ?? [] };
    const result = {
      ...converted,
      lines: linesOfCell(),
      ...(cell.awaitsAtTop && { hasToplevelAwait: true }),
      ...(this.#mode !== "" && { declOutput: declarations + untypedDeclarations() }),
    };
    if (!cell.importsFiles) this.#cache.keep(this.#mode + declarations, text, { prepared: cell, result });
    return { cell, result };
  }

  /**
   * Compiles consecutive cells without running them, and returns the first cell that has errors. Stops
   * checking at a cell whose types may depend on running the earlier cells.
   */
  check(declarations: string, cells: readonly string[]): (Compilation & { readonly at: number }) | undefined {
    let known = declarations;
    let mayWrite = false;
    let mayImportOutput = false;
    for (const [at, text] of cells.entries()) {
      if (!this.isRunnable(text)) return undefined;
      const compiled = this.compile(known, text);
      mayImportOutput ||= mayWrite && compiled.cell.importsFiles;
      if (compiled.result.diagnostics.length > 0) return mayImportOutput ? undefined : { ...compiled, at };
      this.#checked.set(JSON.stringify([known, text]), compiled);
      known = compiled.result.declOutput ?? "";
      mayWrite ||= WRITES_FILES.test(text);
    }
    return undefined;
  }

  /** Compiles all further cells without their types. Call it before the first one. */
  skipTypes(): void {
    skipTypes();
    this.#mode = "unchecked\n";
  }

  close(): void {
    this.#converter?.close();
    this.#converter = undefined;
    this.#checked.clear();
  }

  #dropIfStale(): void {
    if (forgetChangedInputs()) this.close();
  }
}
