/** Reruns a notebook after edits, and checks which runs are simulated again and that the results are exact. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { codePath } from "../files/package-paths.ts";
import { project, texts, write } from "./notebook-run.fixture.ts";
import { runNotebook } from "./notebook-run.ts";

symlinkSync(codePath("lib/"), join(project, "node_modules", "protolab"), "junction");
const store = join(project, ".protolab", "runs");

/** `show` prints a result's name, the number of files that its study stored, and the hash of its JSON. */
const SETUP = `import { createHash } from "node:crypto";
import { existsSync, readdirSync, statSync } from "node:fs";
import * as P from "protolab";
import { imported } from "./imported.ts";
const files = () => existsSync(".protolab/runs") ? readdirSync(".protolab/runs").map((name) => name + statSync(".protolab/runs/" + name).ino) : [];
const show = async (name: string, run: () => Promise<unknown>) => {
  const before = new Set(files());
  const json = JSON.stringify(await run(), (key, value) => (key === "started" || key === "ended" ? undefined : value));
  console.log(name, files().filter((file) => !before.has(file)).length, createHash("sha1").update(json).digest("hex"));
};
const seed = 1, workers = 1;
const network = P.network.lan({ nodes: 3, rtt: P.ms(1) });
const short = { seed, workers, operations: 300, maxRuns: 5, histories: false, warmUp: { rule: "fixed", operations: 50 } } as const;
const rows = async (system: P.SystemSpec) => (await P.study({ system, workload: P.workload.poisson(10) }).run(short)).rows;`;

/** Returns the source of a protocol that replies after a delay. */
const protocol = (name: string, seconds: string): string =>
  `defineProtocol({ name: "${name}", boot: () => ({ open: [] as Operation[] }), messages: {},
  request(node, operation, context) { node.open.push(operation); context.setTimer("reply", ${seconds}); },
  timers: { reply(node, context) { for (const operation of node.open.splice(0)) context.reply(operation, 0); } } })`;

const KINDS = `await show("elections", async () => (await P.runElections({ system: P.raft({ network }), elections: 20, seed, workers })).rows);
await show("availability", async () => (await P.runAvailability({ system: P.raft({ network, faults: [P.fault.crash({ node: "each", mttf: "50 s", mttr: "5 s" })] }), span: "100 s", replications: 2, seed, workers })).unavailability());
await show("queues", async () => (await P.runQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed, customers: 4000, workers })).replications);
await show("storage", async () => (await P.runStorage({ nodes: 9, lifetime: 10, rebuildTime: 1, time: 100 }, { seed, workers })).replications);
await show("day", async () => (await P.simulateDay({ system: P.balancer({ network, serviceTime: P.ms(10) }), workload: P.workload.schedule("load_llm_day#chat"), requests: 1e6, seed, effort: 0.001, workers })).measures);
await show("size", async () => (await P.study(P.scenario("balancer", { rate: "100/s", serviceTime: "10 ms" })).size({ servers: [1, 4] }, { meet: "clientLatency <= 100 ms", seed, workers })).tried);`;

/** Runs the notebook with `edit` in each place that may change. Returns the stored files and hash by name. */
async function run(edit: 1 | 2, reuse: "on" | "off"): Promise<Map<string, readonly [number, string]>> {
  writeFileSync(join(project, "factor.ts"), `export const factor = ${edit};`);
  const imports =
    'import { defineProtocol, type Operation } from "protolab";\nimport { factor } from "./factor.ts";';
  writeFileSync(
    join(project, "imported.ts"),
    `${imports}\nexport const imported = ${protocol("a", "factor / 1000")};`,
  );
  writeFileSync(join(project, "trace.csv"), Array.from({ length: 200 }, (_, i) => i / edit).join("\n"));
  const rates = edit === 1 ? [200, 400] : [100, 200, 300, 400, 500];
  const path = write(
    join(project, "reuse.ipynb"),
    SETUP,
    `import { defineProtocol, type Operation } from "protolab";
const delay = ${edit} / 1000;
const captured = ${protocol("b", "delay")};
const edited = ${protocol("c", `${edit} / 1000`)};
const outside = ${protocol("d", "Number(process.env.DELAY)")};
const same = ${protocol("e", "0.001")};`,
    `await show("sweep", async () => (await P.study(P.scenario("raft")).sweep({ rate: [${rates}] }).run(short)).rows);
await show("imported", () => rows(imported({ network })));
await show("captured", () => rows(captured({ network })));
await show("edited", () => rows(edited({ network })));
await show("outside", () => rows(outside({ network })));
await show("same", () => rows(same({ network })));
await show("input", async () => (await P.study(P.scenario("station", { replay: "trace.csv" })).run({ seed, workers, maxRuns: 5 })).rows);
${KINDS}`,
  );
  const environment = { PROTOLAB_REUSE: reuse, DELAY: String(edit / 1000) };
  const { notebook, failedCell } = await runNotebook(path, { environment });
  assert.equal(failedCell, undefined);
  const lines = [
    ...texts(notebook)
      .join("")
      .matchAll(/(\w+) (\d+) ([0-9a-f]{40})/g),
  ];
  return new Map(lines.map(([, name, stored, hash]) => [name, [Number(stored), hash]]));
}

const lastUse = (): number[] => readdirSync(store).map((name) => statSync(join(store, name)).mtimeMs);

test("a rerun simulates only new points and changed code, and equals a fresh run", async () => {
  const fresh = await run(2, "off");
  assert.ok(!existsSync(store));
  const first = await run(1, "on");
  const firstEnded = Date.now();
  const again = await run(2, "on");
  assert.equal(fresh.size, 13);
  for (const [name, [, hash]] of fresh) assert.equal(again.get(name)?.[1], hash, name);
  const stored = (name: string): unknown[] => [first.get(name)?.[0], again.get(name)?.[0]];
  // The sweep gains a point at its start, in its middle, and at its end.
  assert.deepEqual(stored("sweep"), [2, 3]);
  assert.deepEqual(stored("outside"), [0, 0]);
  const changed = ["imported", "captured", "edited", "input"];
  for (const name of changed) assert.deepEqual(stored(name), [1, 1], name);
  for (const name of [...changed, "outside"])
    assert.notEqual(first.get(name)?.[1], again.get(name)?.[1], name);
  for (const name of ["same", "elections", "availability", "queues", "storage", "day", "size"])
    assert.deepEqual(stored(name).map(Boolean), [true, false], name);
  // Reading a file updates its time, so only the outdated results are left untouched.
  assert.equal(lastUse().filter((time) => time < firstEnded).length, changed.length);
});
