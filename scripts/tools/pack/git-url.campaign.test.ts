/** Installs the last commit from a git URL. Each package manager builds Protolab, which takes minutes. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { userProject } from "./user-project.fixture.ts";

const address = `git+${pathToFileURL(resolve("."))}`;

for (const manager of ["npm@11", "pnpm@10", "yarn@1"])
  test(`${manager} installs from a git URL as the manual describes`, () => {
    const [name] = manager.split("@");
    const [, command] =
      new RegExp(`\`(${name} [^\`]*)git\\+ADDRESS\``).exec(readFileSync("docs/start/install.md", "utf8")) ??
      [];
    const { folder, run, output } = userProject(manager);
    writeFileSync(join(folder, "package.json"), "{}");
    const install = ["--yes", "--package", manager, "--", ...command.trim().split(" "), address];
    if (name === "pnpm") {
      const { stdout } = run("npx", ...install);
      const [permission] = /^onlyBuiltDependencies:\n.*\n/m.exec(stdout) ?? assert.fail(stdout);
      writeFileSync(join(folder, "pnpm-workspace.yaml"), permission);
    }
    output("npx", ...install);
    const protolab = join("node_modules", ".bin", "protolab");
    assert.match(
      output(protolab, "model", "mm1", "--set", "arrivalRate=800/s", "--set", "serviceTime=1ms"),
      /5 ms/,
    );
    output(protolab, "new", "mine");
    assert.match(output(protolab, "notebook", "mine/latency.ipynb", "-p", "rate=20"), /holds: the model/);
  });
