/** Helpers for running the CLI as a child process and writing small input files for it. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { setTimeout as wait } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";

const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Starts `protolab` with the given arguments. */
export function startCommand(words: readonly string[], stdout: "pipe" | number = "pipe"): ChildProcess {
  return spawn(process.execPath, [path("../../protolab.mjs"), ...words], {
    stdio: ["ignore", stdout, "pipe"],
  });
}

/** Resolves to the exit code once the process has exited and its streams have closed. */
export function endOf(child: ChildProcess): Promise<number | null> {
  return new Promise((done) => child.on("close", (code) => done(code)));
}

/** Lists this machine's processes. `ended` is true for zombies. */
function processes(): { readonly pid: number; readonly parent: number; readonly ended: boolean }[] {
  const { stdout } = spawnSync("ps", ["-A", "-o", "pid=,ppid=,stat="], { encoding: "utf8" });
  return (stdout ?? "").split("\n").map((line) => {
    const [pid, parent, state = ""] = line.trim().split(/\s+/);
    return { pid: Number(pid), parent: Number(parent), ended: state.startsWith("Z") };
  });
}

/** Returns the IDs of a process's descendants, or an empty list if `ps` is unavailable. */
export function descendantsOf(pid: number): number[] {
  const all = processes();
  const below = (of: number): number[] =>
    all.flatMap(({ pid, parent }) => (parent === of ? [pid, ...below(pid)] : []));
  return below(pid);
}

/**
 * Waits up to `timeout` milliseconds for the processes to exit, and returns those that are still running.
 */
export async function leftOf(pids: readonly number[], timeout = 30_000): Promise<number[]> {
  const until = performance.now() + timeout;
  for (;;) {
    const left = processes().filter(({ pid, ended }) => pids.includes(pid) && !ended);
    if (left.length === 0 || performance.now() > until) return left.map(({ pid }) => pid);
    await wait(100);
  }
}

/** Writes a study file that sweeps three-node Raft over `rates`, with the given run options. */
export function writeStudy(file: string, rates: string, options: string): string {
  const lib = pathToFileURL(path("../../../lib/index.ts")).href;
  writeFileSync(
    file,
    `import { network, raft, study, workload } from ${JSON.stringify(lib)};
const system = raft({ network: network.lan({ nodes: 3, rtt: "10 ms" }) });
export const load = study({ name: "three", system, workload: (p) => workload.poisson(p.rate) }).sweep({ rate: ${rates} });
export const run = { minRuns: 5, maxRuns: 5, warmUp: { rule: "fixed", operations: 100 }, ${options} };
`,
  );
  return file;
}

/** Writes a notebook of code cells. A cell that starts with `#p` is tagged as the parameters cell. */
export function writeCells(file: string, ...cells: readonly string[]): string {
  const kernelspec = { name: "protolab", display_name: "Protolab", language: "typescript" };
  const notebook = {
    nbformat: 4,
    nbformat_minor: 5,
    metadata: { kernelspec },
    cells: cells.map((source, i) => ({
      cell_type: "code",
      id: `c${i + 1}`,
      metadata: {
        tags: source.startsWith("#p") ? ["parameters"] : source.startsWith("#k") ? ["key-chart"] : [],
      },
      source: source.replace(/^#[pk]/, ""),
      execution_count: null,
      outputs: [],
    })),
  };
  writeFileSync(file, JSON.stringify(notebook));
  return file;
}
