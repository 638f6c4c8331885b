import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { endOf, startCommand } from "../../tests/e2e/command.fixture.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-lab-"));
after(() => rmSync(folder, { recursive: true, force: true }));

test("lab prints its address immediately, serves it, and stops on Ctrl-C", async () => {
  writeFileSync(join(folder, "store.ts"), 'defineProtocol({ name: "store" });');
  const child = startCommand(["lab", folder, "--no-open"]);
  const said = await new Promise<string>((resolve) =>
    child.stdout?.once("data", (text) => resolve(`${text}`)),
  );
  const address = /^Workbench: (http:\/\/127\.0\.0\.1:\d+\/\?token=[\w-]+)\n/.exec(said)?.[1] ?? "";
  assert.match(said, /To explore your own protocol, run: npx protolab lab .*store\.ts\n/);
  const { status, headers } = await fetch(address);
  assert.equal(status, 200);
  assert.match(headers.get("set-cookie") ?? "", /HttpOnly/);
  child.kill("SIGINT");
  assert.equal(await endOf(child), 130);
  await assert.rejects(fetch(address));
});

test("an invalid port or folder is rejected with a one-line error", async () => {
  const file = join(folder, "a.txt");
  writeFileSync(file, "");
  const refused: readonly (readonly [readonly string[], string])[] = [
    [["lab", "--port", "http"], "protolab: lab: --port must be an integer from 0 to 65535, got http\n"],
    [["lab", "gone.ts"], "protolab: gone.ts: cannot be read (ENOENT: no such file or directory)\n"],
    [["lab", file], `protolab: lab: FOLDER must be a folder that can be read, got ${file} (a file)\n`],
  ];
  for (const [words, message] of refused) {
    const terminal = recordingTerminal();
    assert.equal(await runCli([...words, "--no-open"], terminal), 1);
    assert.equal(terminal.written.err, message);
  }
});

test("--app is rejected without a notebook", async () => {
  const terminal = recordingTerminal();
  assert.equal(await runCli(["lab", folder, "--app", "--no-open"], terminal), 2);
  assert.match(
    terminal.written.err,
    /lab: --app needs a notebook, got .*; run npx protolab lab FILE\.ipynb --app/,
  );
});

test("--story opens the story's page first", async (context) => {
  const child = startCommand(["lab", folder, "--no-open", "--story", "dead-leader"]);
  context.after(() => child.kill("SIGINT"));
  const said = await new Promise<string>((resolve) =>
    child.stdout?.once("data", (text) => resolve(`${text}`)),
  );
  const page = await fetch(/http\S+/.exec(said)?.[0] ?? "", { redirect: "manual" });
  assert.match(
    `${page.headers.get("location")} ${await page.text()}`,
    /\/explore\?system=raft.*story=dead-leader/,
  );
});
