/** Starts real programs on loopback for one test, and simulates the same configuration files. */
import assert from "node:assert/strict";
import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { readSystem } from "../../../lib/scenario/systems.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";

export const HOST = "127.0.0.1";
const TEST_LIMIT_MS = 180_000;
const WAIT_LIMIT_SECONDS = 60;

/** Finds a program. Also returns test options that skip the test if the program is missing. */
export function program(name: string, debianPackage: string, folders: readonly string[] = []) {
  const all = [...folders, ...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"];
  const path = all.map((folder) => join(folder, name)).find((file) => existsSync(file));
  const skip = path === undefined && `${name} is missing; install the Debian package ${debianPackage}`;
  return { path: path ?? name, options: { skip, timeout: TEST_LIMIT_MS } };
}

export const now = (): number => performance.now() / 1000;

/** A temporary folder and the processes that use it. Both are removed when the test ends. */
export class Sandbox {
  readonly folder = mkdtempSync(join(tmpdir(), "protolab-real-"));
  private readonly stops: (() => Promise<void>)[] = [];
  private output = "";

  constructor(t: TestContext) {
    t.after(async () => {
      await Promise.all(this.stops.map((stop) => stop()));
      rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 });
    });
  }

  write(name: string, text: string): string {
    const path = join(this.folder, name);
    writeFileSync(path, text);
    return path;
  }

  /** @param signal the signal that ends the program together with any processes of its own */
  start(
    path: string,
    args: readonly string[],
    options: SpawnOptions = {},
    signal: NodeJS.Signals = "SIGKILL",
  ): ChildProcess {
    const child = spawn(path, args, {
      cwd: this.folder,
      timeout: TEST_LIMIT_MS,
      killSignal: signal,
      ...options,
    });
    for (const stream of [child.stdout, child.stderr])
      stream?.on("data", (data) => {
        this.output = (this.output + data).slice(-2000);
      });
    this.stops.push(() => stop(child, signal));
    return child;
  }

  /** Polls until `probe` returns a truthy value. An exception counts as "not yet". */
  async until<T>(what: string, probe: () => Promise<T>): Promise<NonNullable<T>> {
    for (const end = now() + WAIT_LIMIT_SECONDS; now() < end; await sleep(100)) {
      const value = await probe().catch(() => undefined);
      if (value) return value;
    }
    assert.fail(`timed out waiting until ${what}; the last output was:\n${this.output}`);
  }
}

export async function stop(child: ChildProcess, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill(signal);
  await once(child, "exit");
}

export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, HOST));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

/** Sends text over a new connection, and returns the reply as soon as it matches `end`. */
export function exchange(port: number, text: string, end: RegExp, seconds = 2): Promise<string> {
  return new Promise((resolve, reject) => {
    let reply = "";
    const socket = connect({ port, host: HOST, timeout: 1000 * seconds }, () => socket.write(text));
    socket.on("timeout", () => socket.destroy()).on("error", reject);
    socket.on("close", () => reject(new Error(`no complete reply from port ${port}`)));
    socket.on("data", (data) => {
      reply += data;
      if (!end.test(reply)) return;
      resolve(reply);
      socket.destroy();
    });
  });
}

/** The outcome of one request. */
export interface Reply {
  readonly ok: boolean;
  readonly seconds: number;
}

export const failures = (replies: readonly Reply[]): number => replies.filter(({ ok }) => !ok).length;

/** Simulates `count` evenly spaced requests from clients on the first node, 20 per second unless the settings say otherwise. */
export function simulateRequests(
  name: string,
  settings: Readonly<Record<string, string>>,
  faults: readonly string[],
  count: number,
) {
  const all = { clients: "leader", arrivals: "deterministic", rate: "20/s", timeout: "30 s", ...settings };
  const { protocol, system, workload } = readSystem(
    "test",
    name,
    Object.entries(all).map((pair) => pair.join("=")),
    faults,
  );
  const run = simulateRun(protocol, system, workload, { seed: 1, operations: count, history: "keep" });
  const rows = [...run.history].sort((a, b) => a.invoked - b.invoked).slice(0, count);
  const replies: Reply[] = rows.map((row) => ({
    ok: row.outcome === "ok",
    seconds: row.completed - row.invoked,
  }));
  return { replies, own: run.own, counts: run.outcome as Readonly<Record<string, number>> };
}

/** Returns the seconds until a killed leader is replaced, for each simulated run. */
export function simulateFailovers(name: string, config: string, runs = 100): number[] {
  return Array.from({ length: runs }, (_, seed) => {
    const fault = `crash node=0 at=${15 + seed / 100}s killed=true`;
    const { protocol, system } = readSystem("test", name, [`config=${config}`, "clients=none"], [fault]);
    const moment = "leaderElectedAfterCrash";
    return simulateRun(protocol, system, null, { seed, maxSeconds: 100, moments: [moment] }).own[moment];
  });
}

/** Asserts that a real value lies in the range of the simulated ones, widened by `below` and `above`. */
export function assertNear(
  t: TestContext,
  what: string,
  real: number,
  simulated: readonly number[],
  [below, above]: readonly [number, number],
): void {
  const low = Math.min(...simulated);
  const high = Math.max(...simulated);
  const range = [...new Set([low, high])].map((value) => Number(value.toPrecision(3))).join(" to ");
  const message = `${what}: real ${Number(real.toPrecision(3))}, simulated ${range}`;
  t.diagnostic(message);
  assert.ok(real >= low - below && real <= high + above, message);
}
