/** The parts of the long campaigns, and on which sources each rests. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, posix } from "node:path";
import { joined, readNotebook } from "../../lib/notebook/notebook-file.ts";
import { type ImportGraph, importGraph, neededBy, withoutComments } from "../tests/import-graph.ts";
import { CAMPAIGN, testFiles } from "../tests/test-files.ts";

/** By this file a test tries few cases, and in campaigns all. */
const FEW_CASES = "lib/cases.fixture.ts";

/** What is run, recorded and named as one: a file of campaign tests, one that `npm test` runs with few cases, or one notebook. */
export interface CampaignPart {
  readonly name: string;
  /** The file of tests that runs it. */
  readonly file: string;
  /** Of that file only the test of this name. */
  readonly test?: string;
  /** Hash of the sources on which its outcome rests. */
  readonly sources: string;
}

/** Files with a test for each notebook, and what its part is called before the notebook's name. */
const BY_NOTEBOOK: Readonly<Record<string, string>> = {
  "scripts/notebooks.campaign.test.ts": "",
  "scripts/workbench-notebooks.campaign.test.ts": "workbench-",
};

/** Every part, in order of name. */
export function campaignParts(): CampaignPart[] {
  const graph = importGraph();
  const files = testFiles().filter(
    (file) => !(file in BY_NOTEBOOK) && (file.endsWith(CAMPAIGN) || graph.get(file)?.includes(FEW_CASES)),
  );
  const whole = files.map((file) => {
    // `x.campaign.test.ts` is x, `x.test.ts` is x.test.
    const name = file.slice(0, file.endsWith(CAMPAIGN) ? -CAMPAIGN.length : -".ts".length);
    return partOf({ name, file }, () => sourceHash(graph, file));
  });
  const notebooks = Object.entries(BY_NOTEBOOK).flatMap(([file, before]) =>
    notebookFiles().map((test) => {
      return partOf({ name: before + test, file, test }, () => sourceHash(graph, file, notebookCode(test)));
    }),
  );
  return [...whole, ...notebooks];
}

/** A part whose sources are read when somebody asks for their hash. */
function partOf(part: Omit<CampaignPart, "sources">, hash: () => string): CampaignPart {
  let known: string | undefined;
  return {
    ...part,
    get sources() {
      known ??= hash();
      return known;
    },
  };
}

/** The notebooks of the project, by path. */
export const notebookFiles = (): string[] =>
  readdirSync("notebooks", { recursive: true, encoding: "utf8" })
    .map((file) => `notebooks/${file.replaceAll("\\", "/")}`)
    .filter((file) => file.endsWith(".ipynb"))
    .sort((a, b) => (a < b ? -1 : 1));

/** The code of a notebook, without what it printed. */
function notebookCode(name: string): string {
  const { cells } = readNotebook(name);
  return cells.map((cell) => (cell.cell_type === "code" ? joined(cell.source) : "")).join("\n");
}

/** Lists: the library's door, all protocols, all models. */
const INDICES = /^lib\/(index|api\/\w+|protocols\/(index|builders|mutants)|models\/index)\.ts$/;
/** A test that asks for a whole list rests on every entry; anybody else on those that it names. */
const WHOLE = /\b(protocol|mutant|model)Index\b/;

/** Texts without their comments, of the graph that was read with them. */
const textsOf = new WeakMap<ImportGraph, Map<string, string>>();

function sourceText(graph: ImportGraph, file: string): string {
  const texts = textsOf.get(graph) ?? new Map<string, string>();
  textsOf.set(graph, texts);
  const text = texts.get(file) ?? withoutComments(readFileSync(file, "utf8"));
  texts.set(file, text);
  return text;
}

/**
 * A hash of every source that a file needs, comments apart; it changes when one of them does.
 *
 * @param more code that the file runs besides its own, for instance a notebook's
 */
export function sourceHash(graph: ImportGraph, file: string, more = ""): string {
  const texts = new Map<string, string>();
  const queue = [file, ...(more === "" ? [] : neededBy("notebooks/code.ts", more))];
  for (const source of queue) {
    if (texts.has(source) || !graph.has(source)) continue;
    const text = sourceText(graph, source);
    texts.set(source, text);
    const whole = source.endsWith(".test.ts") && WHOLE.test(text);
    for (const need of graph.get(source) ?? [])
      queue.push(...behindIndices(need, whole ? null : more === "" ? text : `${text}\n${more}`));
  }
  const hash = createHash("sha256").update(more);
  for (const [source, text] of [...texts].sort(([a], [b]) => (a < b ? -1 : 1)))
    hash.update(`${source}\n${text}\n`);
  return hash.digest("hex").slice(0, 16);
}

/** An entry of an index: the file behind it, and a text that names it; null: it has no name there. */
interface Entry {
  readonly file: string;
  readonly named: RegExp | null;
}

const indices = new Map<string, readonly Entry[]>();

function entriesOf(index: string): readonly Entry[] {
  const known = indices.get(index);
  if (known !== undefined) return known;
  const lines = readFileSync(index, "utf8").matchAll(/^(?:im|ex)port (\{[^}]*\}|\*) from "(\.[^"]+)"/gm);
  const entries = [...lines].map(([, list, path]) => {
    const names = [...list.matchAll(/\b(\w+?)(?:Mutants)?(?: as \w+)?\s*(?=[,}])/g)].flatMap(([, name]) => [
      name,
      name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
    ]);
    const named = list === "*" ? null : new RegExp(`\\b(${names.join("|")})(Mutants)?\\b`);
    return { file: posix.normalize(`${dirname(index)}/${path}`), named };
  });
  indices.set(index, entries);
  return entries;
}

/**
 * A file itself; of an index the files of the entries that a text names, as `fastPaxos`, `fastPaxosMutants` or
 * `fast-paxos`, and of those that have no names there; all where the text is null.
 */
function behindIndices(file: string, text: string | null): readonly string[] {
  if (!INDICES.test(file)) return [file];
  const found = behind.get(file) ?? new Map<string | null, readonly string[]>();
  behind.set(file, found);
  const known = found.get(text);
  if (known !== undefined) return known;
  const files = entriesOf(file).flatMap((entry) =>
    text === null || entry.named === null || entry.named.test(text) ? behindIndices(entry.file, text) : [],
  );
  found.set(text, files);
  return files;
}

/** What was found behind an index, by text: most sources are needed by most parts. */
const behind = new Map<string, Map<string | null, readonly string[]>>();
