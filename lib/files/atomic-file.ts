/** Atomic file writes. */
import { mkdir, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";

let tempFileCount = 0;

/** Returns an unused path in the directory of a file. */
export function tempPathFor(path: string): string {
  tempFileCount += 1;
  return `${path}.${process.pid}-${tempFileCount}.tmp`;
}

/**
 * Sets a system error's `path` to the path that the caller requested. Otherwise, a disk-full error would name
 * no path, and other errors would name the temporary file.
 */
export function atPath(error: unknown, path: string): unknown {
  return error instanceof Error && "code" in error ? Object.assign(error, { path }) : error;
}

/**
 * Writes a file atomically: writes a temporary file in the same directory, fsyncs it, and renames it. Readers
 * see either the old file or the new one, even after a crash. Pass an iterable of chunks for content that
 * exceeds the maximum string length.
 */
export async function writeAtomic(
  path: string,
  content: string | Uint8Array | Iterable<string>,
): Promise<void> {
  const tempPath = tempPathFor(path);
  try {
    await mkdir(dirname(path), { recursive: true });
    const file = await open(tempPath, "w");
    try {
      const isWhole = typeof content === "string" || content instanceof Uint8Array;
      for (const part of isWhole ? [content] : content) await file.appendFile(part);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(tempPath, path);
  } catch (error) {
    await rm(tempPath, { force: true }).catch(() => {});
    throw atPath(error, path);
  }
}
