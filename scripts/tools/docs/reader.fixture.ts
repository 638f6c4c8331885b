/**
 * Runs the manual's examples as a reader would, in a temporary folder that mirrors the project through
 * symlinks.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { codePath } from "../../../lib/files/package-paths.ts";
import type { Example } from "./examples.ts";
import { type CommandLine, commandLines } from "./snippets.ts";

const root = codePath();
const SEEN = ["node_modules", "package.json", "tsconfig.json", "lib", "scripts", "data", "notebooks"];

export interface Seen {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export interface Reader {
  readonly folder: string;
  /** Runs a command line in a shell. */
  readonly type: (line: string) => Promise<Seen>;
  readonly leave: () => void;
}

/** Creates the temporary project folder and a shell for it. */
export function reader(): Reader {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "protolab-manual-")));
  for (const name of SEEN) symlinkSync(join(root, name), join(folder, name));
  // Replace npx with a stub, which saves about half a second of package lookup per command.
  mkdirSync(join(folder, "bin"));
  writeFileSync(
    join(folder, "bin", "npx"),
    '#!/bin/sh\nname=$1\nshift\nexec "node_modules/.bin/$name" "$@"\n',
    {
      mode: 0o755,
    },
  );
  const type = (line: string): Promise<Seen> =>
    new Promise((resolve, reject) => {
      const child = spawn("sh", ["-c", line], {
        cwd: folder,
        env: { ...process.env, PATH: `${join(folder, "bin")}:${process.env["PATH"]}` },
        stdio: ["ignore", "pipe", "pipe"],
      });
      let out = "";
      let err = "";
      child.stdout.setEncoding("utf8").on("data", (text: string) => {
        out += text;
      });
      child.stderr.setEncoding("utf8").on("data", (text: string) => {
        err += text;
      });
      child.on("error", reject);
      child.on("close", (code) => resolve({ code, out, err }));
    });
  return { folder, type, leave: () => rmSync(folder, { recursive: true }) };
}

/**
 * Runs an example and returns its standard output. Fails unless each command succeeds and prints something.
 * A script that exports something does not need to print.
 *
 * @param wanted selects the commands of an `sh` block.
 */
export async function runExample(
  { folder, type }: Reader,
  example: Example,
  wanted: (command: CommandLine) => boolean = () => true,
): Promise<string> {
  const isScript = example.language === "ts";
  const file = example.file ?? "example.ts";
  if (isScript) writeFileSync(join(folder, file), example.code);
  if (example.onlySaved) return "";
  const commands = isScript
    ? [{ where: example.where, line: `npx tsx ${file}` }]
    : commandLines(example).filter(wanted);
  const printed: string[] = [];
  for (const { where, line } of commands) {
    const { code, out, err } = await type(line);
    assert.ok(code === 0, `${where}: exited with ${code}: ${err.slice(-2000)}`);
    assert.ok(out.trim() !== "" || (isScript && /^export /m.test(example.code)), `${where}: printed nothing`);
    printed.push(out.replaceAll(`${folder}/`, ""));
  }
  return printed.join("\n");
}
