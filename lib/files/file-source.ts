/** Identifies the script, notebook, or command that writes files. Only the same source replaces them without a copy. */
import { relative, resolve } from "node:path";
import { checksum } from "./written-files.ts";

export interface FileSource {
  /** The script or notebook, or a command's first argument. */
  readonly path: string;
  /** A command's name, or a mark that tells notebooks of the same path apart. */
  readonly detail?: string | undefined;
}

const VARIABLE = "PROTOLAB_SOURCE";

let running: FileSource | undefined;

/** Names the source of all files that this process writes from now on. */
export function useFileSource({ path, detail }: FileSource): void {
  running = { path: resolve(path), detail };
}

/** Returns the environment that makes a kernel write its files as a source. */
export const sourceEnvironment = ({ path, detail }: FileSource): Record<string, string> => ({
  [VARIABLE]: JSON.stringify({ path: resolve(path), detail }),
});

function processSource(): FileSource {
  const given = process.env[VARIABLE];
  if (given !== undefined) return JSON.parse(given) as FileSource;
  // Jupyter gives its kernels the notebook's path.
  return { path: process.env["JPY_SESSION_NAME"] ?? process.argv[1] ?? "" };
}

/** Returns a source as a folder's list records it. The record stays valid if the whole project moves. */
export function sourceIn(folder: string, { path, detail = "" } = running ?? processSource()): string {
  return checksum([relative(folder, path).replaceAll("\\", "/"), "\n", detail]);
}
