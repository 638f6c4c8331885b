/**
 * Drives the kernel through classic Jupyter Notebook in a browser. Requires the Debian package
 * jupyter-notebook.
 */
import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { type Browser, chromium, type Page } from "playwright-core";
import { findBrowser } from "../../../lib/charts/export/browser.ts";
import { installKernel } from "../../../lib/notebook/kernel/spec.ts";
import { descendantsOf, leftOf, writeCells } from "./command.fixture.ts";

const PROGRAM = "jupyter-notebook";
const executablePath = findBrowser()?.path;
const isInstalled = spawnSync(PROGRAM, ["--version"], { stdio: "ignore" }).status === 0;
const skip = !isInstalled
  ? "no classic Notebook here: apt-get install -y --no-install-recommends jupyter-notebook"
  : executablePath === undefined
    ? "no Chromium here"
    : false;

const folder = mkdtempSync(join(tmpdir(), "protolab-classic-"));
let server: ChildProcess | undefined;
let browser: Browser | undefined;
after(async () => {
  await browser?.close();
  const started = server?.pid === undefined ? [] : [server.pid, ...descendantsOf(server.pid)];
  server?.kill("SIGTERM");
  // Notebook shuts down its own kernels. Kill any process that is still running after 15 s.
  for (const pid of await leftOf(started, 15_000)) process.kill(pid, "SIGKILL");
  rmSync(folder, { recursive: true, force: true });
});

/** Returns an unused local TCP port. */
function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const probe = createServer().on("error", reject);
    probe.listen(0, "127.0.0.1", () => {
      const { port } = probe.address() as { port: number };
      probe.close(() => resolve(port));
    });
  });
}

/** Starts Notebook on localhost, and returns its URL once it responds. */
async function startNotebook(token: string): Promise<string> {
  const port = await freePort();
  const words = ["--no-browser", "--no-mathjax", "--allow-root", "--ip=127.0.0.1", `--port=${port}`];
  const own = { JUPYTER_CONFIG_DIR: folder, JUPYTER_DATA_DIR: folder, JUPYTER_RUNTIME_DIR: folder };
  server = spawn(PROGRAM, [...words, "--port-retries=0", `--notebook-dir=${folder}`], {
    stdio: "ignore",
    env: { ...process.env, ...own, IPYTHONDIR: folder, JUPYTER_TOKEN: token },
  });
  const address = `http://127.0.0.1:${port}`;
  for (let tries = 0; tries < 120 && server.exitCode === null; tries++) {
    const answer = await fetch(`${address}/api`).catch(() => undefined);
    if (answer?.ok) return address;
    await wait(500);
  }
  throw new Error(`${PROGRAM} does not answer (exit code ${server.exitCode})`);
}

/** Opens a page that can reach only localhost. */
async function openPage(address: string): Promise<Page> {
  const args = ["--no-sandbox", "--disable-background-networking", "--disable-component-update"];
  browser = await chromium.launch({ args, ...(executablePath === undefined ? {} : { executablePath }) });
  const page = await browser.newPage();
  await page.route(
    (url) => url.hostname !== "127.0.0.1",
    (route) => route.abort(),
  );
  page.setDefaultTimeout(60_000);
  await page.goto(address);
  return page;
}

const press = (page: Page, action: string): Promise<void> =>
  page.click(`button[data-jupyter-action="jupyter-notebook:${action}"]`);

test("a cell shows its output, Stop interrupts a study, and a restart clears the variables", {
  skip,
  timeout: 400_000,
}, async () => {
  installKernel({ folder: join(folder, "kernels", "protolab") });
  writeCells(
    join(folder, "tried.ipynb"),
    "let nodes = 2 + 3;\nconsole.log(nodes, 'nodes');",
    `import { network, raft, study, workload } from "protolab";
const system = raft({ network: network.lan({ nodes: 3, rtt: "1 ms" }) });
console.log("begun");
await study({ system, workload: workload.poisson(100) }).run({ seed: 1, operations: 50_000_000, workers: 1 });
console.log("never");`,
    "console.log(typeof nodes);",
  );
  const token = randomBytes(16).toString("hex");
  const address = await startNotebook(token);
  const page = await openPage(`${address}/notebooks/tried.ipynb?token=${token}`);
  const cell = (index: number) => page.locator(".code_cell").nth(index);
  const run = async (index: number): Promise<void> => {
    await cell(index).locator(".input_area").click();
    await press(page, "run-cell-and-select-next");
  };
  const shows = (index: number, text: string): Promise<void> =>
    cell(index).locator(".output_area", { hasText: text }).first().waitFor();
  await page.locator(".kernel_idle_icon").waitFor();

  await run(0);
  await shows(0, "5 nodes");
  await run(1);
  await shows(1, "begun");
  await press(page, "interrupt-kernel");
  await shows(1, "Interrupted");
  await run(2);
  await shows(2, "number");
  assert.doesNotMatch(await cell(1).innerText(), /^never$/m);

  await press(page, "confirm-restart-kernel");
  await page.click(".modal-dialog .btn-danger");
  await page.locator(".modal-dialog").waitFor({ state: "hidden" });
  await page.locator(".kernel_idle_icon").waitFor();
  await run(2);
  await shows(2, "Cannot find name 'nodes'").catch(async () => assert.fail(await cell(2).innerText()));
});
