/** Decides how the reference presents the public names. */

import { readFileSync } from "node:fs";
import { filesIn, notebookFiles } from "../test-runner/test-files.ts";

const words = (text: string): string[] => text.trim().split(/\s+/);

/** The names that most programs need, by task. They include the most imported ones. */
export const CORE: Readonly<Record<string, readonly string[]>> = {
  "Compare a system with a formula": words("scenario study formula models claim"),
  "Simulate your own system": words("simulation defineProtocol runOnce repeat"),
  "Show results and your own data": words("format plot readRows dataTable publishedTable spaceTime"),
  "Write quantities": words("ms us seconds perSecond KiB Gbps linspace logspace exponential lognormal"),
  "Build a system by hand": words("raft balancer services products network cpu disk workload fault"),
};

/** Lists the twelve values that the README, the guides, and the notebooks import most often. */
export function mostImported(): string[] {
  const pages = ["README.md", ...filesIn(["docs/start", "docs/guides", "docs/systems"], ".md")];
  const sourcesOf = (file: string): string[] =>
    JSON.parse(readFileSync(file, "utf8")).cells.map(({ source }: { source: string[] }) =>
      [source].flat().join(""),
    );
  const texts = [...pages.map((page) => readFileSync(page, "utf8")), ...notebookFiles().flatMap(sourcesOf)];
  const names = texts
    .flatMap((text) => [...text.matchAll(/import \{([^}]*)\} from "protolab"/g)])
    .flatMap(([, list]) => list.split(",").map((name) => name.trim()))
    .filter((name) => /^\w+$/.test(name));
  const counted = [...Map.groupBy(names, (name) => name)].sort(([, a], [, b]) => b.length - a.length);
  return counted.slice(0, 12).map(([name]) => name);
}

/** The sections for all other names. Each lists the folders of `lib/` whose names it covers. */
export const AUDIENCES: Readonly<Record<string, readonly string[]>> = {
  "Protocols, and parts for writing one": ["protocols", "products", "semantics", "simulation"],
  "Special studies and their results": [
    "scenario",
    "study",
    "analyses",
    "views",
    "results",
    "measure",
    "runs",
  ],
  "Machines, workloads, distributions, and files": ["core", "files", "input"],
  "Analytical models, and parts for writing one": ["models", "formula", "derive"],
  "Charts and notebooks": ["charts", "notebook"],
  "Checking correctness": ["checkers", "fuzzing"],
  "Statistics and evidence": ["statistics", "evidence"],
};
