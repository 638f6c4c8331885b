/**
 * Runs every shell command and TypeScript block in the README and under `docs`. Each must succeed and print
 * the output that the page shows, unless CI shrinks it. Examples that are marked as slow run in `snippets.campaign.test.ts`.
 */

import { sized } from "../../../lib/cases.fixture.ts";
import { type Example, examplesOf } from "./examples.ts";
import { testExamples, testScriptsTogether } from "./page-tests.fixture.ts";
import { manualPages, readPage } from "./pages.ts";
import { shrinker } from "./small-examples.fixture.ts";

const independent: Example[] = [];
for (const path of manualPages()) {
  const all = examplesOf(path, readPage(path));
  // The fast commands of a slow block can run alone, unless the page shows the whole block's output.
  const hasFastCommands = ({ language, sections, needs }: Example): boolean =>
    language === "sh" && sections.length === 0 && !needs.some(({ slow }) => slow);
  const fast = all.filter((example) => !example.slow || hasFastCommands(example));
  const alone = fast.filter(
    (example) =>
      example.language === "ts" &&
      example.needs.length === 0 &&
      !all.some(({ needs }) => needs.includes(example)),
  );
  const resize = sized(shrinker(path, fast), (example: Example) => example);
  independent.push(...alone.map(resize));
  testExamples(fast.filter((example) => !alone.includes(example)).map(resize), ({ long }) => !long);
}
testScriptsTogether(independent);
