/** Bounds the time for which synchronous code can keep this thread from handling signals. */
import { type Context, createContext, runInContext } from "node:vm";

/** Shared by all calls, because creating a context takes about a millisecond. */
let context: Context | undefined;

/** Runs `work` and returns its result, or terminates it after `milliseconds` and returns undefined. */
export function withinTime<Result>(milliseconds: number, work: () => Result): Result | undefined {
  context ??= createContext();
  context["work"] = work;
  try {
    return runInContext("work()", context, { timeout: milliseconds, displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return undefined;
    throw error;
  } finally {
    context["work"] = undefined;
  }
}
