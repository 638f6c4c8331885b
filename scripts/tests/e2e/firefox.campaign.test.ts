/**
 * Tests the published site in Firefox. Debian's Firefox cannot be driven remotely, so a harness page loads
 * the site's pages in iframes, waits for their results, and posts them back to the test server.
 */
import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { writeSite } from "../../../lib/lab/site/site.ts";
import { madePages } from "../../cli/commands/site.ts";

const FIREFOX = ["firefox-esr", "firefox"].find((name) => spawnSync(name, ["--version"]).status === 0);
const LONG = 180_000;

/** For each page, a selector and the text that its element must eventually contain. */
const LOOKS = {
  "explore.html#system=raft&nodes=3": [".verdict", "Model and simulation agree at"],
  "explore.html#system=balancer&policy=random": [".points tbody", "agrees"],
  "notebooks/start-here.html#rate=3000": ['[data-cell="c12"] .outputs', "At 3000 writes per second"],
};

const HARNESS = `<!doctype html><title>Test</title><body><script>
const looks = ${JSON.stringify(LOOKS)};
const found = {};
for (const [address, [place, wanted]] of Object.entries(looks)) {
  const frame = document.createElement("iframe");
  [frame.width, frame.height, frame.src] = [1000, 800, address];
  document.body.append(frame);
  const look = () => {
    const said = frame.contentDocument?.querySelector(place)?.textContent ?? "";
    if (!said.includes(wanted)) return setTimeout(look, 200);
    found[address] = said;
    if (Object.keys(found).length === Object.keys(looks).length)
      fetch("/found", { method: "POST", body: JSON.stringify(found) });
  };
  setTimeout(look, 2000);
}
</script>`;

test("the site runs its simulations in Firefox", {
  skip: FIREFOX === undefined ? "no firefox-esr found" : false,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-firefox-"));
  const site = join(folder, "site");
  await writeSite(site, {
    pages: await madePages(),
    notebooks: ["scripts/tests/e2e/published/start-here.ipynb"],
  });
  let tell = (_found: string): void => {};
  const found = new Promise<string>((resolve) => {
    tell = resolve;
  });
  const server = createServer((request, response) => {
    if (request.method === "POST") void text(request).then(tell);
    const path = new URL(request.url ?? "/", "http://host").pathname;
    const isPage = /^(?:\/\w[\w.-]*)+\.(?:html|js)$/.test(path);
    response.setHeader("content-type", path.endsWith(".js") ? "text/javascript" : "text/html");
    response.end(path === "/test" ? HARNESS : isPage ? readFileSync(join(site, path)) : "");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/test`;
  const profile = join(folder, "profile");
  let browser: ChildProcess | undefined;
  let timer: NodeJS.Timeout | undefined;
  try {
    spawnSync("mkdir", [profile]);
    browser = spawn(FIREFOX as string, ["--headless", "--no-remote", "--profile", profile, address], {
      stdio: "ignore",
      env: { ...process.env, HOME: folder },
    });
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error("Firefox has shown nothing")), LONG);
    });
    const shown = JSON.parse(await Promise.race([found, late])) as Record<string, string>;
    for (const [address, [, wanted]] of Object.entries(LOOKS)) assert.ok(shown[address].includes(wanted));
  } finally {
    clearTimeout(timer);
    browser?.kill("SIGKILL");
    server.close();
    server.closeAllConnections();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 });
  }
});
