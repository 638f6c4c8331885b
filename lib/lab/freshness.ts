/**
 * Tracks which notebook cells are out of date. A cell is out of date if its code, a cell that it depends on,
 * or a file that it read has changed since it ran, or if it failed. So is a cell that ran out of order and found other values.
 *
 * Each statement has a version, derived from its text and the versions of its dependencies (see
 * `cell-names.ts`). A cell whose current version differs from the version that it last ran with stays out of
 * date until it is rerun or the edit is undone.
 */
import { cellParts } from "./cell-names.ts";
import {
  type CellNames,
  type CellPart,
  dependencies,
  inOrder,
  joinedNames,
  suppliersOf,
  type UsedNames,
  withEffects,
  writersByName,
} from "./dependencies.ts";
import type { FileStates, RanCode, WrittenCode } from "./messages.ts";

interface Version {
  readonly names: UsedNames;
  readonly version: number;
  /** Every import of a name is taken to give the same value. */
  readonly isImport: boolean;
}

/** The version of a whole cell and of each of its statements. */
interface CellVersion {
  readonly version: number;
  readonly parts: readonly Version[];
}

type OpenedCode = RanCode & { readonly outOfDate?: boolean; readonly hasRun?: boolean };

export class Freshness {
  /** Assigns a unique number to each version key. */
  readonly #versions = new Map<string, number>();
  /** The version that each cell last ran with, keyed by cell id. */
  readonly #ran = new Map<string, CellVersion>();
  /** Caches the analysis of each source text. */
  readonly #parts = new Map<string, { readonly parts: readonly CellPart[]; readonly names: CellNames }>();
  /** The paths of the files that each cell read, keyed by cell id. */
  readonly #inputs = new Map<string, readonly string[]>();
  /** The current fingerprint of each watched file. It outranks the one that a cell saw, which may be older. */
  readonly #watched = new Map<string, string>();
  /** The fingerprint of each input file when a cell last read it, keyed by path. */
  readonly #files = new Map<string, string>();
  /** For each variable in the kernel, the versions of the cells that defined and mutated it. */
  readonly #kernelVariables = new Map<string, readonly number[]>();
  /** The same by statement, and only with the mutations that are certain. */
  readonly #kernelValues = new Map<string, readonly number[]>();
  /** The names that cells have declared in the kernel. */
  readonly #declared = new Set<string>();
  /** For each cell that the kernel has run, whether it has ever succeeded there. */
  readonly #inKernel = new Map<string, boolean>();

  /**
   * @param cells the cells when the notebook was opened, in order. By default, each had run and is up to date.
   */
  constructor(cells: readonly OpenedCode[]) {
    const above: Version[] = [];
    for (const { id, source, outOfDate, files = {} } of this.#behindOutputs(cells)) {
      const known = this.#version(source, above, files);
      this.#inputs.set(id, Object.keys(files));
      for (const [path, state] of Object.entries(files)) this.#files.set(path, state);
      // If the cell was saved as out of date, its version is unknown. Use -1, which never matches.
      const ran = outOfDate === true ? withVersion(known, -1) : known;
      above.push(...known.parts);
      this.#ran.set(id, ran);
    }
  }

