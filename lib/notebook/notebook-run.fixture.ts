/** Helpers that create small notebooks in a temporary project, for tests that run them. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { codePath } from "../files/package-paths.ts";
import { joined, type Notebook } from "./notebook-file.ts";

export const folder = realpathSync(mkdtempSync(join(tmpdir(), "protolab-run-test-")));
export const project = join(folder, "project");
export const topic = join(project, "notebooks", "topic");
for (const path of [topic, join(project, "data"), join(project, "node_modules"), join(folder, "elsewhere")])
  mkdirSync(path, { recursive: true });
writeFileSync(join(project, "package.json"), '{"name": "p", "private": true}');
writeFileSync(join(project, "data", "rtt.csv"), "a,b,12\n");
const typedPackage = codePath("lib/notebook/fixtures/typed-package");
symlinkSync(typedPackage, join(project, "node_modules", "typed-package"), "junction");
after(() => rmSync(folder, { recursive: true, force: true }));

const TAGS: Readonly<Record<string, string>> = { p: "parameters", r: "results", k: "key-chart" };

/** Writes a notebook of code cells. A cell that starts with `#` and a key of `TAGS` gets that tag. */
export function write(path: string, ...cells: readonly string[]): string {
  const stale = { output_type: "stream", name: "stdout", text: "stale" } as const;
  const notebook: Notebook = {
    nbformat: 4,
    nbformat_minor: 5,
    metadata: {
      kernelspec: { name: "protolab", display_name: "Protolab (TypeScript)", language: "typescript" },
    },
    cells: cells.map((source, i) => ({
      cell_type: "code",
      id: `c${i + 1}`,
      metadata: source.startsWith("#") ? { tags: [TAGS[source[1]]] } : {},
      source: source.replace(/^#[prk]/, ""),
      execution_count: 99,
      outputs: [stale],
    })),
  };
  writeFileSync(path, JSON.stringify(notebook));
  return path;
}

export const texts = (notebook: Notebook): string[] =>
  notebook.cells.map((cell) =>
    cell.cell_type === "code"
      ? cell.outputs.map((o) => (o.output_type === "stream" ? joined(o.text) : o.output_type)).join("|")
      : "",
  );
