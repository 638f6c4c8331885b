/** Tests notebooks that import the user's files, by running their browser bundles in an empty context. */

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runInNewContext } from "node:vm";
import { thorough } from "../../cases.fixture.ts";
import type { CellReply, CellRequest } from "../messages.ts";
import { bundleNotebook, type PageNotebook } from "./bundle-notebook.ts";

const root = mkdtempSync(join(tmpdir(), "protolab-bundle-"));
after(() => rmSync(root, { recursive: true }));
mkdirSync(join(root, "paper"));
const FILES = {
  "package.json": "{}",
  "where.ts": 'export const where = "root";',
  "large.csv": "1\n".repeat(1e6),
  "cores.ts": 'import os from "node:os";\nexport const cores = () => os.cpus();',
  "algebra.ts": 'export { simplify } from "mathjs";',
  "shared.ts": "export const shared = 7;",
  "paper/where.ts": 'export const where = "paper";',
  "paper/wait.ts": 'export { wait } from "./queue.ts";',
  "paper/queue.ts":
    'import { models } from "protolab";\n' +
    "export const wait = models.mm1({ arrivalRate: 1, serviceTime: 0.5 }).waitingTime;",
  "paper/model.ts":
    'import { formula } from "protolab";\nexport const own = formula("F", "commitLatency = nodes^2 * rtt");',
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
    runInNewContext(
      script,
      { ...web, setInterval, clearInterval, structuredClone, btoa, self },
      { contextCodeGeneration: { strings: false } },
    );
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

test("a page evaluates formulas without generating code, and has published tables and diagrams", async () => {
  const lines = [
    'import { publishedTable, scenario, study } from "protolab";',
    'import { own } from "./model.ts";',
    'const { rows } = publishedTable("queue_erlang_c");',
    'console.log(own({ nodes: 3, rtt: "2 s" }).commitLatency, rows[0].Wq_over_service_time);',
    'const result = await study(scenario("raft")).run({ seed: 1, progress: false, runs: 5, operations: 100 });',
    "(await result.point({}).explain({ request: 0 })).diagram();",
  ];
  assert.match(await outputOf(await bundle(lines.join("\n"))), /18 1\b.*<img alt="raft/s);
});

test("a page has every built-in table of round trips", async () => {
  const source =
    'import { scenario } from "protolab";\nscenario("raft", { rttMatrix: "epaxos-ec2-2013", nodes: 5 });';
  assert.doesNotMatch(await outputOf(await bundle(source)), /class="error"/);
});

test("an import that cannot run in a browser is named", async () => {
  await assert.rejects(bundle('import { spawn } from "node:child_process";\nspawn'), {
    message: "a cell imports spawn from node:child_process",
  });
  await assert.rejects(bundle('import { importTraces } from "protolab";\nimportTraces'), {
    message: "a cell imports importTraces",
  });
  await assert.rejects(bundle('import { x } from "./none.ts";\nx'), {
    message: "a cell imports ./none.ts, which is missing or does not compile",
  });
});

test("a call that cannot run in a browser is named", async () => {
  const reasons = {
    'import { cores } from "./cores.ts";\ncores()': "cores.ts calls cpus from os",
    'import { simplify } from "./algebra.ts";\nsimplify("x")': "algebra.ts imports mathjs",
    'readRows("large.csv")': "it reads large.csv, and a page holds only files below 2 MB",
    'study(x).compareWith("shared.ts")': "a cell loads shared.ts by its path, instead of importing it",
    'study(x).run({ journal: "runs.jsonl" })': "a cell uses the option journal",
  };
  for (const [source, message] of Object.entries(reasons))
    await assert.rejects(bundle(`import { readRows, study } from "protolab";\n${source}`), { message });
});

test("code that would get another answer in a page is named", async () => {
  const looking = 'import { existsSync } from "node:fs";\nexistsSync("large.csv")';
  await assert.rejects(bundle(looking), /a cell looks for large\.csv with existsSync, and does not read it/);
  const listing = 'import { readdirSync } from "node:fs";\nreaddirSync("none", { withFileTypes: true })';
  await assert.rejects(bundle(listing), /a cell calls readdirSync with options/);
  await assert.rejects(bundle('Buffer.from("a")'), /a cell uses Buffer/);
});

thorough("a scenario has its protocol, its testbed's round trips, and its default model", async () => {
  const lines = [
    'import { scenario, study } from "protolab";',
    'const cluster = scenario("multi-paxos", { testbed: "regions", rate: 100 });',
    "const { model, verdict } = (await study(cluster).run({ seed: 1, progress: false })).record();",
    "console.log(model, verdict);",
  ];
  assert.match(await outputOf(await bundle(lines.join("\n"))), /leaderCommitLatency agrees/);
});
