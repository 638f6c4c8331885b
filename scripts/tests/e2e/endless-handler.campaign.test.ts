/** Checks that a signal ends every command that runs a protocol, even if a handler never returns. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sampleFiles } from "../../../lib/input/sample-files.fixture.ts";
import { endOf, startCommand } from "./command.fixture.ts";

const write = sampleFiles();

const DEFINITION = `defineProtocol({
  name: "endless",
  boot: () => ({}),
  request() {
    console.error("looping");
    for (;;);
  },
  messages: {},
})`;
const IMPORT = 'import { defineProtocol } from "protolab";';
const PORTABLE = `${IMPORT}\nexport default ${DEFINITION};\n`;
/** Its handler uses a Proxy, so this protocol cannot be sent to worker threads. */
const LOCAL = PORTABLE.replace("export", "const console = new Proxy(globalThis.console, {});\nexport");

/** Sends a signal once the handler loops. Returns the exit code as a shell reports it, and standard error. */
async function interrupt(words: readonly string[], signal: NodeJS.Signals): Promise<[number | null, string]> {
  const child = startCommand(words);
  let shown = "";
  const watchdog = setTimeout(() => child.kill("SIGKILL"), 90_000);
  child.stderr?.on("data", (text) => {
    shown += String(text);
    if (!child.killed && shown.includes("looping")) child.kill(signal);
  });
  const code = await endOf(child);
  clearTimeout(watchdog);
  return [child.signalCode === signal ? (signal === "SIGINT" ? 130 : 143) : code, shown];
}

const MODEL = write(
  `import { defineModel } from "protolab";
export default defineModel({
  id: "constant",
  title: "Constant latency",
  cites: ["none"],
  assumes: ["nothing queues"],
  inputs: { wait: { tex: "W", dimension: "time", default: 0.001, meaning: "latency" } },
  outputs: { commitLatency: { tex: "T", dimension: "time", meaning: "latency" } },
  equations: ["commitLatency = wait"],
  fromSystem: () => ({ wait: 0.001 }),
});
`,
  "constant.mts",
);

const RUN = ["seed=1", "operations=100"];
const COMMANDS: readonly (readonly string[])[] = [
  ["simulate", ...RUN],
  ["sweep", "--over", "nodes=3,5", ...RUN],
  ["check"],
  ["check", "--seed", "1"],
  ["check", "--schedule", "1"],
  ["size", "--find", "nodes=1:5", "--meet", "clientLatency.p99 <= 1 s", "seed=1"],
  ["sensitivity", "--vary", "rate=±20%", ...RUN],
  ["difference", "--design", "nodes=3", "--design", "nodes=5", ...RUN],
  ["day", "schedule=load_llm_day#chat", "seed=1"],
  ["derive"],
  ["crossover", "raft", "--over", "rate=10/s:100/s", "--model", `endless=${MODEL}`, ...RUN],
  ["holds", "--over", "rate=10/s:100/s", "--model", MODEL, ...RUN],
];

for (const [command, ...words] of COMMANDS)
  test(`SIGTERM ends ${[command, ...words.slice(0, 1)].join(" ")} in an endless handler on the main thread`, async () => {
    const [code, shown] = await interrupt([command, write(LOCAL, "local.mts"), ...words], "SIGTERM");
    assert.match(shown, /looping/);
    assert.equal(code, 143, shown);
  });

test("Ctrl-C ends a sweep of a protocol that cannot go to workers", async () => {
  const [command, ...words] = COMMANDS[1];
  const [code, shown] = await interrupt([command, write(LOCAL, "local.mts"), ...words], "SIGINT");
  assert.match(shown, /cannot be sent to workers/);
  assert.equal(code, 130, shown);
});

test("SIGTERM ends a simulation of a protocol that can go to workers", async () => {
  const [code, shown] = await interrupt(["simulate", write(PORTABLE, "endless.mts"), ...RUN], "SIGTERM");
  assert.equal(code, 143, shown);
});
