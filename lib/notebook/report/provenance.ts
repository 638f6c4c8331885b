/** Collects the versions, commit, and parameters needed to reproduce a report. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, relative, resolve } from "node:path";
import { codePath } from "../../files/package-paths.ts";
import { runGit } from "../../views/export/git-commit.ts";
import { protolabVersion } from "../../views/export/version.ts";
import { joined, type Notebook } from "../notebook-file.ts";
import type { ParameterValue } from "../notebook-parameters.ts";
import { projectRoot } from "../project-root.ts";

/** The information needed to reproduce a report. Optional fields are omitted if they are unknown. */
export interface Provenance {
  readonly protolab: string;
  readonly node: string;
  readonly tslab: string;
  /** The version of the kernel's TypeScript compiler. */
  readonly typescript: string;
  /** Operating system and CPU architecture, such as `linux x64`. */
  readonly platform: string;
  /** The notebook's path relative to the project root. */
  readonly notebook?: string;
  /**
   * SHA-256 of the cells' types and sources. Outputs are excluded, so running the notebook does not change
   * it.
   */
  readonly notebookHash?: string;
  readonly commit?: string;
  /** Whether tracked files had uncommitted changes. */
  readonly modified?: boolean;
  readonly seed?: number;
  readonly parameters?: Readonly<Record<string, ParameterValue>>;
  /** The source text of each parameter that was left at its default. */
  readonly defaults?: Readonly<Record<string, string>>;
  readonly started?: string;
  readonly ended?: string;
  readonly seconds?: number;
}

export interface ProvenanceInput
  extends Pick<Provenance, "seed" | "parameters" | "defaults" | "started" | "ended" | "seconds"> {
  readonly path?: string;
  readonly notebook?: Notebook;
}

/** Returns the SHA-256 of a notebook's cell types and sources, excluding injected parameters. */
export function notebookHash(notebook: Notebook): string {
  const hash = createHash("sha256");
  for (const cell of notebook.cells) {
    if (cell.metadata.tags?.includes("injected-parameters")) continue;
    hash.update(JSON.stringify([cell.cell_type, joined(cell.source)]));
  }
  return hash.digest("hex");
}

/**
 * Collects software versions and the Git commit, and merges them with the given details of a run.
 *
 * @example provenance({ seed: 7 }).seed; // => 7
 */
export function provenance(input: ProvenanceInput = {}): Provenance {
  const { path, notebook, ...known } = input;
  const folder = projectRoot(path === undefined ? codePath("lib") : dirname(resolve(path)));
  const tslab = createRequire(import.meta.url).resolve("tslab");
  return {
    protolab: protolabVersion(),
    node: process.version,
    tslab: versionOf(resolve(dirname(tslab), "..", "package.json")),
    typescript: versionOf(createRequire(tslab).resolve("@tslab/typescript-for-tslab/package.json")),
    platform: `${process.platform} ${process.arch}`,
    ...(path === undefined ? {} : { notebook: relative(folder, resolve(path)) }),
    ...(notebook === undefined ? {} : { notebookHash: notebookHash(notebook) }),
    ...commitOf(folder),
    ...known,
  };
}

function versionOf(packageFile: string): string {
  return String(
    (JSON.parse(readFileSync(packageFile, "utf8")) as { version?: unknown }).version ?? "unknown",
  );
}

/**
 * Returns the Git commit of a folder, or an empty object if Git is missing or the folder is not in a
 * repository.
 */
function commitOf(folder: string): { commit?: string; modified?: boolean } {
  const commit = runGit(folder, "rev-parse", "HEAD");
  const changes = runGit(folder, "status", "--porcelain", "--untracked-files=no");
  return commit === undefined || changes === undefined ? {} : { commit, modified: changes !== "" };
}
