/**
 * Lock files that allow only one process to use a journal at a time. Two processes would otherwise execute
 * and record the same runs twice.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { dirname, resolve } from "node:path";
import { DataError } from "../core/errors.ts";
import { isRunning } from "../files/is-running.ts";

/**
 * Reference counts by lock path. Studies in one process share a lock, because their writes cannot interleave.
 */
const lockCounts = new Map<string, number>();

/**
 * Locks a journal for this process. Takes over a stale lock left by a dead process.
 *
 * @returns a function that releases the lock
 * @throws DataError if another process holds the lock
 */
export function lockJournal(path: string): () => void {
  const lock = `${resolve(path)}.lock`;
  const count = lockCounts.get(lock) ?? 0;
  if (count === 0 && !takeLock(path, lock)) return () => {};
  lockCounts.set(lock, count + 1);
  return () => {
    const left = (lockCounts.get(lock) ?? 1) - 1;
    if (left > 0) lockCounts.set(lock, left);
    else {
      lockCounts.delete(lock);
      rmSync(lock, { force: true });
    }
  };
}

/**
 * Creates the lock file. Returns false if the file cannot be written. The caller then continues, and the
 * error is reported when the journal itself is opened.
 */
function takeLock(path: string, lock: string): boolean {
  try {
    mkdirSync(dirname(lock), { recursive: true });
  } catch {
    return false;
  }
  for (let tries = 0; tries < 3; tries++) {
    try {
      writeFileSync(lock, `${process.pid} ${hostname()}\n`, { flag: "wx" });
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") return false;
    }
    throwIfLocked(path, lock);
    rmSync(lock, { force: true });
  }
  return false;
}

function throwIfLocked(path: string, lock: string): void {
  let text = "";
  try {
    text = readFileSync(lock, "utf8");
  } catch {
    return; // The lock was just released.
  }
  const [, pid, host] = /^(\d+) (.*)\n$/.exec(text) ?? [];
  if (pid === undefined || (host === hostname() && !isRunning(Number(pid)))) return;
  const where = host === hostname() ? "" : ` on ${host}`;
  throw new DataError(
    `${path}: journal is in use by process ${pid}${where}, and only one study can use it at a time; if that process is not running a study, delete ${path}.lock`,
  );
}
