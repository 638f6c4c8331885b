/**
 * Locates the compilers and Python modules that the benchmarks need, and compiles the C++ baselines.
 *
 * Everything except Node is optional. A missing tool is not an error. It yields a `Missing` result with
 * installation instructions.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { codePath } from "../../../lib/files/package-paths.ts";
import { runProgram } from "./program.ts";
import type { Tool } from "./workloads.ts";

/** An executable and its leading arguments. */
export interface Command {
  readonly file: string;
  readonly first: readonly string[];
  /** The tool's version, if known. It is shown in the engine's name. */
  readonly version?: string;
}

/** The reason that a program cannot run on this machine. */
export interface Missing {
  readonly missing: string;
}

export const HERE = codePath("scripts/tools/bench/");
export const ROOT = codePath();
const CACHE = join(ROOT, ".protolab", "bench");

/** Node with the TypeScript loader, which is how users run the project. */
export const NODE: Command = { file: process.execPath, first: ["--import", "tsx"] };

/** Returns the command that runs a tool, compiling the tool first if necessary. */
export async function commandOf(tool: Tool, signal?: AbortSignal): Promise<Command | Missing> {
  switch (tool.kind) {
    case "c++":
      return compiled(tool.source, ["-std=c++20"], [], signal);
    case "ns-3":
      return ns3(signal);
    case "python":
      return python(tool.module, tool.script, tool.install);
    case "typescript":
      return { ...NODE, first: [...NODE.first, join(HERE, tool.script)] };
  }
}

function python(module: string, script: string, install: string): Command | Missing {
  for (const file of ["python3", "/usr/bin/python3"]) {
    const probe = spawnSync(file, ["-c", `import ${module}; print(${module}.__version__)`], {
      encoding: "utf8",
      timeout: 20_000,
    });
    if (probe.status === 0) return { file, first: [join(HERE, script)], version: probe.stdout.trim() };
  }
  return { missing: `the Python 3 module ${module} is not installed (${install})` };
}

/** Returns the first line of `g++ --version`, or null if g++ is not installed. */
export function compiler(): string | null {
  const probe = spawnSync("g++", ["--version"], { encoding: "utf8", timeout: 20_000 });
  return probe.status === 0 ? probe.stdout.split("\n")[0] : null;
}

async function ns3(signal?: AbortSignal): Promise<Command | Missing> {
  if (compiler() === null) return { missing: "g++ is not installed (apt-get install g++)" };
  const header = spawnSync("g++", ["-E", "-x", "c++", "-o", "/dev/null", "-"], {
    input: "#include <ns3/core-module.h>\n",
    timeout: 60_000,
  });
  if (header.status !== 0)
    return { missing: "the ns-3 headers are not installed (apt-get install libns3-dev)" };
  const probe = spawnSync("pkg-config", ["--modversion", "ns3-core"], { encoding: "utf8", timeout: 20_000 });
  const version = probe.status === 0 ? probe.stdout.trim() : "3";
  // The ns-3.37 headers use C++17. Suppress their warnings.
  const flags = ["-std=c++17", "-w", `-DNS3_VERSION="${version}"`];
  const command = await compiled("ns3.cc", flags, ["-lns3-core"], signal);
  return "missing" in command ? command : { ...command, version };
}

/**
 * Compiles a baseline for this CPU. The binary is cached by source, compiler version, flags, and CPU model.
 */
async function compiled(
  source: string,
  flags: readonly string[],
  libraries: readonly string[],
  signal?: AbortSignal,
): Promise<Command | Missing> {
  const version = compiler();
  if (version === null) return { missing: "g++ is not installed (apt-get install g++)" };
  const folder = join(HERE, "baselines");
  const all = ["-O3", "-march=native", ...flags];
  const hash = createHash("sha256");
  for (const part of [version, cpus()[0]?.model ?? "", ...all, ...libraries]) hash.update(`${part}\n`);
  for (const file of [source, "bench.hpp"]) hash.update(readFileSync(join(folder, file)));
  const binary = join(CACHE, `${source.replace(/\..*$/, "")}-${hash.digest("hex").slice(0, 16)}`);
  if (!existsSync(binary)) {
    mkdirSync(CACHE, { recursive: true });
    // Compile to a temporary name and then rename, so that a concurrent benchmark never runs a partial
    // binary.
    const temporary = `${binary}.${process.pid}`;
    const args = [...all, join(folder, source), ...libraries, "-o", temporary];
    const result = await runProgram("g++", args, { cwd: ROOT, ...(signal === undefined ? {} : { signal }) });
    if (result.code !== 0) {
      const reason =
        result.err.split("\n").find((line) => line.includes("error")) ?? result.err.slice(0, 200);
      return { missing: `${source} does not compile (${reason.trim()})` };
    }
    renameSync(temporary, binary);
  }
  return { file: binary, first: [] };
}
