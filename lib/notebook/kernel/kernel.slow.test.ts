/**
 * Tests the kernel through a Jupyter client. Most tests share one real kernel, in a project that imports a
 * package by name.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { codePath } from "../../files/package-paths.ts";
import { KernelClient, KernelDied, PORT_TAKEN } from "./client.ts";
import { channelAddress, type WireContent, type WireMessage } from "./jupyter-wire.ts";
import { loadZeroMq } from "./zeromq.ts";

const fixtures = codePath("lib/notebook/fixtures/");
const project = realpathSync(mkdtempSync(join(tmpdir(), "protolab-kernel-test-")));
mkdirSync(join(project, "notebooks", "deep"), { recursive: true });
mkdirSync(join(project, "node_modules"));
writeFileSync(join(project, "package.json"), '{"name": "p", "private": true}');
symlinkSync(join(fixtures, "typed-package"), join(project, "node_modules", "typed-package"), "junction");
// Mimic Protolab's own layout: a workspace package whose files import each other with `.ts` specifiers.
mkdirSync(join(project, "lib"));
writeFileSync(
  join(project, "lib", "package.json"),
  '{"name": "inside", "main": "./index.ts", "types": "./index.ts"}',
);
writeFileSync(join(project, "lib", "index.ts"), 'export { twice } from "./twice.ts";\n');
writeFileSync(join(project, "lib", "twice.ts"), "export const twice = (x: number): number => 2 * x;\n");
symlinkSync(join(project, "lib"), join(project, "node_modules", "inside"), "junction");
writeFileSync(join(project, "words.json"), '["a", "bc"]');
mkdirSync(join(project, "node_modules", "slow-package"));
writeFileSync(
  join(project, "node_modules", "slow-package", "package.json"),
  '{"name": "slow-package", "main": "./index.js"}',
);
writeFileSync(
  join(project, "node_modules", "slow-package", "index.js"),
  "for (const end = Date.now() + 400; Date.now() < end; ); exports.loaded = 1;",
);
after(() => rmSync(project, { recursive: true, force: true }));

describe("a kernel", { timeout: 600_000 }, () => {
  let kernel: KernelClient;
  let messages: WireMessage[] = [];
  before(async () => {
    // Start in the notebook's folder, as Jupyter and VS Code do.
    const transport = process.platform === "win32" ? "tcp" : "ipc";
    kernel = await KernelClient.start({ folder: join(project, "notebooks", "deep"), transport });
    kernel.onMessage = (message) => messages.push(message);
    const imported = await kernel.execute(
      'import { cellSignal, displayBundle, halved, metres, progressDisplay, type Length } from "typed-package";\n' +
        "let long: Length = metres(10); const fixed = 3; let nodes = 5;",
    );
    assert.equal(imported["status"], "ok", JSON.stringify(imported));
  });
  after(async () => kernel.shutdown());

  const run = async (code: string): Promise<WireContent> => {
    messages = [];
    return kernel.execute(code);
  };
  const of = (type: string): WireContent[] =>
    messages.filter(({ header }) => header.msg_type === type).map(({ content }) => content);
  const printed = (name = "stdout"): string =>
    of("stream")
      .filter((content) => content["name"] === name)
      .map((content) => content["text"])
      .join("");
  const result = (): unknown => of("execute_result").map((content) => content["data"])[0];

  test("imports a TypeScript package by name with its types, and runs in the project root", async () => {
    await run("console.log(halved(long), process.cwd())");
    assert.equal(printed(), `5 ${project}\n`);
    const reply = await run("const wrong: string = halved(long);");
    assert.deepEqual(
      [reply["status"], reply["ename"], reply["evalue"]],
      ["error", "TypeScriptError", "Type 'Length' is not assignable to type 'string'."],
    );
  });

  test("imports a package whose sources are inside the project", async () => {
    const reply = await run('import { twice } from "inside"; twice(4)');
    assert.deepEqual([reply["evalue"], result()], [undefined, { "text/plain": "8" }]);
    assert.equal((await run("const wrong: string = twice(1)"))["ename"], "TypeScriptError");
  });

  test("reports the fingerprints of the files that a cell reads, and rereads changed files", async () => {
    writeFileSync(join(project, "rates.json"), "[1]");
    writeFileSync(join(project, "times.csv"), "1\n");
    const code =
      'import rates from "./rates.json"; import { readFileSync as read } from "node:fs"; read("times.csv", "utf8") + rates[0]';
    const first = (await run(code))["files"] as Readonly<Record<string, string>>;
    assert.deepEqual(Object.keys(first), ["rates.json", "times.csv"]);
    assert.deepEqual((await run("1"))["files"], {});
    writeFileSync(join(project, "rates.json"), "[2]");
    const second = (await run(code))["files"] as Readonly<Record<string, string>>;
    assert.deepEqual(result(), { "text/plain": "1\n2" });
    assert.notEqual(second["rates.json"], first["rates.json"]);
    assert.equal(second["times.csv"], first["times.csv"]);
  });

  test("lists stale cells under the cell that changed, for frontends that send cell IDs", async () => {
    const cells = ["const size = 2;", "const double = 2 * size; double", "double + 1"];
    messages = [];
    const counts: unknown[] = [];
    const execute = async (cell: number, code = cells[cell]): Promise<void> => {
      const content = { code, silent: false, store_history: true, stop_on_error: true };
      const metadata = { cellId: `cell-${cell}` };
      counts[cell] = (await kernel.request("execute_request", content, () => {}, metadata))[
        "execution_count"
      ];
    };
    const lines = (): unknown[] =>
      messages
        .filter(({ header }) => header.msg_type.endsWith("display_data"))
        .map(({ content }) => (content["data"] as Readonly<Record<string, unknown>>)["text/plain"]);
    for (const cell of cells.keys()) await execute(cell);
    assert.deepEqual(lines(), []);
    await execute(0, "const size = 3;");
    const said = [`Out of date: [${counts[1]}], [${counts[2]}]`];
    assert.deepEqual(lines(), said);
    await execute(1);
    assert.deepEqual(lines(), [...said, `Out of date: [${counts[2]}]`]);
    await execute(2);
    assert.deepEqual(lines().at(-1), "");
  });

  test("counts executions and publishes execute_input before running a cell", async () => {
    const first = await run("1 + 1");
    const [input] = of("execute_input");
    assert.deepEqual(input, { code: "1 + 1", execution_count: first["execution_count"] });
    assert.deepEqual(
      messages.map(({ header, content }) => content["execution_state"] ?? header.msg_type),
      ["busy", "execute_input", "execute_result", "idle"],
    );
    const second = await run("2");
    assert.equal(second["execution_count"], Number(first["execution_count"]) + 1);
  });

  test("reports busy when a cell starts rather than when it arrives, and counts only stored cells", async () => {
    messages = [];
    const ask = (code: string, more: WireContent = {}): Promise<WireContent> =>
      kernel.request("execute_request", { code, silent: false, ...more });
    const replies = await Promise.all([
      ask("await new Promise((done) => setTimeout(done, 50)); 'first'"),
      ask("'second'", { store_history: false }),
      ask("'third'"),
      ask("'silent'", { silent: true }),
    ]);
    const count = Number(replies[0]!["execution_count"]);
    assert.deepEqual(
      replies.map((reply) => Number(reply["execution_count"]) - count),
      [0, 0, 1, 1],
    );
    const parents = messages.map(({ parent }) => parent.msg_id);
    assert.equal(new Set(parents).size, 4);
    assert.ok(
      parents.every((id, i) => i === 0 || id === parents[i - 1] || !parents.slice(0, i).includes(id)),
      "each cell's messages are contiguous",
    );
    messages = [];
    const running = kernel.execute("await new Promise((done) => setTimeout(done, 100))");
    while (of("execute_input").length === 0) await delay(5);
    await kernel.request("kernel_info_request", {});
    await running;
    const states = of("status").map((content) => content["execution_state"]);
    assert.deepEqual(
      states,
      ["busy", "busy", "idle", "busy", "idle"],
      "busy again after replying to another request",
    );
  });

  test("destructuring with defaults assigns to variables of this cell and earlier ones", async () => {
    await run("let q = 1, r = 1; ({ q = 3 } = {} as { q?: number }); console.log(q)");
    assert.equal(printed(), "3\n");
    await run("({ q = 4, r = 5 } = { r: 6 } as { q?: number; r?: number }); console.log(q, r)");
    assert.equal(printed(), "4 6\n");
  });

  test("evaluates user_expressions", async () => {
    messages = [];
    const user_expressions = { sum: "seen + 1", object: "{ seen }", none: "undefined", wrong: "nope" };
    const code = "const seen = 41";
    const reply = await kernel.request("execute_request", { code, silent: false, user_expressions });
    const { sum, object, none, wrong } = reply["user_expressions"] as Record<string, WireContent>;
    const text = (value: string): WireContent => ({
      status: "ok",
      data: { "text/plain": value },
      metadata: {},
    });
    assert.deepEqual([sum, object, none], [text("42"), text("{ seen: 41 }"), text("undefined")]);
    assert.deepEqual([wrong["status"], wrong["evalue"]], ["error", "Cannot find name 'nope'."]);
    assert.deepEqual([of("execute_result"), of("error")], [[], []]);
    const next = await run("seen");
    assert.equal(next["execution_count"], Number(reply["execution_count"]) + 1);
  });

  test("a compile error reports its position in the original source", async () => {
    await run("const a = 1;\nlet text: string = { fixed, nodes } && 7; nope(1)");
    const [error] = of("error");
    assert.deepEqual(error, {
      ename: "TypeScriptError",
      evalue: "Type 'number' is not assignable to type 'string'.",
      traceback: [
        "cell:2:5 Type 'number' is not assignable to type 'string'.",
        "    let text: string = { fixed, nodes } && 7; nope(1)",
        "        ^",
        "cell:2:43 Cannot find name 'nope'.",
        "    let text: string = { fixed, nodes } && 7; nope(1)",
        `    ${" ".repeat(42)}^`,
        "Hint: Run the cell that declares nope first. A cell that does not compile declares nothing.",
      ],
    });
    await run("const box: { deep: { wide: number } } = { deep: { wide: 'x' as string | number } };");
    assert.deepEqual((of("error")[0]!["traceback"] as string[]).slice(0, 2), [
      "cell:1:51 Type 'string | number' is not assignable to type 'number'.",
      "  Type 'string' is not assignable to type 'number'.",
    ]);
    await run("const c = ;");
    assert.equal(of("error")[0]!["evalue"], "Expression expected.");
  });

  test("a thrown error keeps its name, message, cause, and library stack frames", async () => {
    const reply = await run("halved(metres(-1))");
    const [error] = of("error");
    assert.equal(error!["ename"], "RangeError");
    assert.equal(error!["evalue"], "length must be >= 0, got -1");
    const trace = (error!["traceback"] as string[]).join("\n");
    assert.match(trace, /at .*halved \(.*length\.ts:12:\d+\)\n +at cell/);
    assert.doesNotMatch(trace, /tslab|kernel[\\/]cell|node:internal/);
    assert.equal(reply["status"], "error");
    await run('throw new Error("outer", { cause: new TypeError("inner") })');
    assert.match((of("error")[0]!["traceback"] as string[]).join("\n"), /\[cause\]: TypeError: inner/);
    await run('throw "a text"');
    assert.deepEqual(of("error")[0], { ename: "Thrown", evalue: "a text", traceback: ["Thrown: a text"] });
    await run("await Promise.reject(new RangeError('awaited'))");
    assert.equal(of("error")[0]!["ename"], "RangeError");
  });

  test("assigns to let, rejects const, and shows no result for an assignment", async () => {
    await run("nodes = 7;");
    assert.equal(result(), undefined);
    await run("nodes");
    assert.deepEqual(result(), { "text/plain": "7" });
    await run("fixed = 4");
    assert.equal(of("error")[0]!["evalue"], "Cannot assign to 'fixed' because it is a constant.");
  });

  test("shorthand properties and destructuring work with variables of earlier cells", async () => {
    await run("nodes = 7;");
    await run("let other = 1; ({ fixed, nodes, long: { nodes } })");
    assert.deepEqual(result(), { "text/plain": "{ fixed: 3, nodes: 7, long: { nodes: 7 } }" });
    await run("({ nodes } = { nodes: 11 }); const { length } = 'abc'; console.log(nodes, length)");
    assert.equal(printed(), "11 3\n");
    await run("const nested = { inner: { size: 5 } };");
    await run("const { inner: { size: renamed } } = nested; console.log(renamed)");
    assert.equal(printed(), "5\n");
  });

  test("Node's streams and iterators have their types", async () => {
    await run(
      'import { createInterface } from "node:readline"; import { Readable } from "node:stream";\n' +
        "for await (const line of createInterface({ input: Readable.from(['a=1']) }))\n" +
        "  for (const [key, value] of new URLSearchParams(line)) console.log(key.toUpperCase(), value);",
    );
    assert.equal(printed() + String(of("error")[0]?.["evalue"] ?? ""), "A 1\n");
  });

  test("supports modern JavaScript syntax and built-ins", async () => {
    await run(
      'import words from "./words.json" with { type: "json" }; import { halved as half } from "typed-package"\nwith {}\n' +
        "const sorted = [3, 1, 2].toSorted(), odd = Object.groupBy([1, 2, 3], (n) => n % 2 ? 'odd' : 'even').odd;" +
        "for await (const word of words) console.log(word, sorted, odd!.length, [1, 2].findLast((n) => n < 2), Map.groupBy(words, (w) => w.length).size);",
    );
    assert.equal(
      printed() + String(of("error")[0]?.["evalue"] ?? ""),
      "a [ 1, 2, 3 ] 2 1 2\nbc [ 1, 2, 3 ] 2 1 2\n",
    );
    assert.equal((await run("const wrong: string = [1].toSorted()[0]"))["ename"], "TypeScriptError");
    await run(
      "const open = (name: string) => ({ name, [Symbol.dispose]() { console.log('end of', name); } });\n" +
        "using top = open('top'); { using a = open('a'); using b = open('b'); console.log(a.name, b.name, top.name); }\n" +
        "const early = () => { using c = open('c'); return c.name; }; console.log(early());",
    );
    assert.equal(
      printed() + String(of("error")[0]?.["evalue"] ?? ""),
      "a b top\nend of b\nend of a\nend of c\nc\nend of top\n",
    );
    await run("const kept = open('kept');");
    await run("using kept = open('never'); nope()");
    assert.equal(printed(), "", "a cell that fails to compile does not dispose of another cell's value");
  });

  test("earlier functions see variables that a later cell assigns or redeclares", async () => {
    await run(
      "let members = 5, [zone] = ['a']; const quorum = () => Math.floor(members / 2) + 1;" +
        "const grow = () => { members += 2; return zone; };",
    );
    await run("members = 9; zone = 'b'; console.log(quorum(), grow(), members, quorum())");
    assert.equal(printed(), "5 b 11 6\n");
    await run(
      "let members = 3; const half = () => members / 2; console.log(quorum(), grow(), members, half())",
    );
    assert.equal(printed(), "2 b 5 2.5\n");
    await run("members++; console.log(quorum(), half())");
    assert.equal(printed(), "4 3\n");
    await run("throw new Error('before'); let members = 1;");
    await run("members");
    assert.deepEqual(result(), { "text/plain": "6" });
  });

  test("batches 20,000 printed lines into few messages, in order", async () => {
    await run("for (let i = 0; i < 20_000; i++) console.log(i);");
    const expected = Array.from({ length: 20_000 }, (_, i) => `${i}\n`).join("");
    assert.ok(printed() === expected, `${printed().length} of ${expected.length} characters came`);
    assert.ok(of("stream").length < 1000, `${of("stream").length} messages`);
  });

  test("invokes write callbacks, joins split UTF-8 characters, and keeps stdout and stderr in order", async () => {
    await run(
      'await new Promise((done) => process.stdout.write("a", done)); process.stdout.write("b", "utf8");' +
        "process.stdout.write(new Uint8Array([0xc3])); process.stdout.write(new Uint8Array([0xa9]));" +
        'console.error("e"); console.log("c");',
    );
    assert.deepEqual(
      of("stream").reduce<string[]>((all, { name, text }) => {
        if (all.at(-1)?.startsWith(String(name))) all.push(all.pop()! + String(text));
        else all.push(`${name}:${text}`);
        return all;
      }, []),
      ["stdout:abé", "stderr:e\n", "stdout:c\n"],
    );
  });

  test("queues outputs when a loop produces more than the socket accepts at once", async () => {
    const reply = await run('for (let i = 0; i < 1500; i++) displayBundle({ "text/plain": String(i) });');
    assert.equal(reply["status"], "ok", String(reply["evalue"]));
    assert.deepEqual(
      of("display_data").map(({ data }) => (data as Record<string, unknown>)["text/plain"]),
      Array.from({ length: 1500 }, (_, i) => `${i}`),
    );
  });

  test("displays bundles, figures, and rich values", async () => {
    const figure = '{ data: [{ type: "bar", y: [1] }], layout: { title: { text: "T" } } }';
    await run(
      `displayBundle({ "text/html": "<b>x</b>", "text/plain": "x", "image/png": new Uint8Array([1, 2]) });`,
    );
    assert.deepEqual(of("display_data")[0]!["data"], {
      "text/html": "<b>x</b>",
      "text/plain": "x",
      "image/png": "AQI=",
    });
    await run(`(${figure})`);
    const { "text/html": page, ...others } = result() as Record<string, unknown>;
    assert.ok(String(page).startsWith("<iframe sandbox"));
    assert.deepEqual(others, {
      "application/vnd.plotly.v1+json": { data: [{ type: "bar", y: [1] }], layout: { title: { text: "T" } } },
      "text/plain": "Figure: T",
    });
    await run('({ [Symbol.for("Jupyter.display")]: async () => ({ "text/markdown": "*x*" }) })');
    assert.deepEqual(result(), { "text/markdown": "*x*" });
    await run('({ [Symbol.for("Jupyter.display")]: async () => { throw new RangeError("no picture"); } })');
    assert.equal(of("error")[0]!["evalue"], "no picture");
    await run('import { display } from "tslab"; display.html("<i>own</i>")');
    assert.deepEqual(of("display_data")[0]!["data"], { "text/html": "<i>own</i>" });
  });

  test("a progress line updates in place, even from a later cell", async () => {
    await run('const line = progressDisplay(); line.update("1 of 3"); line.update("too soon");');
    const shown = of("display_data")[0]!;
    await run('line.done("3 of 3")');
    const [changed] = of("update_display_data");
    assert.deepEqual(
      [shown["data"], changed!["data"]],
      [{ "text/plain": "1 of 3" }, { "text/plain": "3 of 3" }],
    );
    assert.deepEqual(changed!["transient"], shown["transient"]);
  });

  test("late exceptions go to stderr and do not kill the kernel", async () => {
    await run(
      'setTimeout(() => { throw new Error("late"); }, 5); void Promise.reject(new RangeError("floating"));',
    );
    await run("await new Promise((done) => setTimeout(done, 60))");
    await run("1");
    await run('setTimeout(() => { throw "a text"; }, 1); await new Promise((done) => setTimeout(done, 40));');
    assert.match(printed("stderr"), /^UncaughtException: 'a text'$/m);
  });

  test("late exceptions show the thrown error without kernel frames", async () => {
    await run(
      'setTimeout(() => { throw new Error("late"); }, 5); void Promise.reject(new RangeError("floating"));' +
        "await new Promise((done) => setTimeout(done, 60))",
    );
    assert.match(printed("stderr"), /^UnhandledRejection: RangeError: floating$/m);
    assert.match(printed("stderr"), /^UncaughtException: Error: late$/m);
    assert.doesNotMatch(printed("stderr"), /tslab/);
  });

  test("an error aborts the queued cells but not those sent after its reply", async () => {
    messages = [];
    const failing = kernel.execute("await new Promise((r) => setTimeout(r, 20)); throw new Error('first')");
    const queued = kernel.execute("'must not run'");
    assert.equal((await failing)["status"], "error");
    assert.equal((await kernel.execute("'runs'"))["status"], "ok");
    assert.equal((await queued)["status"], "aborted");
    assert.deepEqual(result(), { "text/plain": "runs" });
  });

  /** Runs `work` with a 120 s timeout. On timeout, kills the kernel so that the test process can exit. */
  const inTime = async <T>(what: string, work: (late: AbortSignal) => Promise<T>): Promise<T> => {
    const late = new AbortController();
    const limit = delay(120_000, undefined, { signal: late.signal }).then(() => {
      kernel.kill();
      throw new Error(`timed out after 120 s waiting for ${what}`);
    });
    limit.catch(() => {});
    return Promise.race([work(late.signal), limit]).finally(() => late.abort());
  };

  test("can be interrupted in a blocking loop or an await, and keeps running", async () => {
    for (const wait of ["for (;;) {}", "await new Promise(() => setInterval(() => {}, 1000))"]) {
      messages = [];
      const running = kernel.execute(`console.log("in"); ${wait}`);
      running.catch(() => {}); // It rejects if the kernel is killed on timeout.
      // Interrupt only once the cell is running, and do so repeatedly. Node drops a signal that arrives just
      // as the cell starts to await, while the signal handler is being restored.
      await inTime(`${wait}: its output`, async (late) => {
        while (printed() === "" && !late.aborted) await delay(10);
      });
      const again = setInterval(() => kernel.interrupt(), 100);
      const reply = await inTime(`${wait}: its reply`, () => running).finally(() => clearInterval(again));
      assert.equal(reply["ename"], "Interrupted", wait);
      // The last interrupt may still be in flight. On a busy machine, it stops this cell instead of the next.
      await delay(100);
      await kernel.execute("await new Promise((done) => setTimeout(done, 100))");
    }
    assert.equal((await run("1"))["status"], "ok");
  });

  /** Runs a cell and, once it publishes a `begun` message, interrupts it repeatedly until it replies. */
  const stopped = async (
    code: string,
    begun: "execute_input" | "stream" = "stream",
  ): Promise<WireContent> => {
    messages = [];
    const running = kernel.execute(code);
    running.catch(() => {});
    while (of(begun).length === 0) await delay(5);
    const again = setInterval(() => kernel.interrupt(), 50);
    const reply = await inTime(code, () => running).finally(() => clearInterval(again));
    // The last interrupt may still be in flight. Let it stop a spare cell instead of the next one.
    await delay(100);
    const published = [...messages];
    await kernel.execute("await new Promise((done) => setTimeout(done, 100))");
    messages = published;
    return reply;
  };

  test("an interrupt cancels a cell's awaits, timers, loops, and studies", async () => {
    await run(
      "let mark = '', ticks = 0; const work = async (ms: number) => { await pause(ms); mark = 'worked'; }; function pause(ms: number) { return new Promise((done) => setTimeout(done, ms)); }",
    );
    const reply = await stopped(
      "console.log('in'); setInterval(() => { ticks++; }, 5); setTimeout(() => { mark = 'timer'; }, 150); void work(150);" +
        "const signal = cellSignal(); signal!.addEventListener('abort', () => console.log('study stopped'));" +
        "try { await work(600_000); } catch { await pause(0); mark = 'caught'; } mark = 'ran on';",
    );
    assert.equal(reply["ename"], "Interrupted");
    assert.equal(printed(), "in\nstudy stopped\n");
    await run("mark = 'later'; ticks = 0; await pause(200); console.log(mark, ticks)");
    assert.equal(printed() + printed("stderr"), "later 0\n");
    for (const loop of [
      "for (;;) {}",
      "while (true) ;",
      "do {} while (true)",
      "for await (const x of (async function* () { for (;;) yield 1; })()) ;",
    ])
      assert.equal((await stopped(`console.log("in"); await 0; ${loop}`))["ename"], "Interrupted", loop);
  });

  test("an interrupt during compilation or import does not leave a module half loaded", async () => {
    assert.equal(
      (await stopped('import { loaded } from "slow-package"; for (;;) {}', "execute_input"))["ename"],
      "Interrupted",
    );
    await run('import { loaded } from "slow-package"; loaded');
    assert.deepEqual(result(), { "text/plain": "1" });
  });

  test("handles info, completion, inspection, and is_complete requests", async () => {
    const info = await kernel.request("kernel_info_request", {});
    assert.deepEqual(
      [info["status"], info["implementation"], (info["language_info"] as { name: string }).name],
      ["ok", "protolab", "typescript"],
    );
    const { matches } = await kernel.request("complete_request", { code: "nod", cursor_pos: 3 });
    assert.ok((matches as string[]).includes("nodes"));
    // Positions count code points. The emoji is one code point but two UTF-16 code units.
    const afterEmoji = await kernel.request("complete_request", { code: "'😀' + nod + 1", cursor_pos: 9 });
    assert.deepEqual([afterEmoji["cursor_start"], afterEmoji["cursor_end"]], [6, 9]);
    assert.ok((afterEmoji["matches"] as string[]).includes("nodes"));
    const seen = await kernel.request("inspect_request", { code: "long", cursor_pos: 2, detail_level: 0 });
    assert.deepEqual(seen["data"], { "text/plain": "let long: Length" });
    // Documentation is read only now, because cells compile faster without it.
    const help = await kernel.request("inspect_request", { code: "process.cwd", cursor_pos: 10 });
    assert.match(JSON.stringify(help["data"]), /current working directory/);
    assert.deepEqual(await kernel.request("is_complete_request", { code: "if (x) {" }), {
      status: "incomplete",
      indent: "  ",
    });
    assert.deepEqual(await kernel.request("comm_info_request", {}), { status: "ok", comms: {} });
  });

  test("returns its history and closes unknown comms", async () => {
    const { execution_count: line } = await run("'first of two'");
    await run("'second of two'; 7");
    const ask = async (content: WireContent): Promise<unknown> =>
      (await kernel.request("history_request", { output: false, raw: true, ...content }))["history"];
    const first = Number(line);
    const second = Number(line) + 1;
    assert.deepEqual(await ask({ hist_access_type: "tail", n: 1 }), [[0, second, "'second of two'; 7"]]);
    assert.deepEqual(await ask({ hist_access_type: "range", session: 0, start: first, stop: second }), [
      [0, first, "'first of two'"],
    ]);
    assert.deepEqual(await ask({ hist_access_type: "search", pattern: "*of two*", output: true }), [
      [0, first, ["'first of two'", "first of two"]],
      [0, second, ["'second of two'; 7", "7"]],
    ]);
    messages = [];
    const asked = { comm_id: "c1", target_name: "unknown", data: {} };
    void kernel.request("comm_open", asked).catch(() => {});
    while (of("status").length < 2) await delay(5);
    assert.deepEqual(of("comm_close"), [{ comm_id: "c1", data: {} }]);
  });

  test("echoes heartbeats while a cell blocks the main thread", async () => {
    const heart = new (loadZeroMq().Dealer)({ linger: 0 });
    heart.connect(channelAddress(kernel.connection, "hb"));
    messages = [];
    const running = kernel.execute("console.log('in'); for (;;) {}");
    running.catch(() => {});
    while (printed() === "") await delay(5);
    await heart.send(["", "ping"]);
    const beat = await inTime("heartbeat", async () => {
      for await (const frames of heart) return frames.map(String);
      return [];
    });
    assert.deepEqual(beat, ["", "ping"]);
    heart.close();
    kernel.interrupt();
    assert.equal((await running)["ename"], "Interrupted");
  });
});

