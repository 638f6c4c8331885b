/** Validates the `on` option, which selects the backend that runs simulations. */
import { show, UsageError } from "../core/errors.ts";

/** The backend that uses worker threads on this machine. */
export const THREADS = "threads";
/** The accepted forms, for error messages. */
const KNOWN = [THREADS, "redis://HOST:PORT", "rediss://HOST:PORT"];

/**
 * Validates and returns a backend name.
 *
 * @param more additional backends that the caller handles itself, to list in the error
 * @throws UsageError if the name is neither `threads` nor a Redis URL
 */
export function readBackend(where: string, given: unknown, more: readonly string[] = []): string {
  if (given === THREADS || (typeof given === "string" && isRedis(given))) return given;
  const names = [...KNOWN, ...more];
  throw new UsageError(
    `${where}: the "on" option must be ${names.slice(0, -1).join(", ")} or ${names[names.length - 1]}, got ${show(given)}`,
  );
}

/** Returns whether a backend name is a Redis URL. */
export function isRedis(place: string): boolean {
  return /^rediss?:\/\/\S+$/.test(place) && URL.canParse(place);
}
