/** Divides the long-running tests into parts, and hashes the source files that each part depends on. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, posix } from "node:path";
import { joined, readNotebook } from "../../lib/notebook/notebook-file.ts";
import { type ImportGraph, importGraph, neededBy, withoutComments } from "./import-graph.ts";
import { CAMPAIGN, testFiles } from "./test-files.ts";

/** A test that imports this file runs a few cases under `npm test` and all cases under `npm run campaign`. */
const FEW_CASES = "lib/cases.fixture.ts";

/**
 * A unit of long-running tests that is run and recorded as a whole. It is a `.campaign.test.ts` file, a test
 * file that imports `FEW_CASES`, or one notebook.
 */
export interface CampaignPart {
  readonly name: string;
  /** The test file to run. */
  readonly file: string;
  /** If set, only the test with this name is run. */
  readonly test?: string;
  /** Hash of the source files that the part depends on. */
  readonly sources: string;
}

/**
 * Test files that have one test per notebook. Each notebook is run and recorded separately, under a name that
 * starts with the prefix given here.
 */
const BY_NOTEBOOK: Readonly<Record<string, string>> = {
  "scripts/e2e/notebooks.campaign.test.ts": "",
  "scripts/e2e/workbench-notebooks.campaign.test.ts": "workbench-",
};

/** Returns all parts: first the test files, then the notebooks. */
export function campaignParts(): CampaignPart[] {
  const graph = importGraph();
  const files = testFiles().filter(
    (file) => !(file in BY_NOTEBOOK) && (file.endsWith(CAMPAIGN) || graph.get(file)?.includes(FEW_CASES)),
  );
  const whole = files.map((file) => {
    // The part for `x.campaign.test.ts` is named `x`, and the part for `x.test.ts` is named `x.test`.
    const name = file.slice(0, file.endsWith(CAMPAIGN) ? -CAMPAIGN.length : -".ts".length);
    return withLazyHash({ name, file }, () => sourceHash(graph, file));
  });
  const notebooks = Object.entries(BY_NOTEBOOK).flatMap(([file, before]) =>
    notebookFiles().map((test) => {
      return withLazyHash({ name: before + test, file, test }, () =>
        sourceHash(graph, file, notebookCode(test)),
      );
    }),
  );
  return [...whole, ...notebooks];
}

/** Returns a part whose source hash is computed on first use. */
function withLazyHash(part: Omit<CampaignPart, "sources">, hash: () => string): CampaignPart {
  let known: string | undefined;
  return {
    ...part,
    get sources() {
      known ??= hash();
      return known;
    },
  };
}

/** Returns the sorted paths of the project's notebooks. */
export const notebookFiles = (): string[] =>
  readdirSync("notebooks", { recursive: true, encoding: "utf8" })
    .map((file) => `notebooks/${file.replaceAll("\\", "/")}`)
    .filter((file) => file.endsWith(".ipynb"))
    .sort((a, b) => (a < b ? -1 : 1));

/** Returns the source of a notebook's code cells, without their outputs. */
function notebookCode(name: string): string {
  const { cells } = readNotebook(name);
  return cells.map((cell) => (cell.cell_type === "code" ? joined(cell.source) : "")).join("\n");
}

/** Matches the index files, which only list other modules: the public API, the protocols, and the models. */
const INDICES = /^lib\/(index|api\/\w+|protocols\/(index|builders|mutants)|models\/index)\.ts$/;
/**
 * Matches code that uses a whole index, such as `protocolIndex`. Such a test depends on every module in that
 * index, not just on the modules that it names.
 */
const USES_WHOLE_INDEX = /\b(protocol|mutant|model)Index\b/;

/** Cache of source files with their comments removed, kept per import graph. */
const sourceCache = new WeakMap<ImportGraph, Map<string, string>>();

function sourceText(graph: ImportGraph, file: string): string {
  const texts = sourceCache.get(graph) ?? new Map<string, string>();
  sourceCache.set(graph, texts);
  const text = texts.get(file) ?? withoutComments(readFileSync(file, "utf8"));
  texts.set(file, text);
  return text;
}

/**
 * Returns a hash of a file and its transitive dependencies, ignoring comments.
 *
 * @param more additional code that the file runs, such as a notebook's cells
 */
export function sourceHash(graph: ImportGraph, file: string, more = ""): string {
  const texts = new Map<string, string>();
  const queue = [file, ...(more === "" ? [] : neededBy("notebooks/code.ts", more))];
  for (const source of queue) {
    if (texts.has(source) || !graph.has(source)) continue;
    const text = sourceText(graph, source);
    texts.set(source, text);
    const whole = source.endsWith(".test.ts") && USES_WHOLE_INDEX.test(text);
    for (const need of graph.get(source) ?? [])
      queue.push(...resolveIndex(need, whole ? null : more === "" ? text : `${text}\n${more}`));
  }
  const hash = createHash("sha256").update(more);
  for (const [source, text] of [...texts].sort(([a], [b]) => (a < b ? -1 : 1)))
    hash.update(`${source}\n${text}\n`);
  return hash.digest("hex").slice(0, 16);
}

/**
 * A file listed in an index. `named` matches code that uses the file's exports, and is null for `export *`.
 */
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
 * Given an index file, returns the files in that index that the source code `text` uses. Given any other
 * file, returns that file.
 *
 * An entry is used if `text` names it, for example as `fastPaxos`, `fastPaxosMutants`, or `fast-paxos`. An
 * `export *` entry is always followed. If `text` is null, every entry is used.
 */
function resolveIndex(file: string, text: string | null): readonly string[] {
  if (!INDICES.test(file)) return [file];
  const found = resolvedIndices.get(file) ?? new Map<string | null, readonly string[]>();
  resolvedIndices.set(file, found);
  const known = found.get(text);
  if (known !== undefined) return known;
  const files = entriesOf(file).flatMap((entry) =>
    text === null || entry.named === null || entry.named.test(text) ? resolveIndex(entry.file, text) : [],
  );
  found.set(text, files);
  return files;
}

/** Cache for `resolveIndex`, by index file and text. Most source files are shared by most parts. */
const resolvedIndices = new Map<string, Map<string | null, readonly string[]>>();
