/** Decides whether a package manager that runs the `prepare` or `prepack` script needs the built package. */
import { resolve, sep } from "node:path";

/**
 * Returns true for exactly one script run of each pack and of each install from a git URL. Returns false for
 * a checkout's own install, which runs from the sources.
 *
 * Package managers differ in the scripts that they run:
 * - `npm pack` and `pnpm pack` run both scripts, and `yarn pack` runs only `prepack`.
 * - For a git URL, npm runs `prepare` with `npm_package_resolved` set, and pnpm runs `prepack`.
 * - For a git URL, Yarn 1 runs `prepare` in a temporary clone, with `INIT_CWD` set to the user's project.
 *
 * @param root the folder that contains Protolab's `package.json`
 */
export function needsBuild(environment: Readonly<Record<string, string | undefined>>, root: string): boolean {
  const {
    npm_lifecycle_event: script,
    npm_command: command,
    npm_package_resolved: resolved = "null",
    npm_config_user_agent: manager = "",
    INIT_CWD: startedIn = root,
  } = environment;
  if (script === "prepack") return command !== "pack";
  const isStartedElsewhere = !(resolve(startedIn) + sep).startsWith(resolve(root) + sep);
  return command === "pack" || resolved !== "null" || (manager.startsWith("yarn/") && isStartedElsewhere);
}
