/** Runs Git commands, such as the lookup of the commit that a result's provenance records. */
import { execFileSync } from "node:child_process";

const TIMEOUT_MS = 5000;

/**
 * Returns the environment without the variables that would point Git at a different repository. Git hooks and
 * `git rebase --exec` set such variables.
 */
function environment(): NodeJS.ProcessEnv {
  const isKept = (name: string): boolean => !name.startsWith("GIT_") || name.startsWith("GIT_CONFIG");
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => isKept(name)));
}

/**
 * Runs a Git command in a folder.
 *
 * @returns the trimmed output, or undefined if Git is missing, fails, or times out
 */
export function runGit(folder: string, ...args: readonly string[]): string | undefined {
  try {
    return execFileSync("git", args, {
      cwd: folder,
      env: environment(),
      encoding: "utf8",
      timeout: TIMEOUT_MS,
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  } catch {
    return undefined;
  }
}
