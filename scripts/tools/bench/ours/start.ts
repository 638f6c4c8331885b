/** Runs a command several times in sequence and measures its wall-clock time, including process startup. */
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { childArguments, report } from "../child.ts";
import { ROOT } from "../tools.ts";

const { variant, operations } = childArguments();
// Use a folder inside the project, so that the notebook can import the library. Keep its path fixed, as a
// user's would be.
const folder = join(ROOT, ".protolab", "start");
mkdirSync(folder, { recursive: true });
const notebook = join(folder, "import.ipynb");
const edit = variant === "edited" ? ` // ${Date.now()}` : "";
const cell = { id: "c1", cell_type: "code", execution_count: null, metadata: {}, outputs: [] };
writeFileSync(
  notebook,
  JSON.stringify({
    nbformat: 4,
    nbformat_minor: 5,
    metadata: { kernelspec: { name: "protolab", display_name: "Protolab", language: "typescript" } },
    cells: [{ ...cell, source: `import { models } from "protolab";${edit}` }],
  }),
);

const protolab = (...words: string[]): string[] => [join(ROOT, "scripts", "protolab.mjs"), ...words];
const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  bare: ["--import", "tsx", "-e", "0"],
  script: ["--import", "tsx", "--input-type=module", "-e", 'import "protolab"'],
  help: protolab("--help"),
  models: protolab("models"),
  model: protolab("model", "mm1", "arrivalRate=800 1/s", "serviceTime=1 ms"),
  simulate: protolab("simulate", "raft", "nodes=3", "rtt=10 ms", "rate=1000 1/s", "seed=1", "--quiet"),
  import: protolab("notebook", notebook, "--quiet"),
  edited: protolab("notebook", notebook, "--quiet"),
  study: protolab(
    "notebook",
    join(ROOT, "notebooks", "consensus", "commit-latency.ipynb"),
    "--report",
    join(folder, "report"),
    "-p",
    `reportFolder=${join(folder, "files")}`,
    "--quiet",
  ),
};

const begun = performance.now();
let succeeded = 0;
for (let i = 0; i < operations; i++) {
  const { status } = spawnSync(process.execPath, COMMANDS[variant], { cwd: ROOT, stdio: "ignore" });
  if (status === 0) succeeded++;
}
const seconds = (performance.now() - begun) / 1000;
report("start", variant, operations, seconds, succeeded / operations);
