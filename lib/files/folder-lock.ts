/** Lets one export at a time change a folder, among all processes and machines that share it. */
import { createRequire } from "node:module";
import { join } from "node:path";

type Library = typeof import("proper-lockfile");

/** The name of the lock, which is an empty subfolder. */
export const FOLDER_LOCK = ".protolab-lock";

/** Milliseconds after which a lock counts as abandoned. A suspended process cannot renew its lock, so this is long. */
const STALE_MS = 300_000;
/** An export holds the lock only while it renames and copies files, so the others try for 5 s. */
const RETRIES = { retries: 50, factor: 1, minTimeout: 100 };

let library: Library | undefined;

/** Loads the library without its signal handlers. With them, Ctrl-C could no longer end a loop that never yields. */
function loadLibrary(): Library {
  const require = createRequire(import.meta.url);
  const loaded: Library = require("proper-lockfile");
  createRequire(require.resolve("proper-lockfile"))("signal-exit").unload();
  return loaded;
}

/**
 * Waits for a folder's lock.
 *
 * @returns a function that releases it
 * @throws the system's error, or one with the code `ELOCKED` if another export keeps the lock
 */
export async function lockFolder(folder: string): Promise<() => Promise<void>> {
  library ??= loadLibrary();
  const release = await library.lock(folder, {
    lockfilePath: join(folder, FOLDER_LOCK),
    stale: STALE_MS,
    retries: RETRIES,
    // The default would end the process if a user deleted the lock.
    onCompromised() {},
  });
  return () => release().catch(() => {});
}
