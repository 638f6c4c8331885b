/** Tests `LiveKernel` with a real kernel. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { NotebookEvent } from "../messages.ts";
import { LiveKernel } from "./live-kernel.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-live-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const run = async (live: LiveKernel, id: string, source: string): Promise<string> =>
  (await live.run({ cells: [{ id, source }] })).is;

test("the kernel provides completions and help, and runs queued cells after a failure but not after a stop", {
  timeout: 120_000,
}, async () => {
  const events: NotebookEvent[] = [];
  const live = new LiveKernel({ path: join(folder, "n.ipynb") }, (event) => events.push(event));
  const code = 'const mood = "🙂🙂"; mood.toUpperC';
  try {
    const found = await live.introspect("complete_request", code, code.length);
    assert.deepEqual(found["matches"], ["toUpperCase"]);
    const [start, end] = ["cursor_start", "cursor_end"].map((name) => Number(found[name]));
    assert.equal(code.slice(start, end), "toUpperC");
    const help = await live.introspect("inspect_request", code, code.indexOf("mood.") + 1);
    assert.match(JSON.stringify(help["data"]), /const mood/);
    // Nothing has run yet, so names must be resolved from the source of the cells above.
    const above = [{ id: "a", source: 'import { ms } from "protolab";\nlet wait = ms(5)' }];
    const first = await live.introspect("inspect_request", "wait", 1, above);
    assert.match(JSON.stringify(first["data"]), /let wait: Seconds/);

    const failing = run(
      live,
      "fails",
      "await new Promise((done) => setTimeout(done, 300)); throw new Error('no')",
    );
    assert.deepEqual(await Promise.all([failing, run(live, "next", "'runs'")]), ["failed", "done"]);
    const waits = [
      run(live, "loops", "await new Promise(() => setInterval(() => {}, 50))"),
      run(live, "waits", "1"),
    ];
    await new Promise((done) => setTimeout(done, 300));
    assert.equal(await live.stop(), true);
    assert.deepEqual(await Promise.all(waits), ["stopped", "stopped"]);
    assert.deepEqual(events.at(-1), { queue: [] });
    assert.ok(
      !events.some((event) => "cell" in event && event.cell === "waits"),
      "a canceled cell never runs",
    );
  } finally {
    await live.end();
  }
});

test("a sweep shows a live chart until it ends", { timeout: 300_000 }, async () => {
  const shown: string[] = [];
  const live = new LiveKernel({ path: join(folder, "n.ipynb") }, (event) => {
    if ("html" in event) shown.push(String(event.html));
  });
  const code = `import { scenario, study } from "protolab";
    const result = await study(scenario("raft")).sweep({ rate: [100, 2000, 9000, 25000, 28000] }).run({ seed: 1, workers: 1 });`;
  try {
    assert.equal(await run(live, "sweep", code), "done", shown.at(-1));
    const counts = shown.flatMap((html) => /<img[^>]*(\d) of 5 points/.exec(html)?.[1] ?? []);
    assert.ok(counts[0] === "0" && counts.at(-1) !== "0", `${counts}`);
    assert.doesNotMatch(String(shown.at(-1)), /<img/);
  } finally {
    await live.end();
  }
});
