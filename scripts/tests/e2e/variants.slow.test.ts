/** Tests the manual's variants and client protocol, and the tools that debug a user's protocol. */

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codePath } from "../../../lib/files/package-paths.ts";
import { closeWorkers } from "../../../lib/runs/threads.ts";
import { costly } from "../../../lib/slow.fixture.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { snippets } from "../../tools/docs/snippets.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab variants ä-"));
after(() => rmSync(folder, { recursive: true, force: true }));
after(closeWorkers);

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const [weighted, coded, collector] = ["weighted.ts", "coded.ts", "collector.ts"].map((name) =>
  saved(name, snippets().find(({ code }) => code.startsWith(`// ${name}`))?.code ?? ""),
);
const protocolFile = (name: string, fields: string): string =>
  saved(
    `${name}.ts`,
    `import { defineProtocol } from "protolab";\n\nexport const p = defineProtocol({ name: "${name}", boot: () => ({}),\n${fields} });`,
  );

async function run(line: string, file: string, ...more: string[]): Promise<string> {
  const terminal = recordingTerminal();
  const [command, ...words] = line.split(" ");
  const workers = line.includes("--workers") ? [] : ["--workers", "1"];
  const code = await runCli([command, file, ...words, ...more, ...workers, "--quiet"], terminal);
  return `exit ${code}\n${terminal.written.err}${terminal.written.out}`;
}

const SHORT = "seed=1 operations=200 warmUp=20 runs=5";
const PAIRS =
  "A,B,20 A,C,60 A,D,100 A,E,160 B,C,50 B,D,90 B,E,150 C,D,70 C,E,120 D,E,80 X,A,40 X,B,30 X,C,44 X,D,84 X,E,140";
const matrix = saved("sites.csv", `from,to,rtt_ms\n${PAIRS.replaceAll(" ", "\n")}\n`);
const REGIONS = [`rttMatrix=${matrix}`, "within=1ms", "place=A=1,B=1,C=1,D=1,E=1,X=0"];

test("the examples match latencies computed by hand across five regions", async () => {
  const onWorkers = await run(`sweep --over rate=200/s ${SHORT} --workers 2`, weighted, ...REGIONS);
  assert.match(onWorkers, /^exit 0\nweighted-raft.* 200 +20\.0\d/s);
  assert.match(
    await run(`sweep --over k=3 payload=300kB rate=2/s transport=ideal ${SHORT}`, coded, ...REGIONS),
    // 102.4 ms from the leader, and 2.4 ms in which the write reaches it.
    /\n3 +104\.8/,
  );
  const fromX = `sweep --over rate=20/s clients=X ${SHORT}`;
  assert.match(await run(fromX, collector, ...REGIONS), / 20 +44\.0\d/);
  const split = await run(
    `${fromX} by=tag timeout=1s`,
    collector,
    ...REGIONS,
    "--fault",
    "crash node=1 at=5s",
  );
  assert.match(split, /fast path.*slow path.* 44\.0.* 384\.0/s);
});

test("the examples pass check", async () => {
  for (const file of [weighted, coded, collector])
    assert.match(await run("check --nodes 5 --walks 200 --schedules 3", file), /^exit 0/);
});

test("the template pays for the payloads that it writes to disk", async () => {
  const store = saved("my-store.ts", readFileSync(codePath("scripts/cli/new-project/my-store.ts"), "utf8"));
  const settings = "payload=100kB fsync=1ms diskBandwidth=10MB/s transport=ideal";
  assert.match(await run(`sweep --over rate=1/s ${settings} clients=leader ${SHORT}`, store), / 1 +12\.[34]/);
});

