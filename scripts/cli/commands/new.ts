/** `protolab new FOLDER`: creates a starter project with a protocol, its model, studies, and a paper. */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { DataError } from "../../../lib/core/errors.ts";
import { quoted } from "../../../lib/core/shell-word.ts";
import { copyTree } from "../../../lib/files/copy.ts";
import { codePath } from "../../../lib/files/package-paths.ts";
import { checkOutputFolder, makeFolder } from "./output-paths.ts";
import type { Terminal } from "./terminal.ts";

const PROJECT = codePath("scripts/cli/new-project/");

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
  copyTree(PROJECT, folder);
  const path = (file: string): string => quoted(join(folder, file));
  terminal.out(
    `${folder}: ${readdirSync(folder).join(", ")}\n\n` +
      `Build the paper:       npx tsx ${path("build.mts")}\n` +
      `Run the study:         npx protolab sweep ${path("study.ts")}\n` +
      `Run the notebook:      npx protolab notebook ${path("latency.ipynb")} --report ${path("report")}\n` +
      `Run your own protocol: npx protolab sweep ${path("store-study.ts")}\n`,
  );
  return 0;
}
