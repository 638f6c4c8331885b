/** Writes the temporary files that a rename then puts in place. */
import { mkdir, open } from "node:fs/promises";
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

/** Writes a new file, and flushes it. Pass an iterable of chunks for content that exceeds the maximum string length. */
export async function writeStaged(
  path: string,
  content: string | Uint8Array | Iterable<string>,
): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const file = await open(path, "w");
  try {
    const isWhole = typeof content === "string" || content instanceof Uint8Array;
    for (const part of isWhole ? [content] : content) await file.appendFile(part);
    await file.sync();
  } finally {
    await file.close();
  }
}
