/** Says which files are the manual, and which long-running parts depend on them. */

const TOP_LEVEL_PAGES = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md"];

/** Returns whether a path from the project root is a page or a picture of the manual. */
export const isManual = (path: string): boolean => path.startsWith("docs/") || TOP_LEVEL_PAGES.includes(path);

/** The parts whose result can change if only the manual does. */
export const MANUAL_READERS: readonly string[] = [
  // These run or check the manual's examples and tables.
  "scripts/tools/docs/manual",
  "scripts/tools/docs/snippets",
  "scripts/tests/e2e/workbench-controls",
  // These install the package as a page describes it, or open the manual that is shipped or published.
  "scripts/tools/pack/first-paper",
  "scripts/tools/pack/git-url",
  "scripts/tools/pack/installed",
  "scripts/tools/pack/toolchains",
  "scripts/tests/e2e/lab-site",
];
