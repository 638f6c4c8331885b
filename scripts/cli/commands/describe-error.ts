/** Converts errors to user-facing messages and exit codes. */
import { DataError, DomainError, EngineError, LimitError, UsageError } from "../../../lib/core/errors.ts";
import { reasonOf } from "../../../lib/runs/file-error.ts";

/** Whether an error is a file system error with a path, such as ENOSPC or ENOTDIR. */
export function isFileError(error: unknown): error is NodeJS.ErrnoException & { readonly path: string } {
  const { code, path } = (error ?? {}) as NodeJS.ErrnoException;
  return error instanceof Error && typeof code === "string" && typeof path === "string";
}

const WRITE_SYSCALLS: readonly string[] = ["write", "fsync", "rename", "mkdir"];

/** Returns the message to print for an error, and the exit code. */
export function describeError(error: unknown): { readonly message: string; readonly code: number } {
  if (!(error instanceof Error)) return { message: `unexpected error ${String(error)}`, code: 1 };
  if (error instanceof UsageError) return { message: error.message, code: 2 };
  const { message, name } = error;
  // Match WorkerError by name, to avoid importing the worker code just to report an error.
  const isExpected =
    name === "WorkerError" ||
    [DomainError, DataError, EngineError, LimitError].some((kind) => error instanceof kind);
  if (isExpected) return { message, code: 1 };
  if (isFileError(error)) {
    const done = WRITE_SYSCALLS.includes(error.syscall ?? "") ? "written" : "used";
    return { message: `${error.path}: cannot be ${done} (${reasonOf(error)})`, code: 1 };
  }
  return { message: `${name}: ${message} (set PROTOLAB_DEBUG=1 for a stack trace)`, code: 1 };
}