describe("startup and shutdown", { concurrency: 2, timeout: 600_000 }, () => {
  test("retries with new ports if one is taken during startup", async () => {
    const marker = join(project, "first-attempt");
    const kernel = await KernelClient.start({
      folder: project,
      launcher: join(fixtures, "first-attempt-fails.cjs"),
      environment: { FIRST_ATTEMPT_MARKER: marker },
    });
    assert.equal((await kernel.execute("1"))["status"], "ok");
    // The process briefly outlives its sockets. An interrupt during that time must do nothing.
    kernel.kill();
    kernel.interrupt();
    await kernel.shutdown();
  });

  test("exits with PORT_TAKEN if a port is in use, even if the control thread starts late", async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as { port: number };
    const file = join(project, "connection.json");
    const marker = join(project, "second-thread");
    const ports = { shell_port: port, iopub_port: port, stdin_port: port, control_port: port, hb_port: port };
    writeFileSync(file, JSON.stringify({ ...ports, transport: "tcp", ip: "127.0.0.1", key: "k" }));
    const child = spawn(process.execPath, [join(fixtures, "late-thread.cjs"), file], {
      cwd: project,
      env: { ...process.env, LATE_THREAD_MARKER: marker },
      stdio: "ignore",
    });
    const end = await new Promise((resolve) => child.on("exit", (code, signal) => resolve(signal ?? code)));
    server.close();
    assert.equal(end, PORT_TAKEN);
    assert.ok(existsSync(marker), "the process exited before the control thread closed its sockets");
  });

  test("reports other startup failures without retrying", async () => {
    const launcher = join(project, "broken.cjs");
    writeFileSync(launcher, 'process.stderr.write("no such thing"); process.exit(7);');
    await assert.rejects(KernelClient.start({ folder: project, launcher }), (error) => {
      assert.ok(error instanceof KernelDied);
      assert.equal(error.message, "the kernel exited (exit code 7): no such thing");
      return true;
    });
  });

  test("a blocked kernel exits when its parent is killed", {
    skip: process.platform === "win32",
  }, async () => {
    const starter = spawn(process.execPath, ["--import", "tsx", join(fixtures, "orphan.ts")], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const pid = await new Promise<number>((resolve) => {
      starter.stdout.on("data", (chunk: Buffer) => resolve(Number(chunk.toString())));
    });
    const alive = (): boolean => {
      try {
        return process.kill(pid, 0);
      } catch {
        return false;
      }
    };
    assert.ok(pid > 0 && alive());
    starter.kill("SIGKILL");
    const end = Date.now() + 120_000;
    while (alive() && Date.now() < end) await new Promise((resolve) => setTimeout(resolve, 100));
    assert.equal(alive(), false);
  });
});
