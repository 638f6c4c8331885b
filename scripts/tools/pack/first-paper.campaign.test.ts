/** Follows `docs/guides/paper.md` from an empty folder to a paper's figure. CI runs it, so it must stay short. */

import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { quoted } from "../../../lib/core/shell-word.ts";
import { tarball, userProject } from "./user-project.fixture.ts";

/** Returns the manual's command that starts with the given words. */
function command(start: string): string {
  const lines = readFileSync("docs/guides/paper.md", "utf8").split("\n");
  return (
    lines.find((line) => line.startsWith(start)) ?? assert.fail(`docs/guides/paper.md must show ${start}`)
  );
}

const bytesIn = (folder: string): number =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);

test("a user installs Protolab, edits the template's protocol, runs the notebook, and exports", async (t) => {
  const { folder, run, output } = userProject("first-paper");
  const type = (line: string): string => output("sh", "-c", line);
  const read = (file: string): string => readFileSync(join(folder, "my-paper", file), "utf8");
  type(command("npm init"));
  const install = command("npm install").replace(/PATH\S+/, quoted(await tarball()));
  type(`${install} --prefer-offline --no-audit --no-fund`);
  const megabytes = bytesIn(join(folder, "node_modules")) / 1e6;
  t.diagnostic(`installed size: ${megabytes.toFixed(1)} MB`);
  assert.ok(megabytes < 200, `${megabytes} MB`);

  type(command("npx protolab new"));
  const edit = (file: string, from: string, to: string): void =>
    writeFileSync(join(folder, "my-paper", file), read(file).replace(from, to));
  // Let followers acknowledge from memory, and tell the model.
  edit("my-store.ts", "context.persist(write);", "");
  edit("study.ts", "bandwidth, fsync };", "bandwidth, fsync: 0 };");
  const printed = type(`${command("npx protolab notebook")} -p rate=20`);
  assert.match(printed, /holds: the model/);
  // By hand: 0.13 ms of queueing, 4.41 ms to receive the write and send four copies, 0.04 ms of CPU time, and
  // a round trip of 4 ms. Raft needs the round trip of 12 ms, and writes to disk for 1 ms.
  assert.match(printed, /a write takes 8\.6 ms in my store and 17\.6 ms in Raft/);
  assert.match(read("report/latency.html"), /<h1/);

  // Hide LaTeX by running the script with only Node on the PATH.
  const bin = join(folder, "only-node");
  mkdirSync(bin);
  symlinkSync(process.execPath, join(bin, "node"));
  const script = command("npx tsx").replace("npx ", "node_modules/.bin/");
  const { status, stdout, stderr } = run("sh", "-c", `PATH=${quoted(bin)} ${script}`);
  assert.equal(status, 0, stderr);
  assert.doesNotMatch(stderr, /this thread only/);
  assert.equal(stdout.match(/ agrees /g)?.length, 10, stdout);
  assert.match(stdout, /\nSkipped the PDF, because pdflatex is not installed\.[^\n]*\n$/);
  assert.match(read("results/latency.pdf"), /^%PDF-/);
  for (const [, point, metric] of read("paper.tex").matchAll(/\\result\{(.*?)\}\{(.*?)\}/g))
    assert.ok(read("results/numbers.tex").includes(`result:${point}:${metric}\\endcsname`), point);
  for (const [, file] of read("paper.tex").matchAll(/\\input\{(.*?)(?:\.tex)?\}/g))
    assert.ok(existsSync(join(folder, "my-paper", `${file}.tex`)), file);
});
