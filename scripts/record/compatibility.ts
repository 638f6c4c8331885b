/**
 * Whether programs written against released declarations still fit the present ones, as the type checker judges it.
 *
 * What the door gives must be assignable to what it gave. So a new optional parameter or option is growth, a new
 * required one a break; a member more in a result is growth, one less a break; a parameter may take more and not less.
 */
import ts from "typescript";
import { choicesOf, interfacesOf } from "./choices.ts";
import { BY_CHOICE, comparable, HANDED_IN, HANDED_OUT } from "./comparable.ts";
import { compilerOptions, type Declarations, packageHost } from "./declarations.ts";
import { isGroup, libraryLines } from "./library-lines.ts";

/** One public name whose new type does not fit its released one. */
export interface Break {
  /** `raft`, `network.lan`. */
  readonly name: string;
  /** What the type checker says, the cause last. */
  readonly reason: string;
}

/** The reason of a name that is no longer there. */
export const GONE = "is gone";

interface Host {
  readonly host: ts.CompilerHost;
  readonly options: ts.CompilerOptions;
  readonly texts: Map<string, string>;
}

const AREAS = ["released", "current"] as const;

/** A compiler that sees both states side by side, in folders that are not there. */
function hostOf(root: string, released: Declarations, current: Declarations): Host {
  const options: ts.CompilerOptions = { ...compilerOptions(root), types: ["node"], noEmit: true };
  const texts = new Map<string, string>();
  const folder = `${root}/${AREAS[1]}`;
  const later = {
    choices: choicesOf(current, folder),
    members: interfacesOf(current, folder, new Set([...HANDED_IN, ...HANDED_OUT, ...BY_CHOICE])),
  };
  const place = (area: string, path: string): string => `${root}/${area}/${path.replace(/\.ts$/, ".d.ts")}`;
  for (const [path, text] of released) texts.set(place(AREAS[0], path), comparable(path, text, later));
  for (const [path, text] of current) texts.set(place(AREAS[1], path), comparable(path, text));
  const plain = packageHost(options);
  const parsed = new Map<string, ts.SourceFile | undefined>();
  const host: ts.CompilerHost = {
    ...plain,
    fileExists: (path) => texts.has(path) || plain.fileExists(path),
    readFile: (path) => texts.get(path) ?? plain.readFile(path),
    directoryExists: (path) =>
      AREAS.some((area) => path.startsWith(`${root}/${area}`)) || plain.directoryExists?.(path) !== false,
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

/** The values that a door gives: its own names, and those of objects that only hold others, as `network.lan`. */
function valuesOf(program: ts.Program, path: string): Map<string, ts.Type> {
  const checker = program.getTypeChecker();
  const file = program.getSourceFile(path) as ts.SourceFile;
  const door = checker.getSymbolAtLocation(file) as ts.Symbol;
  const values = new Map<string, ts.Type>();
  for (const exported of checker.getExportsOfModule(door)) {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    if (!(symbol.flags & ts.SymbolFlags.Value)) continue;
    const type = checker.getTypeOfSymbol(symbol);
    values.set(exported.name, type);
    if (!isGroup(checker, type)) continue;
    for (const member of type.getProperties())
      values.set(`${exported.name}.${member.name}`, checker.getTypeOfSymbol(member));
  }
  return values;
}

/**
 * Functions whose result depends on an open type by a condition: of two such types the checker never says that they fit,
 * not even of one with itself. Their parameters' types stand in the record by name.
 */
const UNDECIDABLE = new Set(["defineFlowModel"]);

/** The public names of the present state, and everything released that no longer fits, each in order. */
export interface Compared {
  readonly lines: readonly string[];
  readonly breaks: readonly Break[];
}

/** Holds present declarations against released ones. */
export function compared(root: string, released: Declarations, current: Declarations): Compared {
  const { host, options, texts } = hostOf(root, released, current);
  const doors = AREAS.map((area) => `${root}/${area}/index.d.ts`);
  const program = ts.createProgram(doors, options, host);
  const [before, after] = doors.map((door) => valuesOf(program, door));
  const checker = program.getTypeChecker();
  const broken = [...before].filter(([name, type]) => {
    const now = after.get(name);
    return now === undefined || !(UNDECIDABLE.has(name) || checker.isTypeAssignableTo(now, type));
  });
  const names = broken
    .map(([name]) => name)
    // A group is broken where one of its members is: that one is named.
    .filter((name, _, all) => !all.some((other) => other.startsWith(`${name}.`)))
    .sort((a, b) => (a < b ? -1 : 1));
  const lines = libraryLines(program, doors[1]);
  if (names.length === 0) return { lines, breaks: [] };
  const reasons = reasonsOf(names, { host, options, texts }, root, program);
  const breaks = names.map((name, i) => ({ name, reason: after.has(name) ? reasons[i] : GONE }));
  return { lines, breaks };
}

/** The type checker's own words, by writing down what a user's program does: an old name that holds a new value. */
function reasonsOf(
  names: readonly string[],
  { host, options, texts }: Host,
  root: string,
  old: ts.Program,
): string[] {
  const access = (area: string, name: string): string =>
    name.split(".").reduce((object, member) => `${object}[${JSON.stringify(member)}]`, area);
  const lines = names.map(
    (name, i) => `export const c${i}: typeof ${access(AREAS[0], name)} = ${access(AREAS[1], name)};`,
  );
  const head = AREAS.map((area) => `import * as ${area} from "./${area}/index.ts";`);
  const path = `${root}/checks.ts`;
  texts.set(path, [...head, ...lines].join("\n"));
  const wordy = { ...options, noErrorTruncation: true };
  const program = ts.createProgram([...old.getRootFileNames(), path], wordy, host, old);
  const file = program.getSourceFile(path) as ts.SourceFile;
  const reasons = names.map(() => "does not fit what was released");
  for (const { start, messageText } of program.getSemanticDiagnostics(file)) {
    const line = file.getLineAndCharacterOfPosition(start ?? 0).line - head.length;
    if (line >= 0) reasons[line] = causeOf(ts.flattenDiagnosticMessageText(messageText, "\n"));
  }
  return reasons;
}

/** Characters of a type that a reason shows. */
const SHOWN = 100;

/** The last line of a chain of reasons, with the two states of a type told apart in words. */
function causeOf(message: string): string {
  const last = message.split("\n").at(-1)?.trim() ?? message;
  return last
    .replace(/import\("[^"]*?\/(released|current)\/[^"]*"[^)]*\)\./g, (_, area) =>
      area === AREAS[0] ? "released " : "",
    )
    .replace(/'([^']*)'/g, (all, type: string) => (type.length > SHOWN ? `'${type.slice(0, SHOWN)}…'` : all));
}
