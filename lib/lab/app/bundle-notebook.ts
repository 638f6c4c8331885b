/** Bundles a notebook's cells, and the modules of Protolab that they use, into one web worker script. */
import { dirname } from "node:path";
import type { BuildFailure } from "esbuild";
import type { AnyDefinition } from "../../formula/model-program.ts";
import { preparedSource } from "../../formula/prepared-source.ts";
import { modelIndex } from "../../models/index.ts";
import { cellInputs, type InputCell } from "../../notebook/inputs/code-inputs.ts";
import { projectRoot } from "../../notebook/project-root.ts";
import { declaredIn, withValue } from "../cell-parameters.ts";
import type { WrittenCode } from "../messages.ts";
import { bundleForPage, importPath, parsingEquations, workerOptions } from "../site/page-bundler.ts";
import { nameIn, ownFiles, shippedFiles } from "./embedded-files.ts";
import type { EmbeddedFiles } from "./node-in-page.ts";
import { rejectNodeOnly } from "./node-only.ts";
import { pageCells } from "./page-cells.ts";

/** Modules that a notebook uses instead of their browser stubs. The files that they read are embedded. */
const KEPT = [
  "input/tables/headed-table",
  "measure/comparison/protocol-formulas",
  "measure/costs/prices",
  "scenario/files",
  "study/stored-result",
];

/** A notebook bundled to run in a browser. */
export interface PageNotebook {
  /** The source of the web worker. */
  readonly script: string;
  /** The user's modules and data files that the script contains, by their paths from the project's root. */
  readonly files: readonly string[];
  /** A sentence about each file that the cells may read, but the script lacks. */
  readonly doubts: readonly string[];
}

/**
 * Bundles a notebook's cells into a web worker script.
 *
 * @param cells the code cells, in notebook order
 * @param parameters the id of the cell that declares the parameters
 * @param notebook the absolute path of the notebook
 * @throws Error with a one-line reason if the cells require Node
 */
export async function bundleNotebook(
  cells: readonly (WrittenCode & InputCell)[],
  parameters: string | undefined,
  notebook: string,
): Promise<PageNotebook> {
  const folder = projectRoot(dirname(notebook));
  const given = cells.map((cell) => (cell.id === parameters ? withParameterOverrides(cell) : cell));
  const { functions, imports } = pageCells(given);
  const inputs = await cellInputs(cells, notebook);
  rejectNodeOnly(imports, inputs, folder);
  const own = ownFiles(inputs, folder);
  const paths = new Map(inputs.parts.flatMap((part) => [...part.imports]));
  const modules = [...imports].map(([name, names], i) => {
    const from = JSON.stringify(paths.get(name) ?? name);
    const parts =
      names === null ? `m${i}` : `{ ${[...names].map((one) => `${one}: m${i}.${one}`).join(", ")} }`;
    return { line: `import * as m${i} from ${from};`, entry: `${JSON.stringify(name)}: ${parts}` };
  });
  const entry = [
    `import { startCells } from ${importPath("lab/app/cell-runtime")};`,
    ...modules.map(({ line }) => line),
    `startCells({ ${[...functions].map(([id, text]) => `${JSON.stringify(id)}: ${text}`).join(",\n")} },`,
    `{ ${modules.map(({ entry }) => entry).join(", ")} });`,
  ].join("\n");
  return {
    script: await workerScript(entry, folder, { ...shippedFiles(inputs), ...own }),
    files: [
      ...new Set([
        ...[...inputs.imports.modules.keys()].map((path) => nameIn(folder, path)),
        ...Object.keys(own),
      ]),
    ].sort((a, b) => (a < b ? -1 : 1)),
    doubts: [...inputs.doubts],
  };
}

/** The source of all shipped models. Compiling them takes longer than the rest of a bundle. */
let precompiled: string | undefined;

async function workerScript(entry: string, folder: string, files: EmbeddedFiles): Promise<string> {
  // The page's security policy forbids `eval`, so the shipped models are precompiled, and others are interpreted.
  precompiled ??= preparedSource([...modelIndex.values()] as unknown as AnyDefinition[]);
  const { outputs } = await bundleForPage(workerOptions(entry, folder, { PAGE_FILES: files }), {
    replaced: Object.fromEntries(KEPT.map((name) => [name, name])),
    generated: { "formula/prepared-formulas": precompiled, ...parsingEquations() },
  }).catch(({ errors, message }: BuildFailure) => Promise.reject(new Error(errors?.[0].text ?? message)));
  return outputs[0].code;
}

/** Rewrites the parameters cell so that values from the page override the declared defaults. */
function withParameterOverrides({ id, source }: WrittenCode): WrittenCode {
  const given = declaredIn(source).reduce(
    (code, { name, value }) => withValue(code, name, `__tslab__.given("${name}", ${value})`),
    source,
  );
  return { id, source: given };
}
