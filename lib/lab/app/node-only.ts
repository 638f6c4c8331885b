/** Finds the code in a notebook that cannot run in a browser. */
import { existsSync, readdirSync } from "node:fs";
import { builtinModules } from "node:module";
import { basename, join, relative, resolve } from "node:path";
import { isFolder } from "../../files/is-file.ts";
import type { Call } from "../../notebook/inputs/code-calls.ts";
import type { CodeInputs } from "../../notebook/inputs/code-inputs.ts";
import { ANCHOR, UNKNOWN } from "../../notebook/inputs/code-values.ts";
import { readPaths } from "../../notebook/inputs/read-paths.ts";
import { isInside } from "../../notebook/kernel/read-files.ts";
import { ONLY_IN_NODE } from "../site/page-bundler.ts";
import { hasStub } from "./node-in-page.ts";
import type { PageCells } from "./page-cells.ts";

/** The modules of Node whose stubs serve a user's code. */
const STUBBED = ["fs", "fs/promises", "path"];
/** The functions whose stubs see only the files in the page. */
const LOOKUPS = ["existsSync", "readdirSync", "statSync"];
/** Protolab's functions that need a disk, threads, or a compiler. */
const FUNCTIONS = [
  "bibtex",
  "fromFunction",
  "importTraces",
  "installKernel",
  "loadStudyFile",
  "notebookReport",
  "provenance",
  "reproducePublished",
  "runNotebook",
  "standaloneHtml",
];

const isNodes = (module: string): boolean => builtinModules.includes(module);

/** Describes the part of a call that a browser lacks, if there is one. */
function lackOf(call: Call): string | undefined {
  const { module, name, args } = call;
  const paths = readPaths(call).map(({ text }) => text);
  if (paths.some((path) => path.startsWith(ANCHOR))) return "reads a file by a path from its own location";
  if (module === "Buffer") return "uses Buffer";
  if (module !== "console" && isNodes(module))
    return name === "" || hasStub(module, name) ? undefined : `calls ${name} from ${module}`;
  if (module !== "protolab") return undefined;
  if (FUNCTIONS.includes(name)) return `calls ${name}`;
  const loaded = paths.find((path) => /\.[cm]?[jt]s$/.test(path));
  if (loaded !== undefined) return `loads ${loaded} by its path, instead of importing it`;
  const option = args.flat().find(({ keys: [key, inner], text }) => {
    const isGiven = name === "run" && inner === undefined && text !== UNKNOWN;
    return isGiven && (key === "journal" || (key === "on" && text !== "threads"));
  });
  return option && `uses the option ${option.keys[0]}`;
}

/** Describes a call that looks for files which a page lacks, and would therefore get another answer there. */
function blindLookup({ module, name, args }: Call, { files }: CodeInputs, root: string): string | undefined {
  const first = args.at(0)?.at(0);
  if (module !== "fs" || !LOOKUPS.includes(name) || first === undefined) return undefined;
  if (name === "statSync") return "calls statSync";
  if (args.flat().some(({ keys }) => keys.length > 0)) return `calls ${name} with options`;
  if (first.text.includes(UNKNOWN)) return `calls ${name} with a computed path`;
  const path = resolve(root, first.text.replace(ANCHOR, ""));
  const entries =
    name === "readdirSync" && isFolder(path) ? readdirSync(path).map((one) => join(path, one)) : [path];
  const isEmbedded = (entry: string): boolean => [...files].some((file) => isInside(entry, file));
  const lacking = entries.find(
    (entry) => existsSync(entry) && !basename(entry).startsWith(".") && !isEmbedded(entry),
  );
  return lacking && `looks for ${relative(root, lacking)} with ${name}, and does not read it`;
}

/**
 * @param root the project's folder
 * @throws Error with a one-line reason if the cells or the user's modules need Node
 */
export function rejectNodeOnly(imports: PageCells["imports"], inputs: CodeInputs, root: string): void {
  for (const [module, names] of imports) {
    const own = module.replace(/^node:/, "");
    if (module === "protolab" && names?.has("importTraces")) throw new Error("a cell imports importTraces");
    const missing = [...(names ?? [])].find((name) => !hasStub(own, name));
    if (builtinModules.includes(own) && (missing !== undefined || !STUBBED.includes(own)))
      throw new Error(`a cell imports ${missing ?? "everything"} from ${module}`);
  }
  const subjectOf = (file: string): string => (file.endsWith(".ipynb") ? "a cell" : basename(file));
  for (const { file, imports } of [...inputs.parts, ...inputs.imports.modules.values()])
    for (const module of imports.values())
      if (!isNodes(module.replace(/^node:/, "")) && ONLY_IN_NODE.test(module))
        throw new Error(`${subjectOf(file)} imports ${module}`);
  for (const call of inputs.calls) {
    const lack = lackOf(call) ?? blindLookup(call, inputs, root);
    if (lack !== undefined) throw new Error(`${subjectOf(call.file)} ${lack}`);
  }
}
