/**
 * `npm run record`: adds new public names, commands, and fields to the record in `data/golden`.
 *
 * It fails if there are breaking changes. `-- --give-up` accepts them, and `-- --release` makes the current
 * API the baseline for future checks, if every long-running test has passed.
 */
import { currentRevision, openParts, readRecord } from "../../tools/test-runner/campaign-record.ts";
import { titleOf } from "../../tools/test-runner/results.ts";
import { campaignParts } from "../../tools/test-runner/suites.ts";
import { compareWithRecord, writeRecord, writeRelease } from "./record.ts";

const flags = process.argv.slice(2);
const unknown = flags.find((flag) => !["--give-up", "--release"].includes(flag));
if (unknown !== undefined) {
  console.error(`record: option must be --give-up or --release, got ${unknown}`);
  process.exit(2);
}
const root = process.cwd().replaceAll("\\", "/");
if (flags.includes("--release")) {
  const { unpassed, older } = openParts(campaignParts().map(titleOf), readRecord(), currentRevision());
  for (const { part, commit } of older) console.log(`older   ${part} passed on ${commit}`);
  for (const { part, result } of unpassed) console.log(`${result.padEnd(7)} ${part}`);
  if (unpassed.length > 0) {
    console.error(
      `record: ${unpassed.length} of the long-running tests must still pass, so nothing was written. Run: npm run campaign -- --resume`,
    );
    process.exit(1);
  }
  writeRelease(root);
}
const state = await compareWithRecord(root);
const { broken, grown } = state;
for (const line of broken) console.log(`broken  ${line}`);
if (broken.length > 0 && !flags.includes("--give-up")) {
  console.error(
    `record: found ${broken.length} breaking changes, so nothing was written. Fix them, or accept them with: npm run record -- --give-up`,
  );
  process.exit(1);
}
writeRecord(state);
for (const line of grown) console.log(`new     ${line}`);
console.log(`record: ${grown.length} new lines, ${broken.length} breaking changes accepted`);
