/** A protocol runs with the values that its script computed, wherever it runs. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { defineProtocol, type OwnSystemBuilder } from "../../protocols/define-protocol.ts";
import type { StudyRow } from "../../results/row.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../study.ts";
import { loadStudyFile } from "./study-file.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-values-"));
after(() => rmSync(folder, { recursive: true, force: true }));
after(closeWorkers);

/** Prints, for each way to run and each source of a value, the simulated latency divided by the right one. */
const SCRIPT = `import { appendFileSync, readFileSync } from "node:fs";
import { defineProtocol, scenario, study } from "protolab";
import { imported } from "./imported.ts";
const argument = Number(process.argv[2] ?? 1);
const environment = Number(process.env.DELAY);
const file = (appendFileSync("effects", "x"), Number(readFileSync("delay", "utf8")));
const clock = 1 + (Date.now() % 1000) / 100;
const random = 1 + Math.random();
const graph: number[] = [];
for (let i = 0; i < argument; i++) graph.push(i);
const stable = () => argument + environment + file + imported + graph.length;
const server = (name: string, ms: () => number) => ({ ms, system: defineProtocol({
  name, answers: "none", messages: {}, boot: () => ({}),
  request(_node, operation, context) { context.compute(ms() / 1000); context.reply(operation, 0); },
}) });
const ways = [{ workers: 1 }, { workers: 2 }, { workers: 1, operations: 100_000 }, { workers: 2, journal: "journal" }];
for (const { ms, system } of [server("stable", stable), server("changing", () => clock + random)])
  for (const way of ways) {
    const { rows } = await study(scenario(system, { nodes: 1, rate: 1e-4, hardware: "ideal" }))
      .run({ seed: 1, runs: 5, operations: 100, progress: false, warn: console.log, ...way });
    console.log((1000 * rows[0].measures.commitLatency.mean / ms()).toFixed(3));
  }`;

test("values from arguments, the environment, files, the clock, and Math.random reach threads, reuse, and journals", () => {
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(
    fileURLToPath(new URL("../..", import.meta.url)),
    join(folder, "node_modules/protolab"),
    "junction",
  );
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(folder, "imported.ts"), "export const imported = 2 * Number(process.argv[2] ?? 1);");
  writeFileSync(join(folder, "script.ts"), SCRIPT);
  const stored = [2, 3, 3].map((delay) => {
    writeFileSync(join(folder, "delay"), String(delay));
    const env = { ...process.env, DELAY: String(delay), PROTOLAB_REUSE: "on" };
    const words = ["--import", import.meta.resolve("tsx"), "script.ts", String(delay)];
    assert.equal(`${execFileSync(process.execPath, words, { cwd: folder, env })}`, "1.000\n".repeat(8));
    return readdirSync(join(folder, ".protolab/runs")).length;
  });
  assert.ok(stored[2] - stored[1] < stored[1] - stored[0], "equal values reuse their runs");
  assert.equal(readFileSync(join(folder, "effects"), "utf8"), "xxx");
});

const network = networks.lan({ nodes: 1, rtt: 0 });
const options = {
  seed: 1,
  runs: 5,
  operations: 100,
  workers: 2,
  progress: false,
  warn: assert.fail,
} as const;

const server = (name: string, seconds: () => number): OwnSystemBuilder =>
  defineProtocol({
    name,
    answers: "none",
    messages: {},
    boot: () => ({}),
    request(_node, operation, context) {
      context.compute(seconds());
      context.reply(operation, 0);
    },
  });

const milliseconds = ({ rows }: { readonly rows: readonly Pick<StudyRow, "measures">[] }): number[] =>
  rows.map(({ measures }) => Math.round(1000 * Number(measures.commitLatency?.mean)));

test("a variable that changes between two studies changes the latency and the capacity", async () => {
  let seconds = 0;
  const system = server("reassigned", () => seconds)({ network });
  for (seconds of [0.01, 0.05]) {
    assert.deepEqual(milliseconds(await study({ system, workload: workload.poisson(0.01) }).run(options)), [
      1000 * seconds,
    ]);
    const { rows } = await study(scenario("reassigned", { nodes: 1, hardware: "ideal", load: 0.5 })).run(
      options,
    );
    assert.ok(Math.abs(Number(rows[0].measures.throughput?.mean) * seconds - 0.5) < 0.1);
  }
});

test("two protocols of one name each run their own code", async (t) => {
  const note = t.mock.method(console, "error", () => {});
  const builders = [0.001, 0.005].map((seconds) => server("store", () => seconds));
  assert.deepEqual(
    note.mock.calls.flatMap((call) => call.arguments),
    ["defineProtocol: store is already defined, so this protocol is named store-2"],
  );
  const systems = builders.map((builder) => builder({ network }));
  const load = workload.poisson(0.01);
  const together = await Promise.all(systems.map((system) => study({ system, workload: load }).run(options)));
  assert.deepEqual(together.flatMap(milliseconds), [1, 5]);
  const both = study({ system: (p) => systems[p.design], workload: load }).sweep({ design: [0, 1] });
  assert.deepEqual(milliseconds(await both.run(options)), [1, 5]);
});

test("a result warns of a handler that draws from Math.random", async () => {
  const system = server("drawing", () => Math.random() / 1000)({ network });
  const { warnings } = await study({ system, workload: workload.poisson(0.01) }).run({
    ...options,
    warn() {},
  });
  assert.match(String(warnings.find(({ code }) => code === "unseeded")?.message), /uses Math\.random/);
});

test("a study file does not replace the script's protocol of the same name", async (t) => {
  t.mock.method(console, "error", () => {});
  const system = server("mine", () => 0.002)({ network });
  const file = join(folder, "other-study.mjs");
  writeFileSync(
    file,
    `import { defineProtocol, scenario, study } from "protolab";
    export const other = study(scenario(defineProtocol({
      name: "mine", answers: "none", messages: {}, boot: () => ({}),
      request: (_node, operation, context) => context.reply(operation, 0),
    })));`,
  );
  await loadStudyFile(file);
  assert.deepEqual(milliseconds(await study({ system, workload: workload.poisson(0.01) }).run(options)), [2]);
});
