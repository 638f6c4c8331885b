/** Tests the server's access control and file handling in temporary folders. No kernel is started. */

import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { type IncomingHttpHeaders, request } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, before, test } from "node:test";
import { writeNotebook } from "../../notebook/notebook-file.fixture.ts";
import { notebookText } from "../../notebook/notebook-file.ts";
import { exploredNotebook } from "../explore/explored-notebook.ts";
import { readState } from "../explore/table.ts";
import type { ListedNotebook, OpenedNotebook } from "../messages.ts";
import { firstSentences, summarize } from "./notebook-list.ts";
import { COURSE, TOPICS } from "./notebook-topics.ts";
import { type Lab, startLab } from "./server.ts";

const outside = mkdtempSync(join(tmpdir(), "protolab-outside-"));
const folder = mkdtempSync(join(tmpdir(), "protolab-lab-"));
const notebook = exploredNotebook(readState("system=mmc"), [10, 20]);
const pages = async () => ({ "home.js": "1", "lab.css": "" });
let lab: Lab;
let cookie = "";

before(async () => {
  lab = await startLab({ folder, port: 0, pages });
  writeNotebook(join(folder, "queue.ipynb"), notebook);
  writeNotebook(join(outside, "secret.ipynb"), notebook);
  writeFileSync(join(folder, "broken.ipynb"), "{ no");
  symlinkSync(outside, join(folder, "link"));
  symlinkSync(join(outside, "secret.ipynb"), join(folder, "alias.ipynb"));
  symlinkSync(join(outside, "new.ipynb"), join(folder, "dangling.ipynb"));
});
after(async () => {
  await lab.close();
  for (const made of [folder, outside]) rmSync(made, { recursive: true, force: true });
});

interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

