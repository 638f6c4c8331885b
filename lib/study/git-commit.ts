/** What git knows of a folder. */
import { execFileSync } from "node:child_process";

/** Milliseconds that git may take. */
const PATIENCE = 5000;

/**
 * The environment without the variables that lead git to another repository than the folder's: hooks and `git rebase --exec`
 * set them.
 */
function environment(): NodeJS.ProcessEnv {
  const isKept = (name: string): boolean => !name.startsWith("GIT_") || name.startsWith("GIT_CONFIG");
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => isKept(name)));
}

/**
 * Runs a command of git in a folder.
 *
 * @returns what it prints, without blanks around it; undefined without git, and outside a repository
 */
export function askGit(folder: string, ...words: readonly string[]): string | undefined {
  try {
    return execFileSync("git", words, {
      cwd: folder,
      env: environment(),
      encoding: "utf8",
      timeout: PATIENCE,
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  } catch {
    return undefined;
  }
}
