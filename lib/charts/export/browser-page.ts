/**
 * Runs one offline page in a headless Chromium, over the DevTools protocol.
 *
 * Export needs only a few commands, so it avoids a 14 MB automation library. The browser exits when its pipe
 * closes, so it never outlives this process.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import type { Fields } from "../../core/collections/records.ts";
import { findBrowser, NO_BROWSER_HINT, NoBrowserError } from "./browser.ts";

/** A page without network access, in its own browser. */
export interface BrowserPage {
  /** Sends a DevTools command and returns its result. */
  send(method: string, params?: Fields): Promise<Fields>;
  /** Evaluates an expression in the page and awaits it. The result must be JSON-serializable. */
  evaluate(expression: string): Promise<unknown>;
  /** Stops the browser and deletes its profile. */
  close(): Promise<void>;
}

const FLAGS = [
  "--headless",
  "--remote-debugging-pipe",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-dev-shm-usage",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-extensions",
  "--disable-sync",
  "--host-resolver-rules=MAP * ~NOTFOUND",
  // Never prompt for access to the system's keychain.
  "--password-store=basic",
  "--use-mock-keychain",
  "--hide-scrollbars",
  "--force-color-profile=srgb",
  // Keep glyph positions identical across displays and runs.
  "--font-render-hinting=none",
];

/** Time that a browser has to start, and to exit before it is killed. */
const START_MS = 60_000;
const EXIT_MS = 5000;

interface Connection {
  send(method: string, params?: Fields, sessionId?: unknown): Promise<Fields>;
  close(): Promise<void>;
}

/** Starts a browser. It exchanges null-terminated JSON messages on file descriptors 3 and 4. */
function connect(path: string): Connection {
  const profile = mkdtempSync(join(tmpdir(), "protolab-browser-"));
  const child = spawn(path, [...FLAGS, `--user-data-dir=${profile}`], {
    stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
  });
  const commands = child.stdio[3] as Writable;
  const replies = child.stdio[4] as Readable;
  const exited = new Promise<Error>((resolve) => {
    child.on("error", resolve);
    child.on("exit", (code, signal) =>
      resolve(new Error(`the browser exited with ${signal ?? `code ${code}`}`)),
    );
  });
  // A broken pipe means that the browser exited, which `send` reports.
  for (const pipe of [commands, replies]) pipe.on("error", () => {});
  type Reply = { id: number; result: Fields; error?: { message: string } };
  const waiting = new Map<number, (reply: Reply) => void>();
  let partial = "";
  let lastId = 0;
  replies.setEncoding("utf8").on("data", (text: string) => {
    const messages = text.split("\0");
    messages[0] = partial + messages[0];
    partial = messages.pop() ?? "";
    for (const reply of messages.map((message) => JSON.parse(message) as Reply)) {
      waiting.get(reply.id)?.(reply);
      waiting.delete(reply.id);
    }
  });
  return {
    send: (method, params = {}, sessionId = undefined) =>
      new Promise((resolve, reject) => {
        waiting.set(++lastId, ({ result, error }) =>
          error === undefined ? resolve(result) : reject(new Error(`${method}: ${error.message}`)),
        );
        commands.write(`${JSON.stringify({ id: lastId, method, params, sessionId })}\0`);
        void exited.then(reject);
      }),
    close: async () => {
      commands.end();
      const timer = setTimeout(() => child.kill("SIGKILL"), EXIT_MS);
      await exited;
      clearTimeout(timer);
      rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

/**
 * Launches the browser that `findBrowser` finds, and opens a blank page. The caller must close it.
 *
 * @param signal stops the browser, which rejects all pending commands
 * @throws NoBrowserError if no browser is found or it fails to start
 */
export async function openPage(signal?: AbortSignal): Promise<BrowserPage> {
  signal?.throwIfAborted();
  const found = findBrowser();
  if (found === undefined) throw new NoBrowserError(NO_BROWSER_HINT);
  const browser = connect(found.path);
  // The caller's own call of `close` reports any error.
  const stop = (): void => void browser.close().catch(() => {});
  const close = (): Promise<void> => {
    signal?.removeEventListener("abort", stop);
    return browser.close();
  };
  signal?.addEventListener("abort", stop);
  const timer = setTimeout(stop, START_MS);
  try {
    const { targetId } = await browser.send("Target.createTarget", { url: "about:blank" });
    const { sessionId } = await browser.send("Target.attachToTarget", { targetId, flatten: true });
    const send: BrowserPage["send"] = (method, params) => browser.send(method, params, sessionId);
    await send("Network.enable");
    const offline = { offline: true, latency: 0, downloadThroughput: -1, uploadThroughput: -1 };
    await send("Network.emulateNetworkConditions", offline);
    return { send, evaluate: (expression) => evaluate(send, expression), close };
  } catch (error) {
    await close();
    signal?.throwIfAborted();
    throw new NoBrowserError(
      `The browser ${found.path} (${found.source}) did not start: ${(error as Error).message}`,
    );
  } finally {
    clearTimeout(timer);
  }
}

async function evaluate(send: BrowserPage["send"], expression: string): Promise<unknown> {
  const reply = await send("Runtime.evaluate", { expression, awaitPromise: true, returnByValue: true });
  const { result, exceptionDetails } = reply as {
    result: { value?: unknown };
    exceptionDetails?: { text: string; exception?: { description?: string } };
  };
  if (exceptionDetails === undefined) return result.value;
  throw new Error((exceptionDetails.exception?.description ?? exceptionDetails.text).split("\n")[0]);
}