interface Asked {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

/** Sends a request to the test server. By default, it has the headers that a workbench page would send. */
function ask(path: string, { method = "GET", headers = {}, body }: Asked = {}): Promise<Reply> {
  const { port, host } = new URL(lab.address);
  const own = { host, cookie, ...(method === "GET" ? {} : { origin: `http://${host}` }), ...headers };
  return new Promise((resolve, reject) => {
    const sent = request({ host: "127.0.0.1", port, path, method, headers: own }, (response) => {
      let text = "";
      response.on("data", (chunk: Buffer) => {
        text += chunk.toString("utf8");
      });
      response.on("end", () =>
        resolve({ status: response.statusCode ?? 0, headers: response.headers, text }),
      );
    });
    sent.on("error", reject);
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

const open = async (path: string): Promise<OpenedNotebook> =>
  JSON.parse((await ask(`/api/notebook?path=${path}`)).text) as OpenedNotebook;

test("only the printed URL grants access", async () => {
  assert.equal((await ask("/")).status, 401);
  assert.equal((await ask("/?token=guess")).status, 401);
  const { pathname, search, host } = new URL(lab.address);
  const entry = await ask(`${pathname}${search}`);
  const [set] = entry.headers["set-cookie"] ?? [];
  assert.match(set, /^protolab-\d+=[\w-]{32}; HttpOnly; SameSite=Strict; Path=\/$/);
  assert.equal((await ask("/", { headers: { cookie: set.split(";")[0].replace(/.$/, "!") } })).status, 401);
  cookie = set.split(";")[0];
  assert.equal((await ask("/")).status, 200);
  const refused: readonly (readonly [string, Asked])[] = [
    ["DNS rebinding", { headers: { host: `evil.example:${host.split(":")[1]}` } }],
    ["another site", { headers: { origin: "http://evil.example" } }],
    ["another local server", { headers: { origin: "http://127.0.0.1:1" } }],
    ["a POST with an empty Origin", { method: "POST", headers: { origin: "" } }],
  ];
  for (const [what, asked] of refused) assert.equal((await ask("/", asked)).status, 403, what);
});

test("pages run only their own scripts, load nothing from other origins, and cannot be framed", async () => {
  const { headers, text } = await ask("/explore");
  const policy = String(headers["content-security-policy"]);
  for (const rule of ["default-src 'none'", "script-src 'self'", "frame-ancestors 'none'"])
    assert.ok(policy.includes(rule), rule);
  assert.doesNotMatch(policy, /unsafe-eval|https?:/);
  assert.doesNotMatch(text, /https?:/);
  assert.equal((await ask("/home.js")).text, "1");
  assert.equal((await ask("/server.ts")).status, 404);
});

test("the server survives clients that drop the connection while being rejected", async () => {
  const { port, host } = new URL(lab.address);
  const upgrade = [
    "GET /api/live?path=queue.ipynb HTTP/1.1",
    `Host: ${host}`,
    `Origin: http://${host}`,
    "Cookie: protolab=old",
    "Connection: Upgrade",
    "Upgrade: websocket",
    "Sec-WebSocket-Version: 13",
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
  ].join("\r\n");
  for (const text of [`${upgrade}\r\n\r\n`, "GET / HTTP/1.1\r\nHost: "]) {
    for (let tab = 0; tab < 10; tab++) {
      const socket = connect(Number(port), "127.0.0.1");
      const closed = new Promise((done) => socket.once("close", done));
      socket.on("error", () => {});
      await new Promise<void>((sent) => socket.write(text, () => sent()));
      if (tab % 2 === 0) await new Promise((later) => setImmediate(later));
      socket.resetAndDestroy();
      await closed;
    }
  }
  assert.equal((await ask("/")).status, 200);
});

test("paths outside the folder are rejected", async () => {
  const refused = {
    "../secret.ipynb": 403,
    "link/secret.ipynb": 403,
    "alias.ipynb": 403,
    "dangling.ipynb": 403,
    "/etc/passwd": 400,
  };
  for (const [path, status] of Object.entries(refused)) {
    for (const method of ["GET", "PUT"]) {
      const body = method === "PUT" ? { cells: [], head: "", seen: null } : undefined;
      const reply = await ask(`/api/notebook?path=${encodeURIComponent(path)}`, { method, body });
      assert.equal(reply.status, status, `${method} ${path}: ${reply.text}`);
    }
  }
  assert.equal(readFileSync(join(outside, "secret.ipynb"), "utf8"), notebookText(notebook));
});

test("Home lists notebooks by title, and explains why one cannot be opened", async () => {
  const { notebooks } = JSON.parse((await ask("/api/notebooks")).text) as { notebooks: ListedNotebook[] };
  const topics = notebooks.map(({ topic }) => topic).filter((topic, i, all) => topic !== all[i - 1]);
  assert.deepEqual(topics, ["In your folder", ...TOPICS]);
  const lessons = notebooks.filter(({ shipped }) => shipped).slice(0, COURSE.length);
  assert.deepEqual(
    lessons.map(({ path, title }) => [basename(path, ".ipynb"), Number.parseInt(title, 10)]),
    COURSE.map((name, i) => [name, i + 1]),
  );
  const own = notebooks.filter(({ shipped }) => !shipped);
  assert.deepEqual(
    own.map(({ path, title, broken }) => [path, title, broken]),
    [
      ["broken.ipynb", "broken.ipynb", true],
      ["queue.ipynb", "How long does a request take when servers share a queue?", false],
    ],
  );
  assert.match(own[0].answer, /^line 1: must be JSON/);
  const start = notebooks.find(({ path }) => path === "start-here.ipynb");
  assert.match(String(start?.answer), /^One round trip, plus [^.]*\.$/);
  for (const { path, shipped, picture } of notebooks)
    assert.equal(picture?.split(";")[0], shipped ? "data:image/svg+xml" : undefined, path);
  const copied = await ask("/api/copy", { method: "POST", body: { path: "start-here.ipynb" } });
  assert.deepEqual(JSON.parse(copied.text), { path: "start-here.ipynb" });
  assert.equal((await ask("/api/copy", { method: "POST", body: { path: "../README.md" } })).status, 404);
});

test("the copy of a shipped notebook does not depend on files that the user's folder lacks", async () => {
  await ask("/api/copy", { method: "POST", body: { path: "consensus/commit-latency.ipynb" } });
  assert.deepEqual((await open("commit-latency.ipynb")).files, {});
});

test("opening a shipped notebook again makes a new copy only if the earlier one has changed", async () => {
  const copy = async (): Promise<string> =>
    JSON.parse((await ask("/api/copy", { method: "POST", body: { path: "queueing/usl.ipynb" } })).text).path;
  assert.deepEqual([await copy(), await copy()], ["usl.ipynb", "usl.ipynb"]);
  writeFileSync(join(folder, "usl.ipynb"), "edited");
  assert.deepEqual([await copy(), await copy()], ["usl-2.ipynb", "usl-2.ipynb"]);
  assert.equal(readFileSync(join(folder, "usl.ipynb"), "utf8"), "edited");
});

test("a notebook is described by whole sentences from the paragraph below its title", () => {
  const sentences = "No. With five nodes on one rack, a write takes 1.7 ms, vs. two before.";
  assert.equal(firstSentences(`${sentences} Then more.`), sentences);
  const described = (source: string): string[] =>
    Object.values(summarize({ ...notebook, cells: [{ ...notebook.cells[0], source }] }, "a.ipynb"));
  assert.deepEqual(described("# Why?\n\n**Answer** (see below). It *queues*.\n\nMore."), [
    "Why?",
    "It queues.",
  ]);
  assert.deepEqual(described("# Why?\n\n## Setup"), ["Why?", ""]);
  assert.deepEqual(described("No heading."), ["a.ipynb", ""]);
});

test("saving writes a notebook only if it changed, and detects conflicting edits", async () => {
  const file = join(folder, "queue.ipynb");
  const old = new Date(Date.now() - 60_000);
  utimesSync(file, old, old);
  const { cells, seen, head } = await open("queue.ipynb");
  const put = (changed: object) =>
    ask("/api/notebook?path=queue.ipynb", { method: "PUT", body: { cells, seen, head, ...changed } });
  assert.equal((await put({})).status, 200);
  assert.equal(
    Math.round(statSync(file).mtimeMs),
    Math.round(old.getTime()),
    "an unchanged notebook is not rewritten",
  );
  const edited = cells.map((cell) =>
    cell.id === "parameters" ? { ...cell, source: "let servers = 9;" } : cell,
  );
  assert.equal((await put({ cells: edited.slice(1) })).status, 200);
  const [, imported, parameters, ...rest] = notebook.cells;
  const after = { ...notebook, cells: [imported, { ...parameters, source: "let servers = 9;" }, ...rest] };
  assert.equal(readFileSync(file, "utf8"), notebookText(after));
  assert.match(
    (await put({ head: undefined, seen: null })).text,
    /another version of Protolab, so reload it/,
  );
  const late = await put({});
  assert.equal(late.status, 409);
  assert.match(late.text, /the file has changed since this page read it/);
  assert.equal((await put({ seen: null })).status, 200);
  assert.equal(readFileSync(file, "utf8"), notebookText(notebook), "a deleted cell is fully restored");
  assert.equal(
    readFileSync(join(folder, "protolab-backups", "1", "queue.ipynb"), "utf8"),
    notebookText(after),
  );
  rmSync(file);
  assert.match((await put({})).text, /the file no longer exists/);
  assert.equal((await put({ seen: null })).status, 200);
  assert.equal(readFileSync(file, "utf8"), notebookText(notebook), "a deleted file is fully restored");
});

test("Explore saves notebooks under unused names, and reports are served in a sandbox", async () => {
  const body = { state: "system=mmc&servers=2", rates: [10] };
  for (const path of ["mmc.ipynb", "mmc-2.ipynb"])
    assert.deepEqual(JSON.parse((await ask("/api/explored", { method: "POST", body })).text), { path });
  const wrong = await ask("/api/explored", { method: "POST", body: { state: "system=mmd", rates: [10] } });
  assert.equal(wrong.status, 400);
  assert.match(wrong.text, /did you mean mmc/);
  const { path } = JSON.parse((await ask("/api/report?path=mmc.ipynb", { method: "POST" })).text);
  assert.equal(path, "report/mmc.html");
  const page = await ask(`/report?path=${path}`);
  assert.equal(page.text, readFileSync(join(folder, path), "utf8"));
  assert.match(String(page.headers["content-security-policy"]), /^sandbox allow-scripts/);
  mkdirSync(join(folder, "other"));
  writeFileSync(join(folder, "other", "page.html"), "");
  assert.equal((await ask("/report?path=other/page.html")).status, 404);
});

test("an app page contains the prose and results, and embeds the code as data", async () => {
  const { status, text } = await ask("/app?path=queue.ipynb");
  assert.equal(status, 200);
  assert.match(text, /<main class="app">[\s\S]*data-cell="parameters"/);
  const data = /<script type="application\/json" id="notebook">(.*?)<\/script>/.exec(text)?.[1] ?? "";
  const { cells } = JSON.parse(data) as { readonly cells: readonly { readonly isParameters: boolean }[] };
  assert.equal(cells.filter(({ isParameters }) => isParameters).length, 1);
});

test("a missing notebook gives a one-line error and starts no kernel", async () => {
  const message = `There is no notebook gone.ipynb in ${folder}.`;
  const opened = await ask("/api/notebook?path=gone.ipynb");
  assert.deepEqual([opened.status, JSON.parse(opened.text)], [404, { error: message }]);
  const upgrade = { connection: "Upgrade", upgrade: "websocket", origin: new URL(lab.address).origin };
  const live = await ask("/api/live?path=gone.ipynb", { headers: upgrade });
  assert.equal(live.status, 404);
});

test("a port in use or a missing folder gives a one-line error", async () => {
  const port = Number(new URL(lab.address).port);
  await assert.rejects(startLab({ folder, port, pages }), {
    name: "DataError",
    message: `lab: --port must be a free port, got ${port} (already in use); use 0 to pick any free port`,
  });
  const nowhere = join(folder, "nowhere");
  await assert.rejects(startLab({ folder: nowhere, pages }), {
    message: `lab: FOLDER must be a folder that can be read, got ${nowhere} (no such folder)`,
  });
});

test("each new notebook gets its own file, and opens", async () => {
  const create = async (): Promise<string> =>
    JSON.parse((await ask("/api/new", { method: "POST", body: {} })).text).path;
  const first = await create();
  const second = await create();
  assert.notEqual(first, second);
  assert.match((await ask(`/api/notebook?path=${second}`)).text, /import { scenario, study }/);
});

test("a new notebook has a sweep, unless it is to be blank", async () => {
  for (const isBlank of [false, true]) {
    const { path } = JSON.parse((await ask("/api/new", { method: "POST", body: { isBlank } })).text);
    assert.equal(readFileSync(join(folder, path), "utf8").includes("result.overview()"), !isBlank);
  }
});

test("a rename keeps the notebook's folder, and rejects a taken or unusable name", async () => {
  for (const name of ["old", "taken"]) writeNotebook(join(folder, "sub", `${name}.ipynb`), notebook);
  const rename = (name: unknown): Promise<Reply> =>
    ask("/api/rename?path=sub/old.ipynb", { method: "POST", body: { name } });
  assert.equal((await rename("taken")).status, 409);
  for (const name of [" ", 5, "../up", "why?", ".hidden", "NUL", "é".repeat(101)])
    assert.match((await rename(name)).text, /^{"error":"the name must not /, String(name));
  assert.equal((await rename("old")).status, 200);
  assert.deepEqual(JSON.parse((await rename(" étude 1.ipynb")).text), { path: "sub/étude 1.ipynb" });
  assert.equal(readFileSync(join(folder, "sub", "étude 1.ipynb"), "utf8"), notebookText(notebook));
  assert.equal((await rename("again")).status, 404);
});

test("a save sets and clears tags, and keeps them if it names none", async () => {
  const path = "/api/notebook?path=tagged.ipynb";
  const rest = '{"metadata": {"tags": ["parameters"]}}';
  const saved = async (tags: unknown): Promise<unknown> => {
    await ask(path, {
      method: "PUT",
      body: { seen: null, head: "", cells: [{ id: "a", type: "code", source: "", rest, tags }] },
    });
    return JSON.parse((await ask(path)).text).cells[0].tags;
  };
  for (const tags of [["parameters"], undefined, "invalid"])
    assert.deepEqual(await saved(tags), ["parameters"]);
  assert.deepEqual(await saved([]), []);
});

test("the report of a renamed notebook is copied when the next notebook of that name has one", async () => {
  const post = async (route: string, body: object = {}): Promise<{ path: string; backup?: string }> =>
    JSON.parse((await ask(route, { method: "POST", body })).text);
  const { path } = await post("/api/new");
  await post(`/api/report?path=${path}`);
  writeFileSync(join(folder, path), readFileSync(join(folder, path), "utf8").replace("2 ms", "7 ms"));
  assert.equal((await post(`/api/report?path=${path}`)).backup, undefined);
  await post(`/api/rename?path=${path}`, { name: "first-study" });
  assert.equal((await post("/api/new")).path, path);
  const { backup = "" } = await post(`/api/report?path=${path}`);
  assert.match(readFileSync(join(folder, backup), "utf8"), /7 ms/);
});

test("bodies may come in chunks, and bad requests get a status and the security headers", async () => {
  const chunked = { method: "POST", headers: { "transfer-encoding": "chunked" } };
  const { path } = JSON.parse((await ask("/api/new", { ...chunked, body: { isBlank: true } })).text);
  const renamed = await ask(`/api/rename?path=${path}`, { ...chunked, body: { name: "größe 東京" } });
  assert.deepEqual(JSON.parse(renamed.text), { path: "größe 東京.ipynb" });
  const bad = [
    await ask("/api/new", { method: "POST" }),
    await ask("/%E0%A4%A"),
    await ask("/", { method: "PUT" }),
  ];
  assert.deepEqual(
    bad.map(({ status, headers }) => `${status} ${headers["x-content-type-options"]}`),
    ["400 nosniff", "404 nosniff", "404 nosniff"],
  );
  assert.match(String((await ask("/home.js")).headers["content-type"]), /^text\/javascript/);
});
