/**
 * Uses the type checker to verify that programs written for the released API still compile against the
 * current one.
 *
 * Each exported value must be assignable to its released type. Adding an optional parameter, adding a result
 * field, or widening a parameter is therefore compatible. Adding a required parameter, removing a result
 * field, or narrowing a parameter is a breaking change.
 */
import ts from "typescript";
import { choicesOf, interfacesOf } from "./choices.ts";
import { BY_CHOICE, comparable, LIBRARY_IMPLEMENTED, USER_IMPLEMENTED } from "./comparable.ts";
import { compilerOptions, type Declarations, packageHost } from "./declarations.ts";
import { isGroup, libraryLines } from "./library-lines.ts";

/** A public name whose current type is incompatible with its released type. */
export interface Break {
  /** The public name, such as `raft` or `network.lan`. */
  readonly name: string;
  /** The root cause from the type checker's message, or `GONE`. */
  readonly reason: string;
}

/** The reason given for a name that was removed. */
export const GONE = "is gone";

interface Host {
  readonly host: ts.CompilerHost;
  readonly options: ts.CompilerOptions;
  readonly texts: Map<string, string>;
}

const VERSIONS = ["released", "current"] as const;

/** Creates a compiler host that serves both versions from the virtual folders `released` and `current`. */
function hostOf(root: string, released: Declarations, current: Declarations): Host {
  const options: ts.CompilerOptions = { ...compilerOptions(root), types: ["node"], noEmit: true };
  const texts = new Map<string, string>();
  const folder = `${root}/${VERSIONS[1]}`;
  const later = {
    choices: choicesOf(current, folder),
    members: interfacesOf(
      current,
      folder,
      new Set([...USER_IMPLEMENTED, ...LIBRARY_IMPLEMENTED, ...BY_CHOICE]),
    ),
  };
  const place = (area: string, path: string): string => `${root}/${area}/${path.replace(/\.ts$/, ".d.ts")}`;
  for (const [path, text] of released) texts.set(place(VERSIONS[0], path), comparable(path, text, later));
  for (const [path, text] of current) texts.set(place(VERSIONS[1], path), comparable(path, text));
  const plain = packageHost(options);
  const parsed = new Map<string, ts.SourceFile | undefined>();
  const host: ts.CompilerHost = {
    ...plain,
    fileExists: (path) => texts.has(path) || plain.fileExists(path),
    readFile: (path) => texts.get(path) ?? plain.readFile(path),
    directoryExists: (path) =>
      VERSIONS.some((area) => path.startsWith(`${root}/${area}`)) || plain.directoryExists?.(path) !== false,
    getSourceFile: (path, language) => {
      if (!parsed.has(path)) {
        const text = texts.get(path);
        parsed.set(
          path,
          text === undefined
            ? plain.getSourceFile(path, language)
            : ts.createSourceFile(path, text, language, false),
        );
      }
      return parsed.get(path);
    },
  };
  return { host, options, texts };
}

/**
 * Returns the types of a module's exported values, including the members of namespace objects such as
 * `network.lan`.
 */
function valuesOf(program: ts.Program, path: string): Map<string, ts.Type> {
  const checker = program.getTypeChecker();
  const file = program.getSourceFile(path) as ts.SourceFile;
  const entryPoint = checker.getSymbolAtLocation(file) as ts.Symbol;
  const values = new Map<string, ts.Type>();
  for (const exported of checker.getExportsOfModule(entryPoint)) {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    if (!(symbol.flags & ts.SymbolFlags.Value)) continue;
    // Nobody can call the constructor of a class that is exported as a type, so only its instances count.
    // Those of a generic class can be compared only through the constructor.
    const instance = checker.getDeclaredTypeOfSymbol(symbol);
    const isInstance =
      exported.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration) &&
      instance.isClassOrInterface() &&
      instance.typeParameters === undefined;
    const type = isInstance ? instance : checker.getTypeOfSymbol(symbol);
    values.set(exported.name, type);
    if (!isGroup(checker, type)) continue;
    for (const member of type.getProperties())
      values.set(`${exported.name}.${member.name}`, checker.getTypeOfSymbol(member));
  }
  return values;
}

