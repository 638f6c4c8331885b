/** Checks that commands respond promptly to Ctrl-C and SIGTERM, and exit with the matching code. */

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { costly } from "../../../lib/slow.fixture.ts";
import { set } from "./bad-input.fixture.ts";
import { endOf, startCommand } from "./command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab interruption "));
after(() => rmSync(folder, { recursive: true }));

process.env["PROTOLAB_BROWSER"] = "none";

test("a long simulation exits with 130 on Ctrl-C and 143 on SIGTERM", async () => {
  const length = ["--set", "operations=1000000", "--set", "runs=50", "--workers", "2"];
  const codes = (["SIGINT", "SIGTERM"] as const).map(async (signal) => {
    const child = startCommand(["simulate", "raft", ...length]);
    child.stderr?.once("data", () => child.kill(signal));
    return endOf(child);
  });
  assert.deepEqual(await Promise.all(codes), [130, 143]);
});

costly("a simulation that runs longer than estimated still responds to a signal", async () => {
  const child = startCommand(["simulate", "raft", ...set("seed=1", "nodes=31", "operations=28000")]);
  let shown = "";
  child.stderr?.on("data", (text) => {
    if (shown === "") child.kill("SIGTERM");
    shown += String(text);
  });
  assert.equal(await endOf(child), 143);
  assert.doesNotMatch(shown, /replication 5/);
});

test("a study file with an infinite loop can be interrupted", async () => {
  const begun = join(folder, "endless-begun");
  const file = join(folder, "loop.mts");
  writeFileSync(
    file,
    `import { writeFileSync } from "node:fs";\nwriteFileSync(${JSON.stringify(begun)}, "");\nfor (;;);\nexport const study = 1;\n`,
  );
  const child = startCommand(["sweep", file, "--seed", "1"]);
  while (!existsSync(begun) && child.exitCode === null) await wait(20);
  child.kill("SIGINT");
  await endOf(child);
  assert.equal(child.signalCode, "SIGINT"); // A shell reports this as exit code 130.
});

costly(
  "a derivation for a large cluster reports its progress, and says that a signal stopped it",
  async () => {
    const settings = ["rate=10/s", "operations=10", "runs=5", "--seed", "1", "--workers", "1"];
    const child = startCommand([
      "sweep",
      "raft",
      "--over",
      "nodes=2000,2002",
      "--model",
      "derived",
      ...settings,
    ]);
    let shown = "";
    child.stderr?.once("data", () => child.kill("SIGTERM"));
    for (const stream of [child.stdout, child.stderr]) stream?.on("data", (text) => (shown += String(text)));
    assert.equal(await endOf(child), 143);
    assert.match(shown, /deriving closed forms, 0 probes[\s\S]*stopped: 0 of 2 points/);
  },
);

test("a command without partial results says that a signal stopped it", async () => {
  const child = startCommand(["derive", "raft", "--workers", "1"]);
  let shown = "";
  child.stderr?.once("data", () => child.kill("SIGINT"));
  child.stderr?.on("data", (text) => (shown += String(text)));
  assert.equal(await endOf(child), 130);
  assert.match(shown, /protolab: stopped before it had a result\n$/);
});
