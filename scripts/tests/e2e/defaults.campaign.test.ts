/** Checks that `simulate NAME` with default settings gives a stable result for every protocol. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { closeWorkers } from "../../../lib/runs/threads.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";

after(closeWorkers);

for (const name of protocolIndex.keys())
  test(`simulate ${name}`, async () => {
    const terminal = recordingTerminal();
    assert.equal(
      await runCli(["simulate", name, "seed=1", "--json", "--quiet"], terminal),
      0,
      terminal.written.err,
    );
    const { state, reason } = JSON.parse(terminal.written.out);
    assert.match(state, /^(steady|decided)$/, reason);
  });
