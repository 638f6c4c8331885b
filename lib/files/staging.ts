/** The hidden folders in which an export's files wait until they are put in place. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { isRunning } from "./is-running.ts";
import { attempt, checksum } from "./written-files.ts";

export const STAGING_PREFIX = ".protolab-new-";

/** Another machine's process cannot be checked, so its folder is abandoned after this many milliseconds. */
const MAX_AGE_MS = 24 * 3600 * 1000;

const ownPrefix = (): string => `${STAGING_PREFIX}${checksum([hostname()]).slice(0, 8)}-`;

function isAbandoned(folder: string, name: string): boolean {
  if (name.startsWith(ownPrefix())) return !isRunning(Number.parseInt(name.slice(ownPrefix().length), 10));
  return name.startsWith(STAGING_PREFIX) && statSync(join(folder, name)).mtimeMs < Date.now() - MAX_AGE_MS;
}

export const removeStaging = (path: string): void => rmSync(path, { recursive: true, force: true });

/** Creates a staging folder inside a folder, and removes those that killed exports have left there. */
export function createStaging(folder: string): string {
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(folder))
    attempt(() => isAbandoned(folder, name) && removeStaging(join(folder, name)));
  return mkdtempSync(join(folder, `${ownPrefix()}${process.pid}-`));
}
