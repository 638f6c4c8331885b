/** Checks that a notebook announces a slow protocol of its own, and that the saved outputs omit the notice. */
import assert from "node:assert/strict";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { codePath } from "../files/package-paths.ts";
import { project, write } from "./notebook-run.fixture.ts";
import { runNotebook } from "./notebook-run.ts";

/** The cell stops its study two seconds after this file appears. */
const ANNOUNCED = join(project, "announced");

const CELL = `import { existsSync } from "node:fs";
import { defineProtocol, network, study, workload } from "protolab";
const slow = defineProtocol({
  name: "slow", boot: () => ({ sum: 0 }), messages: {},
  request(node, operation, context) {
    for (let i = 0; i < 2000; i++) node.sum += Math.sqrt(i);
    context.reply(operation, 0);
  },
});
const system = slow({ network: network.lan({ nodes: 1, rtt: 0.001 }) });
const stop = new AbortController();
const watch = setInterval(() => existsSync(${JSON.stringify(ANNOUNCED)}) && setTimeout(() => stop.abort(), 2000), 100);
setTimeout(() => stop.abort(), 60_000).unref();
await study({ system, workload: workload.poisson(10) }).run({ seed: 1, workers: 1, operations: 5e7, histories: false, signal: stop.signal });
clearInterval(watch);
console.log("stopped");`;

test("a slow study in a notebook is announced once, and the notice is not saved", async () => {
  symlinkSync(codePath("lib/"), join(project, "node_modules", "protolab"), "junction");
  const notices: string[] = [];
  const { notebook, failedCell } = await runNotebook(write(join(project, "slow.ipynb"), CELL), {
    onProgress: ({ isNotice, text = "" }) => {
      if (!isNotice) return;
      notices.push(text);
      writeFileSync(ANNOUNCED, "");
    },
  });
  assert.equal(failedCell, undefined);
  assert.equal(notices.length, 1);
  assert.match(notices[0], /^study: this will take at least .* The main cost is operations=50000000: /);
  assert.doesNotMatch(JSON.stringify(notebook), /will take/);
});
