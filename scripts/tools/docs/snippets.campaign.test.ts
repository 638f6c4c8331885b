/**
 * Runs the manual's examples that are marked as slow, except for the commands that `.ci/run` already runs.
 */
import { examplesOf, withNeeds } from "./examples.ts";
import { testExamples } from "./page-tests.fixture.ts";
import { manualPages, readPage } from "./pages.ts";

const ofChecks = readPage(".ci/run")
  .replace(/^step /gm, "")
  .split("\n");
const isChecked = (command: string): boolean => ofChecks.some((text) => `${text} `.startsWith(`${command} `));

/** Removes the commands that CI runs, so that `npm ci && npm start` becomes `npm start`. */
const withoutChecks = (code: string): string =>
  code.replace(/^(.+?) && /gm, (all, command) => (isChecked(command) ? "" : all));

for (const path of manualPages()) {
  const all = examplesOf(path, readPage(path));
  const slow = all.filter((example) => example.slow);
  testExamples(
    withNeeds(all, slow).map((example) => ({ ...example, code: withoutChecks(example.code) })),
    ({ line }) => !isChecked(line),
  );
}