/**
 * Functions whose signature has a conditional type over a type parameter. The type checker never considers two
 * such types assignable, even if they are identical, so these functions are skipped. Their parameter types are
 * still recorded by name, and `released-programs.test.ts` has each form of calling `scenario`
 * and `extendProtocol`.
 */
const UNDECIDABLE = new Set(["defineFlowModel", "extendProtocol", "scenario"]);

/** Sorted lists of the current public names and of the breaking changes since the release. */
export interface Comparison {
  readonly lines: readonly string[];
  readonly breaks: readonly Break[];
}

/** Compares the current declarations with the released ones. */
export function compareDeclarations(root: string, released: Declarations, current: Declarations): Comparison {
  const { host, options, texts } = hostOf(root, released, current);
  const entryPoints = VERSIONS.map((area) => `${root}/${area}/index.d.ts`);
  const program = ts.createProgram(entryPoints, options, host);
  const [before, after] = entryPoints.map((entryPoint) => valuesOf(program, entryPoint));
  const checker = program.getTypeChecker();
  const broken = [...before].filter(([name, type]) => {
    const now = after.get(name);
    return now === undefined || !(UNDECIDABLE.has(name) || checker.isTypeAssignableTo(now, type));
  });
  const names = broken
    .map(([name]) => name)
    // If a member of a namespace object is incompatible, report the member and not the object.
    .filter((name, _, all) => !all.some((other) => other.startsWith(`${name}.`)))
    .sort((a, b) => (a < b ? -1 : 1));
  const lines = libraryLines(program, entryPoints[1]);
  if (names.length === 0) return { lines, breaks: [] };
  const instances = new Set(
    names.filter((name) => before.get(name)?.symbol?.name === name && before.get(name)?.isClassOrInterface()),
  );
  const reasons = reasonsOf(names, { host, options, texts }, root, program, instances);
  const breaks = names.map((name, i) => ({ name, reason: after.has(name) ? reasons[i] : GONE }));
  return { lines, breaks };
}

/**
 * Gets the type checker's explanation for each name, by compiling an assignment of the current value to the
 * released type.
 */
function reasonsOf(
  names: readonly string[],
  { host, options, texts }: Host,
  root: string,
  old: ts.Program,
  instances: ReadonlySet<string>,
): string[] {
  const access = (area: string, name: string): string =>
    name.split(".").reduce((object, member) => `${object}[${JSON.stringify(member)}]`, area);
  const lines = names.map((name, i) =>
    instances.has(name)
      ? `export const c${i}: ${VERSIONS[0]}.${name} = {} as ${VERSIONS[1]}.${name};`
      : `export const c${i}: typeof ${access(VERSIONS[0], name)} = ${access(VERSIONS[1], name)};`,
  );
  const head = VERSIONS.map((area) => `import * as ${area} from "./${area}/index.ts";`);
  const path = `${root}/checks.ts`;
  texts.set(path, [...head, ...lines].join("\n"));
  const wordy = { ...options, noErrorTruncation: true };
  const program = ts.createProgram([...old.getRootFileNames(), path], wordy, host, old);
  const file = program.getSourceFile(path) as ts.SourceFile;
  const reasons = names.map(() => "is incompatible with the released type");
  for (const { start, messageText } of program.getSemanticDiagnostics(file)) {
    const line = file.getLineAndCharacterOfPosition(start ?? 0).line - head.length;
    if (line >= 0) reasons[line] = causeOf(ts.flattenDiagnosticMessageText(messageText, "\n"));
  }
  return reasons;
}

/** Maximum number of characters of a type to show in a reason. */
const MAX_TYPE_LENGTH = 100;

/**
 * Returns the last line of a compiler message, which is its root cause. Import paths are removed, and types
 * from the release are prefixed with "released".
 */
function causeOf(message: string): string {
  const last = message.split("\n").at(-1)?.trim() ?? message;
  return last
    .replace(/import\("[^"]*?\/(released|current)\/[^"]*"[^)]*\)\./g, (_, area) =>
      area === VERSIONS[0] ? "released " : "",
    )
    .replace(/'([^']*)'/g, (all, type: string) =>
      type.length > MAX_TYPE_LENGTH ? `'${type.slice(0, MAX_TYPE_LENGTH)}…'` : all,
    );
}
