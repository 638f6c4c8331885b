/** Tests notebooks that import the user's files, by running their browser bundles in an empty context. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runInNewContext } from "node:vm";
import type { CellReply, CellRequest } from "../messages.ts";
import { bundleNotebook, type PageNotebook } from "./bundle-notebook.ts";

const root = mkdtempSync(join(tmpdir(), "protolab-bundle-"));
after(() => rmSync(root, { recursive: true }));
mkdirSync(join(root, "paper"));
const FILES = {
  "package.json": "{}",
  "where.ts": 'export const where = "root";',
  "shared.ts": "export const shared = 7;",
  "paper/where.ts": 'export const where = "paper";',
  "paper/wait.ts": 'export { wait } from "./queue.ts";',
  "paper/queue.ts":
    'import { models } from "protolab";\n' +
    "export const wait = models.mm1({ arrivalRate: 1, serviceTime: 0.5 }).waitingTime;",
  "paper/model.ts": 'import { defineModel } from "protolab";\nexport const own = defineModel({} as never);',
};
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(root, name), text);

const bundle = (source: string): Promise<PageNotebook> =>
  bundleNotebook([{ id: "cell", source }], undefined, join(root, "paper", "notebook.ipynb"));

/** Runs a bundle's only cell, and returns its output as HTML. */
function outputOf({ script }: PageNotebook): Promise<string> {
  return new Promise((resolve) => {
    let html = "";
    const self = {
      onmessage: (_: { readonly data: CellRequest }): void => {},
      postMessage(reply: CellReply): void {
        if ("html" in reply) html = reply.html;
        else resolve(html);
      },
    };
    const web = { AbortController, TextDecoder, TextEncoder, URL, clearTimeout, performance, setTimeout };
    runInNewContext(script, { ...web, setInterval, clearInterval, structuredClone, self });
    self.onmessage({ data: { run: "cell", given: {} } });
  });
}

test("imports resolve from the notebook's folder first, and may use models that no cell names", async () => {
  const lines = [
    'import { where } from "./where";',
    'import { shared } from "./shared.js";',
    'import { wait } from "./wait.ts";',
    "console.log(where, shared, wait);",
  ];
  assert.match(await outputOf(await bundle(lines.join("\n"))), /paper 7 0\.5\b/);
});

test("an import that cannot run in a browser is named", async () => {
  await assert.rejects(bundle('import { own } from "./model.ts";\nown'), {
    message: "model.ts calls defineModel",
  });
  await assert.rejects(bundle('import { x } from "./none.ts";\nx'), {
    message: "a cell imports ./none.ts, which is missing or does not compile",
  });
});

test("a scenario has its protocol, its testbed's round trips, and its default model", async () => {
  const lines = [
    'import { scenario, study } from "protolab";',
    'const cluster = scenario("multi-paxos", { testbed: "regions", rate: 100 });',
    "const { model, verdict } = (await study(cluster).run({ seed: 1, progress: false })).record();",
    "console.log(model, verdict);",
  ];
  assert.match(await outputOf(await bundle(lines.join("\n"))), /leaderCommitLatency agrees/);
});
