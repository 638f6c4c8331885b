/** Tests the MCP server through the SDK's client. */
import assert from "node:assert/strict";
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { after, before, type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { InMemoryTransport } from "@modelcontextprotocol/sdk/inMemory.js";
import { runCli } from "../cli.ts";
import { mcpServer } from "./mcp.ts";
import { protocolArgument, withOnlyFiles } from "./protocol-argument.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const client = new Client({ name: "test", version: "1" });
const stop = new AbortController();

before(async () => {
  const [mine, theirs] = InMemoryTransport.createLinkedPair();
  await mcpServer(stop.signal).connect(theirs);
  await client.connect(mine);
});
after(() => client.close());

async function ask(
  name: string,
  given: Record<string, unknown>,
  by = client,
): Promise<{ text: string; isError: boolean }> {
  const { content, isError = false } = await by.callTool({ name, arguments: given });
  return { text: (content as { text: string }[])[0].text, isError: Boolean(isError) };
}

test("every tool has a description, and says which arguments it needs", async () => {
  const { tools } = await client.listTools();
  assert.ok(tools.length >= 9);
  for (const { name, description, inputSchema } of tools) {
    assert.match(description ?? "", /\.$/, name);
    for (const one of inputSchema.required ?? [])
      assert.ok(one in (inputSchema.properties ?? {}), `${name}: ${one}`);
  }
});

test("five questions of an assistant", async () => {
  assert.match((await ask("list_systems", { about: "lock" })).text, /^redlock /m);
  assert.match((await ask("describe_system", { system: "raft" })).text, /electionTimeout/);
  const inputs = { arrivalRate: "800 1/s", serviceTime: "1 ms" };
  assert.match((await ask("evaluate_formula", { formula: "mm1", inputs })).text, /responseTime\s.*5 ms/);
  const settings = { nodes: 3, rtt: "10 ms", operations: 200, rate: "50 1/s" };
  const simulated = await ask("simulate", { system: "raft", settings });
  assert.match(simulated.text, /commit latency.*±/i);
  assert.match(
    simulated.text,
    /\nRepeat: node .*protolab\.mjs'? simulate raft --set seed=1 --set nodes=3 --set 'rtt=10 ms'/,
  );
  const need = { find: ["servers=1:3"], meet: ["clientLatency <= 20 ms"], settings: { rate: "1500/s" } };
  assert.match((await ask("size", { system: "balancer", ...need })).text, /^\d servers\./);
});

test("a wrong question gets one clear sentence, and no file is run as a program", async () => {
  const refused = async (name: string, given: Record<string, unknown>, message: RegExp): Promise<void> => {
    const { text, isError } = await ask(name, given);
    assert.ok(isError && !text.includes("\n"), text);
    assert.match(text, message);
  };
  await refused("simulate", { system: "rafft" }, /unknown system "rafft".*did you mean raft/);
  await refused("simulate", { system: "./my-store.ts" }, /unknown system/);
  await refused("simulate", { system: "raft", settings: { nodes: "many" } }, /nodes/);
  await refused("simulate", { system: "raft", sets: {} }, /unknown argument "sets"/);
  await refused("evaluate_formula", { formula: "mm1" }, /inputs must be given/);
  await refused("fly", {}, /unknown tool "fly"/);
});

test("answers are saved only in a folder that the user has named, and no file is overwritten", async (t) => {
  const question = {
    formula: "mm1",
    inputs: { arrivalRate: "800 1/s", serviceTime: "1 ms" },
    save_as: "wait",
  };
  assert.match((await ask("evaluate_formula", question)).text, /unknown argument "save_as"/);
  const folder = mkdtempSync(join(tmpdir(), "protolab-mcp-"));
  const writer = new Client({ name: "test", version: "1" });
  t.after(() => writer.close().then(() => rmSync(folder, { recursive: true })));
  const [mine, theirs] = InMemoryTransport.createLinkedPair();
  await mcpServer(stop.signal, { folder }).connect(theirs);
  await writer.connect(mine);
  await ask("evaluate_formula", question, writer);
  assert.match((await ask("evaluate_formula", question, writer)).text, /\nSaved: .*wait-2\.txt$/);
  const outside = await ask("evaluate_formula", { ...question, save_as: "../wait" }, writer);
  assert.ok(outside.isError && /save_as must be a name/.test(outside.text), outside.text);
  assert.deepEqual(new Set(readdirSync(folder)), new Set(["wait.txt", "wait-2.txt"]));
  assert.match(
    readFileSync(join(folder, "wait.txt"), "utf8"),
    /responseTime\s.*5 ms.*Repeat: node .*protolab\.mjs'? model mm1/s,
  );
});

/** Creates a temporary folder that is removed after the test. */
function scratch(t: TestContext, prefix = "protolab-mcp-"): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), prefix)));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Writes a module that creates a marker file when it is imported. */
function markerModule(t: TestContext): { file: string; wasImported: () => boolean } {
  const folder = scratch(t);
  const [file, marker] = [join(folder, "marker.mjs"), join(folder, "imported")];
  writeFileSync(file, `import fs from "node:fs";\nfs.writeFileSync(${JSON.stringify(marker)}, "");\n`);
  return { file, wasImported: () => existsSync(marker) };
}

