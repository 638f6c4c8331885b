/** Tests the build decision against the environments that npm 10 and 11, pnpm 10, and Yarn 1 give scripts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { needsBuild } from "./needs-build.ts";

const ROOT = "/clone/";
type ScriptRun = readonly [
  script: string,
  command?: string | undefined,
  startedIn?: string,
  resolved?: string,
];

/** Counts the script runs that build the package. */
const builds = (manager: string, ...runs: readonly ScriptRun[]): number =>
  runs.filter(([script, command, startedIn = "/clone", resolved]) =>
    needsBuild(
      {
        npm_config_user_agent: `${manager}/1.0.0`,
        npm_lifecycle_event: script,
        npm_command: command,
        npm_package_resolved: resolved,
        INIT_CWD: startedIn,
      },
      ROOT,
    ),
  ).length;

test("an install from a git URL builds once", () => {
  assert.equal(builds("npm", ["prepare", "install"], ["prepare", "install", "/user", "/clone"]), 1);
  assert.equal(builds("pnpm", ["prepare", "install"], ["prepack", "run"]), 1);
  assert.equal(builds("yarn", ["prepare", undefined, "/user"]), 1);
  assert.equal(builds("yarn", ["prepare", undefined, "/clone-user"]), 1);
});

test("packing builds once", () => {
  assert.equal(builds("npm", ["prepack", "pack"], ["prepare", "pack", "/clone", "/clone"]), 1);
  assert.equal(builds("pnpm", ["prepack", "pack"], ["prepare", "pack"]), 1);
  assert.equal(builds("yarn", ["prepack"]), 1);
});

test("a checkout's own install does not build", () => {
  assert.equal(builds("npm", ["prepare", "ci"], ["prepare", "install", "/clone", "null"]), 0);
  assert.equal(builds("npm", ["prepare", "run"], ["prepare", "ci", "/elsewhere"]), 0);
  assert.equal(builds("yarn", ["prepare"], ["prepare", undefined, "/clone/lib"]), 0);
});
