/** Tests that `protolab export` writes the same files as a loaded result. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { after, test } from "node:test";
import { loadResult, scenario, study } from "../../../lib/index.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-export-"));
after(() => rmSync(folder, { recursive: true }));

test("a stored result with a computed column is exported as the library exports it", async () => {
  const [saved, byLibrary, byCommand] = ["saved", "library", "command"].map((name) => join(folder, name));
  const result = await study(scenario("raft"))
    .sweep({ nodes: [3, 5] })
    .run({ seed: 1, workers: 1, progress: false, runs: 5, operations: 100, warmUp: 10 });
  const onFile = (): void => {};
  await result.withColumn("perNode = commitLatency / nodes").export(saved, { formats: ["json"], onFile });
  const formats = ["csv", "tex", "svg"] as const;
  const { files } = await loadResult(saved).export(byLibrary, { formats, onFile });
  const terminal = recordingTerminal();
  const words = ["export", saved, "--formats", formats.join(), "--out", byCommand];
  assert.equal(await runCli(words, terminal), 0, terminal.written.err);
  assert.match(readFileSync(join(byCommand, "rows.csv"), "utf8"), /perNode/);
  for (const file of files)
    assert.equal(
      readFileSync(join(byCommand, relative(byLibrary, file)), "utf8"),
      readFileSync(file, "utf8"),
    );
});
