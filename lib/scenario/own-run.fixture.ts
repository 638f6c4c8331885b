/** Short runs of users' protocols. */
import assert from "node:assert/strict";
import type { OwnProtocol } from "../protocols/registry.ts";
import { type RunResult, type SimulateOptions, simulateRun } from "../simulation/timed/run.ts";
import { settingsOf } from "./input.ts";
import { readSystem } from "./systems.ts";

export const FIVE_SITES = "rtts=20ms,60ms,100ms,160ms";

/** Runs 20 requests, one per second, by default on ideal links. Returns the run, and the latencies of the successful ones in ms. */
export function runOwn(
  { protocol }: OwnProtocol,
  settings: readonly string[] = [],
  faults: readonly string[] = [],
  options: Partial<SimulateOptions> = {},
): RunResult & { readonly latencies: number[] } {
  const given = { transport: "ideal", ...settingsOf("test", settings) };
  const { system, workload } = readSystem("test", protocol.name, given, faults);
  const load = { ...workload, arrivals: { process: "deterministic", rate: 1 } } as const;
  const run = simulateRun(protocol, system, load, {
    seed: 1,
    operations: 20,
    history: "keep",
    maxSeconds: 60,
    ...options,
  });
  const succeeded = run.history.filter(({ outcome }) => outcome === "ok");
  return { ...run, latencies: succeeded.map(({ invoked, completed }) => 1e3 * (completed - invoked)) };
}

/** Asserts that every request took `expected` ms, plus at most 0.2 ms for CPUs and small messages. */
export function assertTakes(
  { latencies }: { readonly latencies: readonly number[] },
  expected: number,
): void {
  assert.ok(latencies.length >= 20, `${latencies.length} replies`);
  for (const latency of latencies)
    assert.ok(latency > expected - 1e-6 && latency < expected + 0.2, `${latency} ms`);
}
