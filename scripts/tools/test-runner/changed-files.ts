/** Finds the files that have changed since a git revision. */
import { execFileSync } from "node:child_process";
import { UsageError } from "../../../lib/core/errors.ts";

/**
 * Returns the files that differ from a revision, including untracked files.
 *
 * @param base a revision. The comparison uses its merge base with HEAD, so later commits on another branch
 *   are ignored.
 * @throws UsageError if the revision does not exist
 */
export function changedFiles(base = "HEAD"): string[] {
  let from: string;
  try {
    from = git("merge-base", base, "HEAD")[0];
  } catch {
    throw new UsageError(`test: base must be a revision of this repository, got ${base}`);
  }
  return [
    ...git("diff", "--name-only", "--no-renames", "--relative", from),
    ...git("ls-files", "--others", "--exclude-standard"),
  ];
}

/** Runs git and returns the non-empty lines of its output. */
export function git(...words: string[]): string[] {
  const output = execFileSync("git", ["-c", "core.quotePath=false", ...words], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  });
  return output.split("\n").filter((line) => line !== "");
}
