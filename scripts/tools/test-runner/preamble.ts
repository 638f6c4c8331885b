/** Runs the files of a test process one after another, keeps them apart, and measures their cost. */
import { appendFileSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, describe, mock, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { type Cost, cpuSeconds } from "./costs.ts";
import { PLACEHOLDER } from "./results.ts";

const [, entry] = process.argv;

// Lets the runner kill this process after a timeout.
writeFileSync(`${entry}.pid`, `${process.pid}`);

const maps: Map<unknown, unknown>[] = [];

/** Makes each test file find these maps as the previous one found them. */
export function restoreAfterEachFile(...more: readonly Map<unknown, unknown>[]): void {
  maps.push(...more);
}

/** Saves the state that the files of a process share, and returns a function that restores it. */
function saveState(): () => void {
  const folder = process.cwd();
  const environment = { ...process.env };
  const entries = maps.map((map) => [...map]);
  return () => {
    mock.reset();
    process.chdir(folder);
    for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
    Object.assign(process.env, environment);
    for (const [i, map] of maps.entries()) {
      map.clear();
      for (const [key, value] of entries[i] ?? []) map.set(key, value);
    }
  };
}

let charged = 0;

/** Charges the CPU time since the last call to a test, or else to the code outside the file's tests. */
function charge(file: string, name?: string): void {
  const cost: Cost = { file, test: name, seconds: cpuSeconds() - charged };
  charged += cost.seconds;
  appendFileSync(`${entry}.costs`, `${JSON.stringify(cost)}\n`);
}

/**
 * Runs each file as a suite, so that its top-level hooks apply only to its own tests. A file's statements run after
 * the previous file has ended.
 */
export async function runFiles(files: Readonly<Record<string, () => Promise<void>>>): Promise<void> {
  charged = cpuSeconds();
  for (const [file, declareTests] of Object.entries(files)) {
    const restore = saveState();
    let depth = 0;
    await describe(file, async () => {
      test(PLACEHOLDER, () => {});
      beforeEach(async () => {
        if (depth++ === 0) charge(file);
        // Let the start of each test reach the runner. Otherwise, it could not name a test that blocks the thread.
        await setImmediate();
      });
      afterEach(({ name }) => {
        if (--depth === 0) charge(file, name === PLACEHOLDER ? undefined : name);
      });
      await setImmediate();
      await declareTests();
    });
    charge(file);
    restore();
  }
}
