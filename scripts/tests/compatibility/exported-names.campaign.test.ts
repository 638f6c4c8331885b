/** Today's exports have every file, column, and LaTeX key that a release exported for the same sweep, and their charts mean the same. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readStoredResult } from "../../../lib/study/stored-result.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { changedMeanings, meaningsIn } from "./chart-meanings.fixture.ts";
import { commandOf, namesIn, recordedMeanings, recordedNames, SWEEPS } from "./exported-names.fixture.ts";

const recorded = recordedNames();
const meanings = recordedMeanings();

for (const sweep of SWEEPS)
  test(`sweep ${sweep.join(" ")}`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "protolab-names-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const releases = Object.entries(recorded[sweep.join(" ")] ?? {});
    assert.ok(
      releases.some(([, names]) => names.length > 0),
      "no release is recorded",
    );
    const terminal = recordingTerminal();
    assert.equal(await runCli(commandOf(sweep, folder), terminal), 0, terminal.written.err);
    const found = new Set(namesIn(folder));
    const lost = releases.flatMap(([release, names]) =>
      names.filter((name) => !found.has(name)).map((name) => `${release}: ${name}`),
    );
    assert.equal(lost.length, 0, `${lost.length} names are gone:\n${lost.join("\n")}`);
    const key = sweep.join(" ");
    assert.deepEqual(changedMeanings(key, meanings[key], meaningsIn(folder, readStoredResult)), []);
  });
