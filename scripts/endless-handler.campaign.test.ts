/** Checks that SIGTERM ends a command even if the simulation never yields. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sampleFiles } from "../lib/input/sample-files.fixture.ts";
import { endOf, startCommand } from "./command.fixture.ts";

const write = sampleFiles();

const ENDLESS = `import { defineProtocol } from "protolab";
export default defineProtocol({
  name: "endless",
  boot: () => ({}),
  request() {
    console.error("looping");
    for (;;);
  },
  messages: {},
});
`;

test("SIGTERM ends a simulation inside a handler with an infinite loop", async () => {
  const child = startCommand(["simulate", write(ENDLESS, "endless.mts"), "seed=1", "operations=100"]);
  let shown = "";
  let watchdog: NodeJS.Timeout | undefined;
  child.stderr?.on("data", (text) => {
    shown += String(text);
    if (watchdog !== undefined || !shown.includes("looping")) return;
    child.kill("SIGTERM");
    watchdog = setTimeout(() => child.kill("SIGKILL"), 30_000);
  });
  const code = await endOf(child);
  clearTimeout(watchdog);
  assert.equal(code, 143, shown);
});
