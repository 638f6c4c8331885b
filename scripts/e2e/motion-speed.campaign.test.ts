/** Measures the animation's frame rate with 50 nodes and 2,000 messages in flight. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { chromium } from "playwright-core";
import { findBrowser } from "../../lib/charts/export/browser.ts";
import { codePath } from "../../lib/files/package-paths.ts";
import { loadEsbuild } from "../../lib/runs/code/esbuild.ts";

const HERE = codePath("scripts/e2e/");
const ENTRY = `export { Scene } from "../../lib/lab/pages/motion/scene.ts";
export { drawScene } from "../../lib/lab/pages/motion/drawing.ts";`;
const found = findBrowser();
const SECONDS = 4;

/**
 * Browser script that animates 2,000 concurrent messages, each in flight for 100 ms. One in five then queues
 * briefly.
 */
const MEASURE = `(async () => {
  const [nodes, inFlight, flight, to] = [50, 2000, 0.1, ${2 * SECONDS}];
  const messages = Array.from({ length: inFlight * to / flight }, (_, i) => {
    const sent = (i * flight) / inFlight;
    const arrived = sent + flight;
    const receiver = (i * 7 + 1 + (i % 49)) % nodes;
    const handled = arrived + (i % 5 === 0 ? flight / 10 : 0);
    return { from: (i * 7)% nodes, to: receiver, kind: "kind " + (i % 6), bytes: 1, sent, left: sent, arrived, handled };
  });
  const spans = Array.from({ length: 5000 }, (_, i) => ({ process: i % nodes, kind: i % 50 === 0 ? "leads" : "writes", from: i / 1000, to: i / 1000 + 1, label: "" }));
  const processes = Array.from({ length: nodes }, (_, i) => "node " + i);
  const trace = { title: "", processes, from: 0, to, messages, spans, marks: [], cuts: [], quorumEdges: [] };
  const scene = new motion.Scene({ trace, nodes: [], faults: [], latency: flight });
  const canvas = document.createElement("canvas");
  [canvas.width, canvas.height] = [860, 420];
  document.body.append(canvas);
  const context = canvas.getContext("2d");
  let count = 0;
  const begun = performance.now();
  for (let now = begun; now < begun + ${1000 * SECONDS}; now = await new Promise(requestAnimationFrame)) {
    motion.drawScene(context, scene, 0.2 + (now - begun) / 1000, [860, 420], ["#000", "#fff"]);
    count++;
  }
  let shown = 0;
  scene.each(1, () => shown++);
  return { count, rate: (1000 * count) / (performance.now() - begun), shown };
})()`;

test("the animation is fast enough for 60 frames per second", {
  skip: found === undefined ? "no browser found" : false,
}, async (t) => {
  const { outputFiles } = await loadEsbuild().build({
    stdin: { contents: ENTRY, resolveDir: HERE },
    bundle: true,
    format: "iife",
    globalName: "motion",
    write: false,
    logLevel: "silent",
  });
  const browser = await chromium.launch({ executablePath: found?.path ?? "", args: ["--no-sandbox"] });
  try {
    const devtools = await browser.newBrowserCDPSession();
    /** Returns the total CPU time of the browser's processes, in milliseconds. */
    const computed = async (): Promise<number> => {
      const { processInfo } = await devtools.send("SystemInfo.getProcessInfo");
      return 1000 * processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
    };
    const page = await browser.newPage();
    await page.addScriptTag({ content: outputFiles[0].text });
    const before = await computed();
    const { count, rate, shown } = (await page.evaluate(MEASURE)) as Record<
      "count" | "rate" | "shown",
      number
    >;
    const each = ((await computed()) - before) / count;
    t.diagnostic(
      `${shown} messages: ${rate.toFixed(1)} frames per second, ${each.toFixed(1)} ms of CPU time each`,
    );
    assert.ok(shown >= 2000, `${shown}`);
    // Check CPU time per frame rather than the frame rate, which depends on other load on the machine.
    assert.ok(each < 1000 / 60, `a frame took ${each} ms of CPU time`);
  } finally {
    await browser.close();
  }
});
