/** Checks from outside that a process launches only one browser, and that the browser never outlives it. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { descendantsOf, endOf, leftOf } from "../../scripts/command.fixture.ts";
import { few } from "../cases.fixture.ts";
import { findBrowser } from "./browser.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-drawing-"));
after(() => rmSync(folder, { recursive: true }));
const found = findBrowser();
const skip = found === undefined || process.platform === "win32" ? "needs a Chromium and a shell" : false;

/**
 * Starts a program that exports images and then runs `rest`. Each browser launch appends a line to `starts`.
 */
function startProgram(name: string, rest: string): { child: ReturnType<typeof spawn>; starts: string } {
  const [program, browser, starts] = ["ts", "sh", "txt"].map((ending) => join(folder, `${name}.${ending}`));
  writeFileSync(browser, `#!/bin/sh\necho started >> "${starts}"\nexec "${found?.path}" "$@"\n`);
  chmodSync(browser, 0o755);
  const source = fileURLToPath(new URL("./export.ts", import.meta.url));
  writeFileSync(
    program,
    `import { exportFigures } from ${JSON.stringify(source)};
const figure = { data: [{ type: "scatter", x: [1, 2], y: [1, 3] }], layout: {}, config: {} };
const draw = (name) => exportFigures([{ figure, path: ${JSON.stringify(folder)} + "/${name}-" + name, formats: ["png"] }]);
const run = async () => {
  await draw("first");
  await Promise.all([draw("second"), draw("third")]);
  ${rest}
};
run();
`,
  );
  const child = spawn(process.execPath, ["--require", "tsx/cjs", program], {
    env: { ...process.env, PROTOLAB_BROWSER: browser },
    stdio: ["ignore", "pipe", "inherit"],
  });
  return { child, starts };
}

test("all exports in a program share one browser, which does not keep the program alive", {
  skip,
}, async () => {
  const { child, starts } = startProgram("whole", 'console.log("drawn");');
  const drawn = new Promise((done) => child.stdout?.once("data", () => done(performance.now())));
  assert.equal(await endOf(child), 0);
  // An idle browser that kept the process alive would do so until its 60 s idle timeout.
  assert.ok(performance.now() - Number(await drawn) < 20_000);
  assert.equal(readFileSync(starts, "utf8"), "started\n");
  for (const name of ["first", "second", "third"]) assert.ok(existsSync(join(folder, `whole-${name}.png`)));
});

for (const [signal, code] of few([
  ["SIGKILL", null],
  ["SIGINT", 130],
  ["SIGTERM", 143],
] as const))
  test(`no browser is left running after ${signal} kills a program that has exported`, { skip }, async () => {
    const { child } = startProgram(signal, 'console.log("drawn"); setTimeout(() => {}, 120_000);');
    await new Promise((drawn) => child.stdout?.once("data", drawn));
    const started = descendantsOf(child.pid as number);
    assert.ok(started.length > 0);
    child.kill(signal);
    assert.equal(await endOf(child), code);
    assert.deepEqual(await leftOf(started, 20_000), []);
  });
