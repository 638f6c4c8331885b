import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { OwnSystemBuilder } from "../../protocols/define-protocol.ts";
import { ownProtocol } from "../../protocols/registry.ts";
import { study } from "../../study/study.ts";
import { closeWorkers } from "../threads.ts";
import { type ProtocolCode, protocolCode } from "./protocol-code.ts";
import { loadUserModule } from "./user-module.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-own-"));
after(() => rmSync(folder, { recursive: true, force: true }));
after(closeWorkers);
const network = networks.lan({ nodes: 3, rtt: 0.001 });

/** Writes and loads a user module outside the library's directory. */
async function written(name: string, text: string): Promise<Readonly<Record<string, OwnSystemBuilder>>> {
  writeFileSync(join(folder, name), text);
  return (await loadUserModule(join(folder, name))) as Readonly<Record<string, OwnSystemBuilder>>;
}

const STORE = new URL("../../../scripts/cli/new-project/my-store.ts", import.meta.url);

const code = (name: string): ProtocolCode => {
  const made = protocolCode(ownProtocol(name) as never);
  assert.ok("text" in made, JSON.stringify(made));
  return made;
};

/** Runs a small sweep. Returns its rows and the number of threads used. */
async function swept(builder: OwnSystemBuilder, workers: number, warn?: (line: string) => void) {
  const system = builder({ network, disk: disk.fsync(0.001) });
  const asked = study({ system, workload: (p) => workload.poisson(p.rate) }).sweep({ rate: [100, 200] });
  const warmUp = { rule: "fixed", operations: 100 } as const;
  const options = { seed: 7, operations: 300, warmUp, workers, progress: false } as const;
  const result = await asked.run(warn === undefined ? options : { ...options, warn });
  return { rows: JSON.stringify(result.rows), workers: result.facts.workers };
}

test("a protocol in a user's file gives identical results on one thread and on two", async () => {
  const { myStore } = await written("far-store.ts", readFileSync(STORE, "utf8"));
  const one = await swept(myStore, 1);
  const two = await swept(myStore, 2);
  assert.equal(two.workers, 2);
  assert.equal(two.rows, one.rows);
});

test("a protocol that imports the library as a namespace runs on two threads", async () => {
  const { echo } = await written(
    "namespace.ts",
    `import * as lab from "protolab";
export const echo = lab.defineProtocol({
  name: "namespace-echo", boot: () => ({}), messages: {},
  request(_node, request, context) { context.persist({}); context.reply(request, request.id); },
});`,
  );
  assert.equal((await swept(echo, 2, assert.fail)).workers, 2);
});

test("the code contains only the values that the protocol needs", async () => {
  writeFileSync(
    join(folder, "helper.ts"),
    'globalThis.helped = "the helper ran";\nexport const one: number = 1;\nexport const unused = Date.now();\n',
  );
  await written(
    "parts.ts",
    `import { defineProtocol, study } from "protolab";
import { one } from "./helper.ts";
globalThis.ran = "the module ran";
const { step, deep: [more] } = { step: one, deep: [2] };
class Node { static kind = "node"; count = step + more; }
const unused = study({} as never === 0 ? {} : { system: {}, workload: {} } as never);
export const both = ["a", "b"].map((name) => defineProtocol({
  name: \`part-\${name}\`, boot: () => new Node(), request() {}, messages: {},
}));`,
  );
  const { text } = code("part-b");
  assert.match(text, /class Node/);
  assert.doesNotMatch(text, / ran|helped|unused|study/);
});

test("module-level variables are reset for each run", async () => {
  const { counts } = await written(
    "counts.ts",
    `import { defineProtocol } from "protolab";
let asked = 0;
export const counts = defineProtocol({
  name: "counts",
  boot: () => ({}),
  request(_, operation, context) {
    if (++asked > 300) throw new Error("asked in more than one run");
    context.reply(operation, operation.id);
  },
  messages: {},
});`,
  );
  const load = study({ system: counts({ network }), workload: workload.poisson(1) });
  const warmUp = { rule: "fixed", operations: 10 } as const;
  for (const _ of [1, 2, 3]) {
    const { rows } = await load.run({ seed: 7, operations: 100, warmUp, workers: 1, progress: false });
    assert.equal(rows[0].replications, 5);
  }
});

