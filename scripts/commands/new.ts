/** `protolab new FOLDER`: creates a starter project with ready-to-run studies, a notebook, and a protocol. */
import { cpSync, existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { DataError } from "../../lib/core/errors.ts";
import { checkOutputFolder, makeFolder } from "./output-paths.ts";
import type { Terminal } from "./terminal.ts";

const PROJECT = fileURLToPath(new URL("../new-project/", import.meta.url));

/**
 * Copies the starter project into a folder.
 *
 * @throws DataError if the folder is not empty or not writable
 */
export async function newProject(terminal: Terminal, folder: string): Promise<number> {
  checkOutputFolder(folder);
  if (existsSync(folder)) {
    const [first] = readdirSync(folder);
    if (first !== undefined)
      throw new DataError(`${folder}: must be a new or empty folder, but it contains ${first}`);
  }
  makeFolder(folder);
  cpSync(PROJECT, folder, { recursive: true });
  const run = (command: string, file: string): string => `npx protolab ${command} ${join(folder, file)}`;
  terminal.out(
    `${folder}: ${readdirSync(folder).join(", ")}\n\n` +
      `Run the study:         ${run("sweep", "study.ts")}\n` +
      `Run the notebook:      ${run("notebook", "latency.ipynb")} --report ${join(folder, "report")}\n` +
      `Run your own protocol: ${run("sweep", "store-study.ts")}\n`,
  );
  return 0;
}