test("a file named as a topic or in a design is rejected before it is imported", async (t) => {
  const { file, wasImported } = markerModule(t);
  const calls = [
    ["list_systems", { about: file }],
    ["list_systems", { about: relative(".", file) }],
    ["compare", { system: "raft", designs: [`${file} nodes=3`, "raft nodes=3"] }],
    ["compare", { system: "raft", designs: ["nodes=3", `\n ${file}`] }],
  ] as const;
  for (const [tool, given] of calls) {
    const { text, isError } = await ask(tool, given);
    assert.equal(wasImported(), false, tool);
    assert.ok(isError, text);
    assert.match(text, /^mcp: unknown system .*--allow/);
  }
  assert.match((await ask("list_systems", { about: "M/M/1" })).text, /^station /m);
});

test("no argument of any tool imports a file or passes a flag", async (t) => {
  const { file, wasImported } = markerModule(t);
  const valid: Record<string, unknown> = {
    ...{ system: "raft", formula: "mm1", inputs: {}, vary: { nothing: "1:2" }, settings: { nothing: 1 } },
    ...{ designs: ["nodes=3", "nodes=5"], find: ["nodes=3:5"], meet: ["clientLatency <= 1 s"] },
  };
  for (const { name, inputSchema } of (await client.listTools()).tools) {
    const properties = Object.entries(inputSchema.properties ?? {}) as [string, { type: string }][];
    const base = Object.fromEntries(properties.map(([key]) => [key, valid[key]]));
    for (const [key, { type }] of properties) {
      const shaped = (word: string): unknown =>
        type === "string" ? word : type === "array" ? [word, `${word} `] : { [word]: word };
      assert.ok((await ask(name, { ...base, [key]: shaped(file) })).isError, `${name}: ${key}`);
      assert.equal(wasImported(), false, `${name}: ${key}`);
      const { text } = await ask(name, { ...base, [key]: shaped("--help") });
      assert.match(text, /must not start with "-"/, `${name}: ${key}`);
    }
  }
});

test("a command that bypasses the gate still cannot import a file", async (t) => {
  const { file, wasImported } = markerModule(t);
  await assert.rejects(
    withOnlyFiles([], () => protocolArgument(file)),
    /was not listed with --allow/,
  );
  assert.equal(wasImported(), false);
});

test("the printed configuration starts the server in any folder, with the listed protocol", async (t) => {
  const folder = scratch(t, "protolab with spaces-");
  const file = join(folder, "my-store.ts");
  cpSync(new URL("../new-project/my-store.ts", import.meta.url), file);
  const terminal = recordingTerminal();
  const flags = ["--allow", relative(".", file), "--folder", relative(".", join(folder, "answers"))];
  assert.equal(await runCli(["mcp", "--print-config", ...flags], terminal), 0, terminal.written.err);
  const { command, args } = JSON.parse(terminal.written.out).mcpServers.protolab;
  assert.equal(realpathSync(command), realpathSync(process.execPath));
  const program = fileURLToPath(new URL("../protolab.mjs", import.meta.url));
  assert.deepEqual(args, [program, "mcp", "--folder", join(folder, "answers"), "--allow", file]);
  assert.deepEqual(readdirSync(folder), ["my-store.ts"]);

  const assistant = new Client({ name: "test", version: "1" });
  t.after(() => assistant.close());
  await assistant.connect(new StdioClientTransport({ command, args, cwd: tmpdir() }));
  assert.match(JSON.stringify(await assistant.listTools()), /my-store/);
  for (const system of ["my-store", file]) {
    const { text } = await ask("describe_system", { system }, assistant);
    assert.match(text, /copies of a write/);
    assert.ok(text.endsWith(`protocols '${file}'`) && !text.includes("npx"), text);
  }
  const design = await ask("compare", { system: "raft", designs: ["my-store no=1", "nodes=5"] }, assistant);
  assert.match(design.text, /my-store: unknown setting "no"/);
  const other = markerModule(t);
  assert.ok((await ask("describe_system", { system: other.file }, assistant)).isError);
  assert.equal(other.wasImported(), false);
});
