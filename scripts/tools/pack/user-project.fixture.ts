/** Creates projects outside the checkout and installs the packed Protolab in them, as a user would. */
import assert from "node:assert/strict";
import { execFileSync, type SpawnSyncReturns, spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, type TestContext } from "node:test";
import { setTimeout } from "node:timers/promises";

/** This process's environment without the variables that npm and the test runner add. */
export const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_(?!EXTRA_CA_CERTS)|INIT_CWD$)/i.test(name)),
);

export interface UserProject {
  readonly folder: string;
  /** Runs a command in the project's folder. */
  run(program: string, ...words: string[]): SpawnSyncReturns<string>;
  /** Runs a command, asserts that it succeeds, and returns its standard output. */
  output(program: string, ...words: string[]): string;
}

const projects = realpathSync(mkdtempSync(join(tmpdir(), "protolab-installed-")));
after(() => rmSync(projects, { recursive: true, force: true }));

/** Creates an empty folder, which is deleted when the tests end. */
export function userProject(name: string): UserProject {
  const folder = join(projects, name);
  mkdirSync(folder);
  const run: UserProject["run"] = (program, ...words) =>
    spawnSync(program, words, {
      cwd: folder,
      // Two installations by Yarn 1 corrupt a cache that they share.
      env: { ...environment, YARN_CACHE_FOLDER: join(projects, "yarn-cache") },
      encoding: "utf8",
      timeout: 900_000,
    });
  const output: UserProject["output"] = (program, ...words) => {
    const { status, stdout, stderr, error } = run(program, ...words);
    assert.equal(status, 0, `${program} ${words.join(" ")}: ${error ?? ""}${stderr}${stdout}`);
    assert.doesNotMatch(program.endsWith("protolab") ? stderr : "", /^\(node:\d+\) /m, "Node must not warn");
    return stdout;
  };
  return { folder, run, output };
}

/** Returns a hash that changes when a source file does. Campaigns write to `data/golden` while they run. */
function checkoutState(): string {
  const words = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", ":!data/golden"];
  const hash = createHash("sha256");
  for (const file of execFileSync("git", words, { encoding: "utf8" }).split("\0"))
    if (statSync(file, { throwIfNoEntry: false })?.isFile()) hash.update(file).update(readFileSync(file));
  return hash.digest("hex");
}

/** Waits until this process has created the lock file. Takes over the lock of a process that has ended. */
async function acquire(lock: string): Promise<void> {
  for (;;) {
    try {
      return writeFileSync(lock, `${process.pid}`, { flag: "wx" });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
    await setTimeout(1000);
    try {
      process.kill(Number(readFileSync(lock, "utf8")), 0);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ESRCH") rmSync(lock, { force: true });
    }
  }
}

/**
 * Returns the path of the packed checkout, or the path in `PROTOLAB_TARBALL` if that is set.
 *
 * Packing takes more than a minute and rewrites `build/`, so all test processes share one pack until a source
 * file changes.
 */
export async function tarball(): Promise<string> {
  const given = process.env["PROTOLAB_TARBALL"];
  if (given !== undefined) return resolve(given);
  const folder = resolve(".protolab", "packed");
  const { name, version } = JSON.parse(readFileSync("package.json", "utf8")) as Record<string, string>;
  const [file, stamp, lock] = [`${name}-${version}.tgz`, "state", "lock"].map((one) => join(folder, one));
  mkdirSync(folder, { recursive: true });
  await acquire(lock);
  try {
    const state = checkoutState();
    if (existsSync(stamp) && readFileSync(stamp, "utf8") === state) return file;
    rmSync(stamp, { force: true });
    execFileSync("npm", ["pack", "--pack-destination", folder], { env: environment, stdio: "pipe" });
    writeFileSync(stamp, state);
    return file;
  } finally {
    rmSync(lock);
  }
}

/** Starts the installed workbench for one test, so that its kernel ends with the test. Returns the login URL. */
export async function startWorkbench(t: TestContext, folder: string): Promise<string> {
  const command = join("node_modules", "protolab", "scripts", "protolab.mjs");
  const child = spawn(process.execPath, [command, "lab", "--no-open"], { cwd: folder, env: environment });
  const exited = once(child, "exit");
  t.after(async () => {
    child.kill("SIGINT");
    assert.deepEqual(await exited, [130, null]);
  });
  return /http:\S+/.exec(String(await once(child.stdout, "data")))?.[0] ?? "";
}