costly("a dropped request fails check, and is explained", async () => {
  const file = protocolFile(
    "hung",
    `answers: "none", request: (_, op, c) => c.send(1, { kind: "go", op }),
    messages: { go: (_, { op }, from, c) => op.id % 10 === 9 || c.reply(op, op.id) }`,
  );
  const warning = /request 9 was never answered, and no message or timer is pending.*go \{op: write 9\}/;
  for (const load of ["rate=100/s", "arrivals=closed:2"])
    assert.match(await run(`sweep --over ${load} ${SHORT}`, file), warning);
  assert.match(
    await run("check --walks 5 --schedules 1", file),
    /^exit 1\nhung fails without faults: 12 of 120/,
  );
  const events = / 9 of key .* got no reply.*node 1: go \{op: \w+ 9\}.*state: \{\}/s;
  const diagram = join(folder, "hung.svg");
  assert.match(await run("check --schedule none --diagram", file, diagram), events);
  assert.match(readFileSync(diagram, "utf8"), /hung: \w+ 9/);
  assert.match(await run(`explain ${SHORT}`, file), events);
  assert.match(await run(`explain ${SHORT} --request 3`, file), /write 3 .* took .*reply write 3/s);
  assert.match(await run("explain --request last", file), /^exit 2.*must be slowest/s);
});

test("a message that its sender or receiver changes fails check, and a study warns", async () => {
  for (const [name, sender, receiver] of [
    ["by-sender", "seen.add(0);", ""],
    ["by-receiver", "", "seen.add(1);"],
  ]) {
    const file = protocolFile(
      name,
      `answers: "none", request(_, op, c) { const seen = new Set(); c.broadcast({ kind: "go", op, seen }); ${sender} },
      messages: { go(_, { op, seen }, from, c) { ${receiver} c.reply(op, op.id); } }`,
    );
    assert.match(
      await run(`sweep --over rate=10/s ${SHORT}`, file),
      /Warning: field seen of message go changed/,
    );
    assert.match(
      await run("check --walks 5 --schedules 2", file),
      /^exit 1.* 5 violations.*field seen.* 2 violations/s,
    );
    for (const replay of ["--seed", "--schedule"])
      assert.match(await run(`check ${replay} 0 --explain`, file), /field seen of message go.*broadcast go/s);
  }
});

test("an invalid history is explained by the first invalid reply", async () => {
  const file = protocolFile(
    "forgetful",
    'request: (_, op, c) => c.reply(op, op.kind === "read" ? -1 : op.id), messages: {}',
  );
  assert.match(await run("check --schedule 0 --explain", file), /history.*reply read \d+ with -1/s);
});

test("stack traces point into the user's file, and an exception is explained", async () => {
  const file = protocolFile(
    "where",
    'request() { throw new Error(new Error().stack.split("\\n")[1]); }, messages: {}',
  );
  assert.match(await run(`simulate ${SHORT}`, file), /where\.ts:4: request must not throw.*where\.ts:4:\d+/);
  assert.match(await run("check --schedule 0 --explain", file), /the last \d+ events.*: request \w+ 0/s);
});

test("a study gives each tag's fraction, and warns of free payloads and of clients on a node", async () => {
  const line = `sweep --over rate=20/s payload=1MB by=tag ${SHORT}`;
  const honest = await run(line, `raft,${collector}`);
  assert.match(honest, /fraction of fast path.*client handlers of collector save no trip/s);
  assert.doesNotMatch(honest, /for free/);
  const text = readFileSync(collector, "utf8")
    .replace("message.operation.bytes", "0")
    .replace('"collector"', '"free"');
  assert.match(await run(`${line} readShare=0.5`, saved("free.ts", text)), /payload of writes or reads/);
});

test("an explanation shows the crash and the retry that delayed a request", async () => {
  const line = `explain rtt=10ms retry=200ms rate=50/s --request slowest ${SHORT} --fault`;
  assert.match(
    await run(line, "raft", "crash node=leader at=1s"),
    /node 0.*: is down.*sends write \d+ again/s,
  );
});

test("a protocol without durable state can be placed to survive a region", async () => {
  const store = saved("my-store.ts", readFileSync(codePath("scripts/cli/new-project/my-store.ts"), "utf8"));
  const line = "place nodes=3 clients=X rate=20/s --top 1 --survive";
  assert.match(await run(line, store, "1 region", REGIONS[0]), /^exit 0.*worst failure.*blocked/s);
});

test("an explanation names lost messages and the time that the client waited", async () => {
  const line = `explain rate=50/s timeout=30ms ${SHORT} --fault`;
  assert.match(
    await run(line, "raft", "loss probability=0.5"),
    /no reply within 30 ms.*its append.* is lost/s,
  );
});
