/**
 * Measures the browser's CPU time per drawing, which depends less on other load than the frame rate does. Variants:
 *
 * - `frame scene`: a frame of the animation, with `size` messages in flight.
 * - `frame dots`: a frame with only that many dots.
 * - `redraw SYSTEM`: a step of a slider in Explore.
 * - `insert SYSTEM`: parsing and laying out the finished chart.
 */
import type { Page } from "playwright-core";
import { codePath } from "../../../../lib/files/package-paths.ts";
import { loadEsbuild } from "../../../../lib/runs/code/esbuild.ts";
import { LabInBrowser } from "../../../tests/e2e/lab.fixture.ts";
import { slide } from "../../../tests/e2e/workbench-times.fixture.ts";
import { childArguments, report } from "../child.ts";

const { variant, size, operations } = childArguments();
const [mode, subject] = variant.split(" ");

/** Browser script that prepares a scene. Each message is in flight for 100 ms, and one in five then queues. */
const SCENE = `import { Scene } from "./scene.ts";
  import { drawScene } from "./drawing.ts";
  const [nodes, inFlight, flight, to] = [50, ${size}, 0.1, ${1 + operations / 60}];
  const messages = Array.from({ length: inFlight * to / flight }, (_, i) => {
    const sent = (i * flight) / inFlight;
    const arrived = sent + flight;
    const receiver = (i * 7 + 1 + (i % 49)) % nodes;
    const handled = arrived + (i % 5 === 0 ? flight / 10 : 0);
    return { from: (i * 7) % nodes, to: receiver, kind: "kind " + (i % 6), bytes: 1, sent, left: sent, arrived, handled };
  });
  const spans = Array.from({ length: 5000 }, (_, i) =>
    ({ process: i % nodes, kind: i % 50 === 0 ? "leads" : "writes", from: i / 1000, to: i / 1000 + 1, label: "" }));
  const processes = Array.from({ length: nodes }, (_, i) => "node " + i);
  const trace = { title: "", processes, from: 0, to, messages, spans, marks: [], cuts: [], quorumEdges: [] };
  const scene = new Scene({ trace, nodes: [], faults: [], latency: flight });
  const canvas = Object.assign(document.createElement("canvas"), { width: 860, height: 420 });
  const context = document.body.appendChild(canvas).getContext("2d");
  globalThis.shown = 0;
  scene.each(0.5, () => globalThis.shown++);
  globalThis.draw = {
    scene: (frame) => drawScene(context, scene, 0.2 + frame / 60, [860, 420], ["#000", "#fff"]),
    dots(frame) {
      context.clearRect(0, 0, 860, 420);
      for (let i = 0; i < inFlight; i++) context.fillRect((i * 7.3 + frame) % 860, (i * 3.1) % 420, 4, 4);
    },
  };`;

/** Runs a statement once per frame. */
const inFrames = (page: Page, statement: string): Promise<unknown> =>
  page.evaluate(`(async () => {
    for (let frame = 0; frame < ${operations}; frame++) { ${statement}; await new Promise(requestAnimationFrame); }
  })()`);

type Drawing = () => Promise<unknown>;

async function animation(lab: LabInBrowser): Promise<Drawing> {
  const stdin = { contents: SCENE, resolveDir: codePath("lib/lab/pages/motion/") };
  const { outputFiles } = await loadEsbuild().build({ stdin, bundle: true, write: false });
  const page = await lab.context.newPage();
  await page.addScriptTag({ content: outputFiles[0].text });
  const shown = Number(await page.evaluate("shown"));
  if (shown < size) throw new Error(`the scene must show ${size} messages, got ${shown}`);
  return () => inFrames(page, `draw.${subject}(frame)`);
}

async function explore(lab: LabInBrowser): Promise<Drawing> {
  await (await lab.open(lab.address)).waitForSelector(".questions li");
  const page = await lab.open(`/explore?system=${subject}`);
  await page.waitForSelector(".points tbody tr:nth-child(8)");
  return mode === "redraw"
    ? () => slide(page, operations, "curve")
    : () => inFrames(page, 'document.querySelector(".figure").innerHTML += ""');
}

const lab = await LabInBrowser.start();
try {
  const draw = await (mode === "frame" ? animation(lab) : explore(lab));
  const devtools = await lab.browser.newBrowserCDPSession();
  const cpuSeconds = async (): Promise<number> => {
    const { processInfo } = await devtools.send("SystemInfo.getProcessInfo");
    const counted = processInfo.filter(({ type }) => mode === "frame" || type === "renderer");
    return counted.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  };
  const before = await cpuSeconds();
  await draw();
  report(mode, variant, operations, (await cpuSeconds()) - before, 1);
} finally {
  await lab.end();
}
