/** What the type checker knows of the library's door: public names and their docstrings, read once. */
import { dirname } from "node:path";
import ts from "typescript";
import { libraryProgram } from "../record/declarations.ts";
import { code, plain, table } from "./markdown.ts";

/** Rooms of the library in the order of the manual, and what they hold. */
const ROOMS: Readonly<Record<string, string>> = {
  scenario: "Systems by name",
  protocols: "Protocols",
  study: "Studies",
  runs: "Workers",
  evidence: "Evidence",
  core: "Quantities, machines, loads, faults, distributions",
  models: "Formulas",
  formula: "Your own formulas",
  charts: "Charts",
  notebook: "Notebooks",
  simulation: "Simulation",
  checkers: "Checkers",
  statistics: "Statistics",
};

/** As `npm run record` and its test name it. */
const root = process.cwd().replaceAll("\\", "/");

interface Library {
  readonly checker: ts.TypeChecker;
  readonly names: ReadonlyMap<string, ts.Symbol>;
}

let known: Library | undefined;

function library(): Library {
  if (known !== undefined) return known;
  const program = libraryProgram(root);
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(`${root}/lib/index.ts`)!)!;
  const names = checker
    .getExportsOfModule(module)
    .map((name): [string, ts.Symbol] => [
      name.name,
      name.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(name) : name,
    ]);
  known = { checker, names: new Map(names) };
  return known;
}

const commentOf = (symbol: ts.Symbol): string =>
  ts.displayPartsToString(symbol.getDocumentationComment(library().checker));

/** Values and functions by room, each with its first sentence; types are told by the editor. */
export function publicNames(): string {
  const values = [...library().names].filter(([, symbol]) => symbol.flags & ts.SymbolFlags.Value);
  const roomOf = (symbol: ts.Symbol): string =>
    dirname(symbol.declarations![0].getSourceFile().fileName).slice(`${root}/lib/`.length).split("/")[0];
  return Object.entries(ROOMS)
    .map(([room, title]) => {
      const rows = values
        .filter(([, symbol]) => roomOf(symbol) === room)
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([name, symbol]) => [code(name), plain(firstSentence(commentOf(symbol)))]);
      return `## ${title}\n\n${table(["name", "what it is"], rows)}`;
    })
    .join("\n\n");
}

/** Up to the first full stop that ends a sentence. */
function firstSentence(comment: string): string {
  const [paragraph] = comment.split(/\n\s*\n/);
  return /^.*?[.:](?=\s+[A-Z`]|$)/s.exec(paragraph)?.[0].replace(/:$/, ".") ?? paragraph;
}

/** The fields of a public type, as its comments tell them. */
export function fieldsOf(type: string): string {
  const { checker, names } = library();
  const symbol = names.get(type);
  if (symbol === undefined) throw new Error(`docs: the library has no type ${type}`);
  const rows = checker
    .getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol))
    .map((field) => [code(field.name), plain(commentOf(field))]);
  return table(["option", "meaning"], rows);
}
