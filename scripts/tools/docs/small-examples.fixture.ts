/** The sizes at which CI runs the manual's costlier examples. `npm run campaign` runs them as they are written. */
import assert from "node:assert/strict";
import type { Example } from "./examples.ts";

const WORDS = "runs=5 operations=200 warmUp=50";
const OPTIONS = "runs: 5, operations: 200, warmUp: 50";
const command = (text: string, words = WORDS) => ({ [text]: `${text} ${words}` });
const script = (options: string) => ({ [`.run({ ${options} })`]: `.run({ seed: 1, ${OPTIONS} })` });

/** Replacements in the examples of each page. Each text must occur. */
const SMALL_SIZES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "README.md": {
    ...command("raft,epaxos testbed=regions"),
    ...script("seed: 1"),
    "[3, 5, 9], bandwidth": "[3, 5], bandwidth",
    "measure: [": `${OPTIONS}, measure: [`,
  },
  "docs/guides/charts.md": { ...script("seed: 1, operations: 1000"), "[5, 20, 50]": "[2, 5]" },
  "docs/guides/compare.md": script("seed: 1"),
  "docs/guides/fair-comparisons.md": {
    "[0, 0.1, 0.2, 0.3, 0.4, 0.5]": "[0, 0.5]",
    "users=256": `users=8 ${WORDS}`,
    "lan --over nodes=3,5": "lan --over nodes=3",
    ...command("servers=10 rate=8000/s", "operations=500 warmUp=100"),
    ...script("seed: 1, operations: 1000"),
  },
  "docs/guides/notebooks.md": { "balancing/how-many-servers.ipynb": "start-here.ipynb" },
  "docs/guides/processes.md": {
    ...command("sweep pool.ts", "runs=5 operations=500"),
    "(erlang).run({ seed: 1": `(erlang).run({ seed: 1, ${OPTIONS}`,
    "9] }).run({ seed: 1": `9] }).run({ seed: 1, ${OPTIONS}`,
    "[100, 1000]": "[10, 100]",
  },
  "docs/guides/sweeps.md": { ...command("rate=2000/s,10000/s"), ...script("seed: 1, operations: 2000") },
  "docs/guides/your-own-protocol.md": { ...command("raft,weighted.ts"), ...command("copies=1,3 nodes=5") },
  "docs/reference/verdicts.md": script("seed: 1"),
  "docs/systems/consensus.md": { ...script("seed: 1"), ...script("seed: 1, operations: 2000") },
  "docs/systems/replication.md": { "precision=0.3": WORDS, "operations=1000": WORDS },
  "docs/systems/services.md": { "horizon=1d": "horizon=2h runs=5", ...script("seed: 1, precision: 0.1") },
  "docs/systems/storage.md": {
    '"tasks": 20': '"tasks": 4',
    "operations=100 ": "operations=20 precision=0.5 ",
  },
};

/** Shrinks the examples of a page. One that changes must still write its pictures, but may print other numbers. */
export function shrinker(path: string, examples: readonly Example[]): (example: Example) => Example {
  const edits = Object.entries(SMALL_SIZES[path] ?? {});
  for (const [full] of edits)
    assert.ok(
      examples.some(({ code }) => code.includes(full)),
      `SMALL_SIZES replaces "${full}", which ${path} lacks`,
    );
  return (example) => {
    const code = edits.reduce((text, [full, small]) => text.replaceAll(full, small), example.code);
    const sections = example.sections.filter(({ picture }) => picture !== null || code === example.code);
    return { ...example, code, sections };
  };
}
