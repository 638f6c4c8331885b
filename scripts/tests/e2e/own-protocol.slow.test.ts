/** Tests user-defined protocols on the command line, as described in `docs/guides/your-own-protocol.md`. */

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codePath } from "../../../lib/files/package-paths.ts";
import { closeWorkers } from "../../../lib/runs/threads.ts";
import { costly } from "../../../lib/slow.fixture.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { snippets } from "../../tools/docs/snippets.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-own-command-"));
after(() => rmSync(folder, { recursive: true, force: true }));
after(closeWorkers);
cpSync(codePath("scripts/cli/new-project/"), folder, { recursive: true });

const store = join(folder, "my-store.ts");
const [bug] = snippets().filter(({ where, code }) => /own-protocol/.test(where) && code.includes("mutants:"));
const buggy = join(folder, "buggy.ts");
writeFileSync(
  buggy,
  readFileSync(store, "utf8")
    .replace(/\}\);\n$/, `${bug.code}});\n`)
    .replace("my-store", "buggy"),
);

async function run(...words: string[]): Promise<{ code: number | null; out: string; err: string }> {
  const terminal = recordingTerminal();
  const code = await runCli([...words, "--quiet"], terminal);
  return { code, ...terminal.written };
}

costly(
  "check passes the example store, catches the manual's injected bug, and replays the failing walk",
  async () => {
    const right = await run("check", store, "--walks", "500", "--schedules", "5", "--workers", "2");
    assert.equal(right.code, 0, right.err);
    assert.match(right.out, /^my-store\n +500 walks +0 violations\n +5 fault schedules +0 violations\n$/);
    const wrong = await run(
      "check",
      buggy,
      "--walks",
      "300",
      "--schedules",
      "5",
      "--mutant",
      "reads-anywhere",
    );
    assert.equal(wrong.code, 0, wrong.err);
    const [, violations] = /300 walks +(\d+) violations/.exec(wrong.out) ?? [];
    assert.ok(Number(violations) > 30, wrong.out);
    const [, words, hash] = /replay: npx protolab (check .*--seed \d+) +# trace (\w+)/.exec(wrong.err) ?? [];
    assert.ok(words.includes(buggy), words);
    const again = await run(...words.split(" "));
    assert.match(again.out, new RegExp(`trace ${hash}\nhistory history: key`));
  },
);

test("a study that imports the store runs on two threads and agrees with the model", async () => {
  const { code, out, err } = await run("sweep", join(folder, "store-study.ts"), "--workers", "2");
  assert.equal(code, 0, err);
  assert.equal(out.match(/agrees/g)?.length, 3, out);
});

test("a protocol file can replace a protocol name, and an invalid file gets a one-line error", async () => {
  const shown = await run("simulate", store, "nodes=3", "rtt=1 ms", "rate=100 1/s", "--seed", "1", "--json");
  assert.equal(JSON.parse(shown.out).protocol, "my-store", shown.err);
  const plain = join(folder, "plain.js");
  const echo = "request: (_, operation, context) => context.reply(operation, operation.id), messages: {}";
  writeFileSync(
    plain,
    `import { defineProtocol } from "protolab";
export default defineProtocol({ name: "echo", boot: () => ({}), ${echo} });\n`,
  );
  const echoed = await run("simulate", plain, "nodes=1", "bandwidth=none", "--seed", "1", "--json");
  assert.equal(JSON.parse(echoed.out).protocol, "echo", echoed.err);
  const two = join(folder, "two.ts");
  writeFileSync(
    two,
    `export { myStore } from "./my-store.ts";\nexport { myStore as other } from "./buggy.ts";\n`,
  );
  const refused: readonly (readonly [string, number, string])[] = [
    [join(folder, "none.ts"), 1, "cannot be read (ENOENT: no such file or directory)"],
    [two, 2, "must export exactly one protocol, or have one as its default export, got myStore, other"],
  ];
  for (const [file, code, reason] of refused) {
    const { code: ended, err } = await run("simulate", file);
    assert.deepEqual([ended, err], [code, `protolab: ${file}: ${reason}\n`]);
  }
});

test("an exception in a handler is reported with its file and line", async () => {
  const slip = join(folder, "slip.ts");
  writeFileSync(
    slip,
    `import { defineProtocol } from "protolab";
export default defineProtocol({
  name: "slip",
  boot: () => ({ asked: 0 }),
  request(node, operation, context) {
    if (++node.asked > 3) throw new RangeError("too many");
    context.reply(operation, operation.id);
  },
  messages: {},
});
`,
  );
  const { out } = await run("check", slip, "--seed", "1");
  assert.match(out, /\nexception RangeError: RangeError: too many \(request, slip\.ts:6\)\n/);
  const { err } = await run("simulate", slip, "--seed", "1");
  assert.match(err, /^protolab: slip\.ts:6: request must not throw, got RangeError: too many \(point /);
});
