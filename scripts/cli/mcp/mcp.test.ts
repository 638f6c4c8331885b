/** Tests the MCP server through the SDK's client. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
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
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, InMemoryTransport } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { thorough } from "../../../lib/cases.fixture.ts";
import { codePath } from "../../../lib/files/package-paths.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { runCli } from "../cli.ts";
import { PROGRAM } from "../commands/program-path.ts";
import { protocolArgument, withOnlyFiles } from "../commands/protocol-argument.ts";
import { recordingTerminal } from "../commands/recording-terminal.ts";
import { mcpServer } from "./server.ts";

const client = new Client({ name: "test", version: "1" });

/** The part of a test's context that registers cleanup. */
interface Cleanup {
  after(cleanUp: () => unknown): void;
}
/** Cleanup for `thorough` tests, which get no context. */
const cleanUps: (() => unknown)[] = [];

before(async () => {
  const [mine, theirs] = InMemoryTransport.createLinkedPair();
  await mcpServer().connect(theirs);
  await client.connect(mine);
});
after(async () => {
  await client.close();
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

async function ask(
  name: string,
  given: Record<string, unknown>,
  by = client,
): Promise<{ text: string; isError: boolean }> {
  const { content, isError = false } = await by.callTool({ name, arguments: given });
  return { text: (content as { text: string }[])[0].text, isError: Boolean(isError) };
}

test("every tool has a description and declares its required arguments", async () => {
  const { tools } = await client.listTools();
  assert.ok(tools.length >= 9);
  for (const { name, description, inputSchema } of tools) {
    assert.match(description ?? "", /\.$/, name);
    for (const one of inputSchema.required ?? [])
      assert.ok(one in (inputSchema.properties ?? {}), `${name}: ${one}`);
  }
});

slow("an assistant lists, describes, evaluates, and simulates", async () => {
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
});

thorough("an assistant sizes a protocol, sizes a product with a fault, and checks a product", async () => {
  const need = { find: ["servers=1:3"], meet: ["clientLatency <= 20 ms"], settings: { rate: "1500/s" } };
  assert.match((await ask("size", { system: "balancer", ...need })).text, /^\d servers\./);
  const faults = ["slow-node node=1 factor=2 at=1s"];
  const { text } = await ask("size", { system: "haproxy", ...need, faults, machine: 0.1 });
  assert.match(text, /^No: even 3 servers.*node 1 \(server\) is saturated.*price=0.1 --fault 'slow-node/s);
  assert.match((await ask("check", { system: "etcd" })).text, /^raft\n.* 0 violations.*check etcd /s);
});

slow("an invalid call returns a one-line error, and an unlisted file is rejected", async () => {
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
});

test("an unknown tool is JSON-RPC error -32602", async () => {
  for (const name of ["fly", "constructor"]) await assert.rejects(ask(name, {}), { code: -32602 });
});

async function assertRejected(name: string, given: Record<string, unknown>, message: RegExp): Promise<void> {
  const { text, isError } = await ask(name, given);
  assert.match(text, message);
  assert.ok(isError && text.length < 400, text);
}

slow("an argument of the wrong type is rejected with its name and the expected type", async () => {
  const size = { system: "balancer", find: ["servers=1:9"], meet: ["clientLatency <= 2 ms"] };
  await assertRejected("size", { ...size, find: "servers=1:9" }, /find must be an array of strings, got "/);
  await assertRejected("size", { ...size, meet: [2] }, /meet\[0\] must be a string, got 2/);
  await assertRejected("size", { ...size, system: 5 }, /system must be a string, got 5/);
  await assertRejected("size", { ...size, settings: "nodes=5" }, /settings must be an object/);
  const settings = { nodes: { count: 5 } };
  await assertRejected("size", { ...size, settings }, /settings\.nodes must be a string, number, or boolean/);
  assert.equal((await ask("list_systems", { about: null })).isError, false);
});

test("strings, lists, and objects have length limits", async () => {
  const long = "x".repeat(1001);
  const system = "raft";
  await assertRejected("list_systems", { about: long }, /about must have at most 1000 characters, got 1001/);
  await assertRejected("list_systems", { [long]: 1 }, /a name in arguments must have at most 200 characters/);
  await assertRejected("compare", { system, designs: Array(101).fill("") }, /designs .* at most 100 items/);
  await assertRejected("check", { system, settings: { [long]: 1 } }, /a name in settings must have at most/);
  await assertRejected(
    "check",
    { system, settings: { a: long.repeat(100) } },
    /settings\.a must have at most/,
  );
  const settings = Object.fromEntries(Array.from({ length: 201 }, (_, i) => [`s${i}`, i]));
  await assertRejected("check", { system, settings }, /settings must have at most 200 entries, got 201/);
});

slow("products are accepted as systems", async () => {
  assert.match((await ask("describe_system", { system: "etcd" })).text, /simulated as\s+raft/);
  assert.match((await ask("list_systems", { about: "haproxy" })).text, /simulated as\s+balancer/);
  const several = { system: "etcd, zab", over: { rate: "10/s" }, settings: { runs: 5, operations: 50 } };
  assert.match((await ask("sweep", several)).text, /etcd.*\n.*zab/);
  await assertRejected("sweep", { ...several, system: "etcd,./other.ts" }, /must list a file with --allow/);
  await assertRejected("check", { system: "etcd", settings: { nothing: 1 } }, /raft.*unknown .*"nothing"/);
});

test("a product's configuration file is not read", async (t) => {
  const config = join(scratch(t), "etcd.yml");
  writeFileSync(config, "heartbeat-interval: 50\n");
  for (const [tool, given] of [
    ["simulate", { system: "etcd", settings: { config } }],
    ["check", { system: "etcd", settings: { config } }],
    ["sweep", { system: "raft, etcd", over: { nodes: "3,5" }, settings: { config } }],
    ["simulate", { system: "etcd", settings: { " config ": config } }],
    ["simulate", { system: "etcd", settings: { [`config=${config}`]: "" } }],
    ["compare", { system: "raft", designs: ["nodes=3", `etcd config=${config}`] }],
    ["compare", { system: "raft", designs: ["nodes=3", "etcd"], settings: { config } }],
    ["compare", { system: "raft", designs: ["nodes=3", `system=etcd config=${config}`] }],
    ["sweep", { system: "raft", over: { nodes: "3,5" }, designs: ["raft", `Ours: etcd config=${config}`] }],
    ["what_matters_most", { system: "etcd", vary: { config } }],
  ] as const)
    await assertRejected(tool, given, /the config setting is not available/);
});

slow("the searches take a shipped model, but import no model file", async (t) => {
  const settings = { operations: 20, warmUp: 5, rate: "100/s" };
  const search = { system: "raft", over: { nodes: "3,5" }, settings };
  const held = await ask("where_model_holds", { ...search, formula: "rttPlusFsync", tolerance: 0.5 });
  assert.match(held.text, /^rttPlusFsync is within 50% .* over the whole range.*Repeat: .* holds raft/s);
  const crossed = await ask("crossover", { ...search, system: "raft,chain", over: { nodes: "5,7" } });
  assert.match(crossed.text, /^No crossover from nodes = 5 to 7: raft beats chain in client latency/);
  const choice = { system: "raft", find: ["nodes=3:5"], metric: "utilization", settings };
  const best = await ask("best", { ...choice, formula: "utilization = rate * nodes * cpuSend" });
  assert.match(best.text, /with nodes = 3\. The simulation confirms.*Repeat: .* best raft/s);
  const file = join(scratch(t), "model.ts");
  writeFileSync(file, 'throw new Error("imported");\n');
  await assertRejected("best", { ...choice, formula: file }, /not listed with --allow/);
  await assertRejected("where_model_holds", { ...search, formula: file }, /not listed with --allow/);
  const both = { ...search, system: "raft,chain", formulas: { raft: file } };
  await assertRejected("crossover", both, /not listed with --allow/);
});

slow("a product's configuration is given as text, and the reply says what was read", async () => {
  const settings = { configText: "---\nheartbeat-interval: 50\nname: a", runs: 5, operations: 20, warmUp: 0 };
  const { text } = await ask("simulate", { system: "etcd", settings });
  assert.match(
    text,
    /configText: read: heartbeat-interval=50 \(line 2\).*configText: ignored .*name \(line 3\)/s,
  );
});

slow("a product is simulated with faults", async () => {
  const faults = ["slow-node node=1 factor=2 at=10ms"];
  const { text } = await ask("simulate", { system: "etcd", faults, settings: { runs: 5, operations: 50 } });
  assert.match(text, /commit latency.*simulate etcd --fault 'slow-node node=1 factor=2 at=10ms'/is);
  const size = { system: "haproxy", find: ["servers=1:3"], meet: ["clientLatency <= 20 ms"] };
  await assertRejected("size", { ...size, faults: ["flood"] }, /unknown fault "flood"/);
  const { tools } = await client.listTools();
  assert.deepEqual(
    tools.filter(({ inputSchema }) => inputSchema.properties?.["faults"]).map(({ name }) => name),
    [
      "simulate",
      "sweep",
      "day",
      "size",
      "compare",
      "what_matters_most",
      "where_model_holds",
      "crossover",
      "best",
    ],
  );
});

slow("results are saved only in the folder that the user named, and no file is overwritten", async (t) => {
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
  await mcpServer({ folder }).connect(theirs);
  await writer.connect(mine);
  await ask("evaluate_formula", question, writer);
  assert.match((await ask("evaluate_formula", question, writer)).text, /\nSaved: .*wait-2\.txt$/);
  const outside = await ask("evaluate_formula", { ...question, save_as: "../wait" }, writer);
  assert.ok(outside.isError && /save_as must contain only/.test(outside.text), outside.text);
  assert.deepEqual(new Set(readdirSync(folder)), new Set(["wait.txt", "wait-2.txt"]));
  assert.match(
    readFileSync(join(folder, "wait.txt"), "utf8"),
    /responseTime\s.*5 ms.*Repeat: node .*protolab\.mjs'? model mm1/s,
  );
});

/** Creates a temporary folder that is removed after the test. */
function scratch(t: Cleanup, prefix = "protolab-mcp-"): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), prefix)));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Writes a module that creates a marker file when it is imported. */
function markerModule(t: Cleanup): { file: string; wasImported: () => boolean } {
  const folder = scratch(t);
  const file = join(folder, "marker.mjs");
  const marker = join(folder, "imported");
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

slow("no argument of any tool imports a file or passes a flag", async (t) => {
  const { file, wasImported } = markerModule(t);
  const valid: Record<string, unknown> = {
    system: "raft",
    formula: "mm1",
    inputs: {},
    vary: { nothing: "1:2" },
    over: { nothing: "1,2" },
    settings: { nothing: 1 },
    designs: ["nodes=3", "nodes=5"],
    find: ["nodes=3:5"],
    meet: ["clientLatency <= 1 s"],
    traces: ["nothing.json"],
    name: "nothing",
  };
  for (const { name, inputSchema } of (await client.listTools()).tools) {
    const properties = Object.entries(inputSchema.properties ?? {}) as [string, { type: string }][];
    const base = Object.fromEntries(properties.map(([key]) => [key, valid[key]]));
    for (const [key, { type }] of properties) {
      const shaped = (word: string): unknown =>
        type === "object" ? { [word]: word } : type === "array" ? [word, `${word} `] : word;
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

/** A call that takes many minutes. */
const LONG_CALL = {
  name: "simulate",
  arguments: { system: "raft", settings: { runs: 4000, operations: 20000 } },
};
/** A call whose first run takes minutes and never yields to the event loop. */
const BLOCKING_CALL = {
  name: "simulate",
  arguments: { system: "raft", settings: { runs: 5, operations: 1e7 } },
};

/** Waits until the threads of this process are nearly idle. Fails after about 10 s. */
async function untilIdle(): Promise<void> {
  for (let attempt = 0; attempt < 40; attempt++) {
    const start = process.cpuUsage();
    await sleep(250);
    if (process.cpuUsage(start).user < 5000) return;
  }
  assert.fail("the simulation is still running");
}

/** Cancels a long call at the first progress message that matches, and checks that its work stops. */
async function cancelAt(expected: RegExp): Promise<void> {
  const cancel = new AbortController();
  const reports: number[] = [];
  const call = client.callTool(LONG_CALL, {
    signal: cancel.signal,
    timeout: 120_000,
    onprogress: ({ progress, message = "" }) => {
      reports.push(progress);
      if (expected.test(message)) cancel.abort();
    },
  });
  await assert.rejects(call);
  assert.ok(cancel.signal.aborted, "no progress was reported");
  assert.ok(reports.every((progress, i) => i === 0 || progress > reports[i - 1]));
  await untilIdle();
}

slow("a call reports progress and stops when it is canceled", () => cancelAt(/./));

thorough("progress messages count the finished runs", () => cancelAt(/[1-9]\d+ of about 4000/));

test("a call stops at the time limit and says so", async (t) => {
  const limited = new Client({ name: "test", version: "1" });
  t.after(() => limited.close());
  const [mine, theirs] = InMemoryTransport.createLinkedPair();
  await mcpServer({ timeLimit: 0.05 }).connect(theirs);
  await limited.connect(mine);
  const { content, isError } = await limited.callTool(LONG_CALL, { timeout: 120_000 });
  assert.ok(isError);
  assert.match(JSON.stringify(content), /time limit of 0.05 s.*--time-limit.*Repeat: /);
  const terminal = recordingTerminal();
  assert.equal(await runCli(["mcp", "--print-config", "--time-limit", "2 min"], terminal), 0);
  assert.deepEqual(JSON.parse(terminal.written.out).mcpServers.protolab.args.slice(2), [
    "--time-limit",
    "2 min",
  ]);
  assert.equal(await runCli(["mcp", "--print-config", "--time-limit", "0 s"], terminal), 1);
});

thorough("a run that never yields blocks neither other calls nor its cancellation", async () => {
  const cancel = new AbortController();
  const call = assert.rejects(client.callTool(BLOCKING_CALL, { signal: cancel.signal }));
  await sleep(3000);
  assert.match((await ask("list_systems", { about: "lock" })).text, /^redlock /m);
  cancel.abort();
  await call;
  await untilIdle();
});

slow("the server supports revision 2026-07-28 and exits when its input ends during a call", async (t) => {
  const server = spawn(process.execPath, [PROGRAM, "mcp"], { stdio: ["pipe", "pipe", "inherit"] });
  t.after(() => server.kill("SIGKILL"));
  const lines = createInterface({ input: server.stdout })[Symbol.asyncIterator]();
  const _meta = {
    "io.modelcontextprotocol/protocolVersion": "2026-07-28",
    "io.modelcontextprotocol/clientInfo": { name: "test", version: "1" },
    "io.modelcontextprotocol/clientCapabilities": {},
    progressToken: 1,
  };
  const send = async (id: number, method: string, params: object): Promise<string> => {
    server.stdin.write(`${JSON.stringify({ jsonrpc: "2.0", id, method, params: { ...params, _meta } })}\n`);
    return (await lines.next()).value ?? "";
  };
  assert.match(await send(1, "server/discover", {}), /"supportedVersions":\[.*"2026-07-28"/);
  assert.match(await send(2, "tools/call", LONG_CALL), /notifications\/progress/);
  server.stdin.end();
  assert.deepEqual(await once(server, "exit", { signal: AbortSignal.timeout(15_000) }), [0, null]);
});

thorough("the printed configuration starts the server in any folder, with the listed protocol", async () => {
  const t = { after: (cleanUp: () => unknown) => cleanUps.push(cleanUp) };
  const folder = scratch(t, "protolab with spaces-");
  const file = join(folder, "my-store.ts");
  cpSync(codePath("scripts/cli/new-project/my-store.ts"), file);
  const terminal = recordingTerminal();
  const flags = ["--allow", relative(".", file), "--folder", relative(".", join(folder, "answers"))];
  assert.equal(await runCli(["mcp", "--print-config", ...flags], terminal), 0, terminal.written.err);
  const { command, args } = JSON.parse(terminal.written.out).mcpServers.protolab;
  assert.equal(realpathSync(command), realpathSync(process.execPath));
  const program = codePath("scripts/protolab.mjs");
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
