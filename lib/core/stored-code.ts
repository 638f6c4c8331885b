/** Keeps the source code in a loaded result from running. People pass such files on, as they do any data. */
import { UsageError } from "./errors.ts";

/** A part of a system or a workload that holds source code. */
interface WithCode {
  readonly code: unknown;
}

/** The source texts that this process has made from its own functions. */
const definedHere = new Set<unknown>();
/** The file from which each locked part was read. */
const locked = new WeakMap<WithCode, string>();
let isAnyLocked = false;

/** Notes that this process has defined some code, and returns that code. */
export function ownCode(code: string): string {
  definedHere.add(code);
  return code;
}

function* partsWithCode(value: unknown): Generator<WithCode> {
  if (typeof value !== "object" || value === null) return;
  if ("code" in value) yield value;
  for (const part of Object.values(value)) if (typeof part === "object") yield* partsWithCode(part);
}

/** Marks all code in a system or a workload as read from a file. */
export function lockCode(spec: unknown, file: string): void {
  for (const part of partsWithCode(spec)) {
    locked.set(part, file);
    isAnyLocked = true;
  }
}

/** @throws UsageError if a value holds locked code that this process has not defined itself */
export function refuseLockedCode(value: unknown): void {
  for (const part of isAnyLocked ? partsWithCode(value) : [])
    if (locked.has(part) && !definedHere.has(part.code))
      throw new UsageError(
        `${locked.get(part)}: this needs to run JavaScript from the file; if you trust it, use loadResult(path, { allowCode: true }), or export --allow-code`,
      );
}
