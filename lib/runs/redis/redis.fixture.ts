/** Starts a private, in-memory Redis server on loopback for a test. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The reason for skipping tests that need a server, or false if one is available. */
export const NO_REDIS: string | false =
  spawnSync("redis-server", ["--version"]).status !== 0 && "redis-server is not installed";

export interface TestRedis {
  readonly url: string;
  /** Restarts the server on the same port after `kill`, with no data. */
  start(): Promise<void>;
  kill(): Promise<void>;
  /** Stops the server and removes its directory. */
  end(): Promise<void>;
}

/** Finds an unused TCP port. */
function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as { readonly port: number };
      server.close(() => resolve(port));
    });
  });
}

/** @param settings additional server arguments, such as `["--maxmemory", "2mb"]` */
export async function testRedis(password = "", settings: readonly string[] = []): Promise<TestRedis> {
  const folder = mkdtempSync(join(tmpdir(), "protolab-redis-"));
  const port = await freePort();
  const words = ["--port", `${port}`, "--bind", "127.0.0.1", "--save", "", "--dir", folder, ...settings];
  let child: ChildProcess | undefined;
  const start = (): Promise<void> =>
    new Promise((ready) => {
      child = spawn("redis-server", password === "" ? words : [...words, "--requirepass", password]);
      child.stdout?.on("data", (text) => /Ready to accept/.test(String(text)) && ready());
    });
  const kill = (): Promise<void> =>
    new Promise((ended) => {
      child?.once("exit", () => ended());
      child?.kill("SIGKILL");
    });
  await start();
  const end = async (): Promise<void> => {
    if (child?.exitCode === null && child.signalCode === null) await kill();
    rmSync(folder, { recursive: true, force: true });
  };
  return { url: `redis://${password === "" ? "" : `:${password}@`}127.0.0.1:${port}`, start, kill, end };
}