test("a protocol in a CommonJS file that an ES module imports runs on threads, and its errors have lines", () => {
  const project = join(folder, "50% (common)");
  mkdirSync(join(project, "node_modules"), { recursive: true });
  symlinkSync(
    fileURLToPath(new URL("../..", import.meta.url)),
    join(project, "node_modules/protolab"),
    "junction",
  );
  const files = {
    "package.json": "{}",
    "limit.ts": "export const limit = Number(process.argv[2]);",
    "store.ts": `import { defineProtocol } from "protolab";
      import { limit } from "./limit.ts";
      export const store = defineProtocol({
        name: "common", boot: () => ({}), messages: {},
        request() {
          throw new RangeError(\`over \${limit}\`);
        },
      });`,
    "main.mts": `import { scenario, study } from "protolab";
      import { store } from "./store.ts";
      await study(scenario(store)).run({ seed: 1, workers: 2, warn: console.log }).catch((e) => console.log(e.message));`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text);
  const printed = execFileSync(process.execPath, ["--import", "tsx", join(project, "main.mts"), "7"]);
  assert.match(`${printed}`, /^store\.ts:6: request must not throw, got RangeError: over 7 /);
});

test("a protocol that cannot be copied runs on this thread, with a note and without the journal", async () => {
  const { reads } = await written(
    "reads.ts",
    `import { existsSync } from "node:fs";
import { defineProtocol } from "protolab";
const request = (_, operation, context) => context.reply(operation, existsSync(".") ? operation.id : 0);
export const reads = defineProtocol({ name: "reads", boot: () => ({}), request, messages: {} });`,
  );
  const lines: string[] = [];
  const load = { system: reads({ network }), workload: workload.poisson(100) };
  const journal = join(folder, "reads.journal");
  const options = { seed: 1, operations: 100, workers: 2, progress: false, journal } as const;
  const { facts } = await study(load).run({ ...options, warn: (line) => lines.push(line) });
  assert.deepEqual([facts.workers, existsSync(journal)], [1, false]);
  assert.deepEqual(lines, [
    "study: reads cannot be sent to workers and will run on this thread only, without the journal: existsSync uses the native function existsSync",
  ]);
});

test("handler exceptions and invariant violations are reported with file, line, point, and seed", async () => {
  const { slips, breaks } = await written(
    "slips.ts",
    `import { defineProtocol, type Operation } from "protolab";
type Message = { kind: "put"; write: Operation };
interface Node { puts: number; next: { value: number } | null }
const parts = {
  boot: (): Node => ({ puts: 0, next: null }),
  bytes: (_: Message) => 64,
};
export const slips = defineProtocol({
  ...parts,
  name: "slips",
  request: (_node, write, context) => context.broadcast({ kind: "put", write }),
  messages: {
    put(node) {
      node.next!.value++;
    },
  },
});
export const breaks = defineProtocol({
  ...parts,
  name: "breaks",
  request(node, write, context) {
    node.puts++;
    context.reply(write, write.id);
  },
  messages: { put() {} },
  always: {
    few: (nodes) => nodes.every((node) => node.puts < 10),
  },
});`,
  );
  const at = '\\(point {"rate":\\d+}, replication 0, seed \\d+\\)$';
  for (const workers of [1, 2]) {
    await assert.rejects(swept(slips, workers), {
      message: new RegExp(
        `^slips\\.ts:14: messages\\.put must not throw, got TypeError: Cannot read .*${at}`,
      ),
    });
    await assert.rejects(swept(breaks, workers), {
      message: new RegExp(`^slips\\.ts:27: breaks: invariant few must hold, got a violation at .*${at}`),
    });
  }
});
