/** The law *independent* for closed forms: reuse changes no formula, also after an edit of the protocol. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { scratchFolder } from "../../scripts/tests/laws/laws.fixture.ts";

/** A server that makes some round trips to its neighbor before it replies. */
const scriptWith = (trips: number): string => `
import { defineProtocol, scenario, study } from "protolab";
const pinger = defineProtocol({
  name: "pinger", answers: "none", boot: () => ({}),
  request(_node, operation, context) { context.send(1, { kind: "ping", operation, left: ${trips} }); },
  messages: {
    ping(_node, message, from, context) { context.send(from, { ...message, kind: "pong" }); },
    pong(_node, { operation, left }, from, context) {
      if (left > 1) context.send(from, { kind: "ping", operation, left: left - 1 });
      else context.reply(operation, 0);
    },
  },
});
const { closedForms } = await study(scenario(pinger, { rtt: "10 ms", clients: "node 0" }))
  .sweep({ rate: [50, 100] })
  .compareWith("derived")
  .run({ seed: 1, runs: 2, operations: 50, workers: 1, progress: false, warn() {} });
console.log(closedForms[0].text);`;

test("an unchanged sweep reuses its closed forms, and an edited protocol gets new ones", (context) => {
  const folder = scratchFolder(context);
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(
    fileURLToPath(new URL("..", import.meta.url)),
    join(folder, "node_modules/protolab"),
    "junction",
  );
  const formsWith = (trips: number, reuse: string): string => {
    writeFileSync(join(folder, "script.mjs"), scriptWith(trips));
    const env = { ...process.env, PROTOLAB_REUSE: reuse };
    return String(execFileSync(process.execPath, ["script.mjs"], { cwd: folder, env }));
  };
  const stored = (): number => readdirSync(join(folder, ".protolab/runs")).length;
  const first = formsWith(2, "on");
  const files = stored();
  assert.match(first, /commitLatency = 2 \* rtt/);
  assert.deepEqual([formsWith(2, "on"), stored()], [first, files]);
  const edited = formsWith(3, "on");
  assert.match(edited, /commitLatency = 3 \* rtt/);
  assert.equal(edited, formsWith(3, "off"));
});