  /** Returns the cells that have run, and those whose counts were cleared, as only they define what the others used. */
  #behindOutputs(cells: readonly OpenedCode[]): readonly OpenedCode[] {
    const counts = cells.map(({ hasRun = true }) => hasRun);
    const names = inOrder(cells.map(({ source }) => this.#analyze(source).names));
    for (let i = cells.length - 1; i > 0; i--) {
      const suppliers = counts[i] ? suppliersOf(names.slice(0, i), names[i]) : [];
      for (const [at, name] of suppliers)
        counts[at] ||= !names.slice(0, at).some(({ defines }, other) => counts[other] && defines.has(name));
    }
    return cells.filter((_, i) => counts[i]);
  }

  /** The paths of all files that cells have read. */
  get inputs(): string[] {
    return [...new Set([...this.#inputs.values()].flat())];
  }

  #analyze(source: string): { readonly parts: readonly CellPart[]; readonly names: CellNames } {
    const known = this.#parts.get(source);
    if (known !== undefined) return known;
    const parts = cellParts(source);
    const read = { parts, names: joinedNames(parts) };
    this.#parts.set(source, read);
    return read;
  }

  #intern(...key: readonly unknown[]): number {
    const text = JSON.stringify(key);
    const known = this.#versions.get(text) ?? this.#versions.size;
    this.#versions.set(text, known);
    return known;
  }

  #version(source: string, above: readonly Version[], files: FileStates): CellVersion {
    const all = [...above];
    const read = Object.entries(files);
    for (const { text, names: own } of this.#analyze(source).parts) {
      const before = all.map((part) => part.names);
      const names = withEffects(before, own);
      const versions = dependencies(before, names).map((i) => all[i].version);
      all.push({ names, version: this.#intern(text, versions, read), isImport: /^import[\s{]/.test(text) });
    }
    const parts = all.slice(above.length);
    return { parts, version: this.#intern(parts.map(({ version }) => version)) };
  }

  #filesOf(id: string): FileStates {
    const paths = this.#inputs.get(id) ?? [];
    return Object.fromEntries(
      paths.map((path) => [path, this.#watched.get(path) ?? this.#files.get(path) ?? ""]),
    );
  }

  /**
   * Records that a cell has run.
   *
   * @param cells all code cells as they are now. The second argument has the source that actually ran, which
   *   may be older.
   */
  ran(cells: readonly WrittenCode[], { id, source, files = {}, ok = true }: RanCode): void {
    const at = cells.findIndex((cell) => cell.id === id);
    const above = cells.slice(0, Math.max(0, at)).flatMap((cell) => this.#ran.get(cell.id)?.parts ?? []);
    const found = this.#version(source, above, files);
    const ran = ok && this.#foundValuesOf(above, found.parts) ? found : withVersion(found, -1);
    this.#ran.set(id, ran);
    for (const part of ran.parts) recordValues(this.#kernelValues, part);
    this.#inKernel.set(id, ok || this.#inKernel.get(id) === true);
    this.#inputs.set(id, Object.keys(files));
    for (const [path, state] of Object.entries(files)) this.#files.set(path, state);
    const names = joinedNames(ran.parts);
    recordWrites(this.#kernelVariables, names, ran.version);
    for (const name of names.defines) this.#declared.add(name);
  }

  /** Returns the state that the queued cells will leave if they all succeed. */
  after(cells: readonly WrittenCode[], queued: readonly WrittenCode[]): Freshness {
    const later = new Freshness([]);
    const copy = <Value>(from: Map<string, Value>, to: Map<string, Value>): void => {
      for (const [key, value] of from) to.set(key, value);
    };
    copy(this.#versions, later.#versions);
    copy(this.#ran, later.#ran);
    copy(this.#parts, later.#parts);
    copy(this.#inputs, later.#inputs);
    copy(this.#watched, later.#watched);
    copy(this.#files, later.#files);
    copy(this.#kernelVariables, later.#kernelVariables);
    copy(this.#kernelValues, later.#kernelValues);
    copy(this.#inKernel, later.#inKernel);
    for (const cell of queued) later.ran(cells, { ...cell, files: this.#filesOf(cell.id) });
    return later;
  }

  /**
   * Records the runs that a kernel made before the page connected.
   *
   * @param isShown returns whether the page has the outputs of a cell's last run. Other outputs keep their version.
   */
  caughtUp(
    cells: readonly WrittenCode[],
    history: readonly RanCode[],
    isShown: (id: string) => boolean,
  ): void {
    const others = [...this.#ran].filter(([id]) => !isShown(id));
    const inputs = new Map(this.#inputs);
    for (const ran of history) this.ran(cells, ran);
    for (const [id, version] of others) {
      this.#ran.set(id, version);
      this.#inputs.set(id, inputs.get(id) ?? []);
    }
  }

  /** Whether statements found their variables as the cells above left them, and not as a later cell or an earlier run did. */
  #foundValuesOf(above: readonly Version[], parts: readonly Version[]): boolean {
    const left = new Map<string, readonly number[]>();
    const held = new Map(this.#kernelValues);
    for (const part of above) recordValues(left, part);
    return parts.every((part) => {
      const { used, defines } = part.names;
      const isSame = (name: string): boolean =>
        defines.has(name) || !held.has(name) || String(held.get(name)) === String(left.get(name));
      const areSame = [...used].every(isSame);
      for (const values of [left, held]) recordValues(values, part);
      return areSame;
    });
  }

  /** Records that a cell was interrupted, which invalidates its outputs and variables. */
  interrupted(id: string, source: string): void {
    const ran = this.#ran.get(id);
    if (ran !== undefined) this.#ran.set(id, withVersion(ran, -1));
    recordWrites(this.#kernelVariables, this.#analyze(source).names, -1);
  }

  /** Records the new fingerprints of changed files. */
  filesChanged(files: FileStates): void {
    for (const [path, state] of Object.entries(files)) this.#watched.set(path, state);
  }

  /** Records that a new kernel has started, with no variables. */
  kernelStarted(): void {
    this.#kernelVariables.clear();
    this.#kernelValues.clear();
    this.#inKernel.clear();
    this.#declared.clear();
  }

  /**
   * Returns the cells that must run before the wanted ones can, because the kernel lacks their variables. Unlike
   * `toRun`, it leaves out a cell that has succeeded in this kernel, even if that cell is out of date.
   *
   * @returns the ids in notebook order, each with one of the names for which the cell is needed
   */
  needed(cells: readonly WrittenCode[], wanted: ReadonlySet<string>): Map<string, string> {
    const names = inOrder(cells.map(({ source }) => this.#analyze(source).names));
    const reasons = new Map<number, string>();
    const isMissing = (at: number, name: string): boolean =>
      this.#inKernel.get(cells[at].id) !== true ||
      (names[at].defines.has(name) && !this.#kernelVariables.has(name)) ||
      // A needed cell further up would overwrite the variable.
      [...reasons.keys()].some((other) => other < at && names[other].defines.has(name));
    for (let known = -1; known < reasons.size;) {
      known = reasons.size;
      for (const [i, { id }] of cells.entries()) {
        if (!wanted.has(id) && !reasons.has(i)) continue;
        for (const [at, name] of suppliersOf(names.slice(0, i), names[i]))
          if (!reasons.has(at) && isMissing(at, name)) reasons.set(at, name);
      }
    }
    return new Map([...reasons].sort(([a], [b]) => a - b).map(([at, name]) => [cells[at].id, name]));
  }

  /** Returns the variables that the wanted cells read and the kernel still has, although no cell defines them anymore. */
  orphans(cells: readonly WrittenCode[], wanted: readonly WrittenCode[] = cells): string[] {
    const defined = new Set(cells.flatMap(({ source }) => [...this.#analyze(source).names.defines]));
    const read = new Set(wanted.flatMap(({ source }) => [...this.#analyze(source).names.reads]));
    return [...read].filter((name) => !defined.has(name) && this.#declared.has(name));
  }

  /** Returns the ids of the cells that are out of date. */
  outOfDate(cells: readonly WrittenCode[]): Set<string> {
    const now = this.#currentVersions(cells, ({ id }) => this.#ran.has(id));
    return new Set(
      [...now].flatMap(([id, { version }]) => (this.#ran.get(id)?.version === version ? [] : [id])),
    );
  }

  /** Returns the versions that the selected cells would have if they all ran now. */
  #currentVersions(
    cells: readonly WrittenCode[],
    counts: (cell: WrittenCode) => boolean,
  ): Map<string, CellVersion> {
    const above: Version[] = [];
    const now = new Map<string, CellVersion>();
    for (const cell of cells) {
      if (!counts(cell)) continue;
      const version = this.#version(cell.source, above, this.#filesOf(cell.id));
      above.push(...version.parts);
      now.set(cell.id, version);
    }
    return now;
  }

  /**
   * Returns the cells to run so that the wanted cells show the same outputs as after "Run all". This includes
   * earlier cells whose variables are missing from the kernel or have been mutated since. For example, a cell
   * that appends to a list needs the list to be recreated first.
   *
   * @param wanted cell ids. Defaults to the cells that are out of date.
   * @returns cell ids in notebook order
   */
  toRun(cells: readonly WrittenCode[], wanted: ReadonlySet<string> = this.outOfDate(cells)): string[] {
    const run = new Set(wanted);
    for (;;) {
      const required = [...this.needed(cells, run).keys(), ...this.#staleWriters(cells, run)];
      const missing = required.filter((id) => !run.has(id));
      if (missing.length === 0) return cells.flatMap(({ id }) => (run.has(id) ? [id] : []));
      for (const id of missing) run.add(id);
    }
  }

  /** Returns the cells that write a variable which a cell in `run` would find in another state than after "Run all". */
  #staleWriters(cells: readonly WrittenCode[], run: ReadonlySet<string>): string[] {
    const counts = ({ id }: WrittenCode): boolean => run.has(id) || this.#ran.has(id);
    const now = this.#currentVersions(cells, counts);
    const counted = cells.filter(counts);
    const names = inOrder(counted.map(({ source }) => this.#analyze(source).names));
    const held = new Map(this.#kernelVariables);
    const missing: string[] = [];
    for (const [i, { id }] of counted.entries()) {
      if (!run.has(id)) continue;
      for (const [name, writers] of writersByName(names.slice(0, i), names[i])) {
        const versions = writers.map((place) => now.get(counted[place].id)?.version);
        if (JSON.stringify(versions) !== JSON.stringify(held.get(name)))
          missing.push(...writers.map((place) => counted[place].id));
      }
      recordWrites(held, names[i], now.get(id)?.version ?? -1);
    }
    return missing;
  }
}

const withVersion = ({ parts }: CellVersion, version: number): CellVersion => ({
  version,
  parts: parts.map((part) => ({ ...part, version })),
});

/** Records the variables that a cell defines or mutates in the kernel. */
function recordWrites(
  held: Map<string, readonly number[]>,
  { defines, changes }: CellNames,
  version: number,
): void {
  for (const name of defines) held.set(name, [version]);
  for (const name of changes) held.set(name, [...(held.get(name) ?? []), version]);
}

/** Leaves out imports and globals, which no cell can restore. */
function recordValues(held: Map<string, readonly number[]>, { names, version, isImport }: Version): void {
  const changes = new Set([...names.assigns].filter((name) => held.has(name)));
  if (isImport) for (const name of names.defines) held.delete(name);
  else recordWrites(held, { ...names, changes }, version);
}
