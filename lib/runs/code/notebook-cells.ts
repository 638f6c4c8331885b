/**
 * Presents the cells of the running notebook as modules, so that a protocol defined in a cell can be bundled.
 *
 * As in the kernel, a name refers to its most recent declaration in any cell. Plain data is captured with its
 * current value, not its initializer. This covers parameters that a later cell changed and tables that were
 * read from a file.
 */
import { readFileSync } from "node:fs";
import type ts from "typescript";
import type { OwnProtocol } from "../../protocols/registry.ts";
import { changesOf, type PureModule, parse, pureModule } from "./pure-module.ts";

/** The most recent execution of a cell. */
interface Cell {
  /** The cell's module name, such as `cell 3`. */
  readonly name: string;
  readonly code: string;
}

/** The state that the kernel keeps in `__tslab__` (see `notebook/kernel/cell.ts`). */
interface Notebook {
  readonly cells: readonly Cell[];
  readonly exports: Readonly<Record<string, unknown>>;
  /** Returns a file's source as it was loaded, or undefined if no cell has imported it. */
  importedText?(path: string): string | undefined;
}

/** A notebook's cells as modules, addressed by cell name. */
export interface CellModules {
  /** The cell that declares `variable`, which holds the protocol. */
  readonly entry: string;
  readonly variable: string;
  code(cell: string): string;
  /** Returns a variable's current value as JavaScript source. */
  literal(name: string): string;
}

const notebook = (): Notebook | undefined => {
  const { __tslab__: kernel } = globalThis as { readonly __tslab__?: Partial<Notebook> };
  return kernel?.cells === undefined ? undefined : (kernel as Notebook);
};

/**
 * Reads a source file. In a notebook, this is the version that was last imported, so that workers run the
 * same code as the kernel even if the file has been edited since.
 */
export const sourceText = (path: string): string =>
  notebook()?.importedText?.(path) ?? readFileSync(path, "utf8");

/** Returns whether a value is the protocol's builder, or an array that contains it. */
function containsProtocol(value: unknown, own: OwnProtocol): boolean {
  if (Array.isArray(value)) return value.some((each) => containsProtocol(each, own));
  return typeof value === "function" && (value as Partial<OwnProtocol>).protocol === own.protocol;
}

/** Serializes plain data as JavaScript source. Returns undefined for functions, maps, and class instances. */
function literalOf(value: unknown): string | undefined {
  if (value === undefined || value === null || typeof value === "boolean") return String(value);
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "number") return Object.is(value, -0) ? "-0" : String(value);
  if (typeof value !== "object") return undefined;
  const isList = Array.isArray(value);
  if (!isList && Object.getPrototypeOf(value) !== Object.prototype) return undefined;
  const parts: string[] = [];
  for (const [key, part] of Object.entries(value)) {
    const text = literalOf(part);
    if (text === undefined) return undefined;
    parts.push(isList ? text : `${JSON.stringify(key)}: ${text}`);
  }
  return isList ? `[${parts.join(", ")}]` : `{ ${parts.join(", ")} }`;
}

/** Returns the notebook's cells as modules, or undefined if no notebook variable holds the protocol. */
export function cellModules(compiler: typeof ts, own: OwnProtocol): CellModules | undefined {
  const { cells, exports } = notebook() ?? { cells: [], exports: {} };
  const variable = Object.keys(exports).find((name) => containsProtocol(exports[name], own));
  if (variable === undefined) return undefined;
  const literals = new Map<string, string | undefined>();
  const literal = (name: string): string | undefined => {
    if (!literals.has(name)) literals.set(name, literalOf(exports[name]));
    return literals.get(name);
  };
  const modules = new Map<string, PureModule & { readonly words: ReadonlySet<string> }>();
  const last = new Map<string, string>();
  const sources = cells.map(({ name, code }) => parse(compiler, name, code));
  for (const [i, source] of sources.entries()) {
    // Include mutations that later cells make to this cell's variables.
    const changes = new Map(sources.slice(i).flatMap((each) => [...changesOf(compiler, each)]));
    const isKnown = (name: string): boolean => Object.hasOwn(exports, name) && literal(name) !== undefined;
    const module = pureModule(compiler, source, false, changes, isKnown);
    const words = new Set(source.text.match(/[\p{ID_Start}$_][\p{ID_Continue}$]*/gu));
    modules.set(source.fileName, { ...module, words });
    for (const name of module.names) last.set(name, source.fileName);
  }
  const entry = last.get(variable);
  if (entry === undefined) return undefined;
  return {
    entry,
    variable,
    literal: (name) => literal(name) ?? "undefined",
    code(cell) {
      const { code, names, words } = modules.get(cell) as PureModule & {
        readonly words: ReadonlySet<string>;
      };
      const others = [...last].filter(
        ([name, from]) => from !== cell && words.has(name) && !names.includes(name),
      );
      const imports = others.map(([name, from]) => `import { ${name} } from ${JSON.stringify(from)};`);
      return `${code}\n${imports.join("\n")}\nexport { ${names.join(", ")} };\n`;
    },
  };
}
