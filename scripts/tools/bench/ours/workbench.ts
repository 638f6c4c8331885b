/**
 * Times the workbench in a real browser. Variants:
 *
 * - `open SYSTEM`: from opening the Explore page until the first curve appears.
 * - `curve SYSTEM`: from moving a slider until the curve is redrawn.
 * - `interval SYSTEM`: from moving a slider until the first simulated confidence interval appears.
 * - `worker`, `node`: the page's worker script simulates Raft at `size` rates, in the browser or in this
 *   process.
 */
import { skip } from "../../../../lib/charts/export/browser.fixture.ts";
import type { Answer, Question } from "../../../../lib/lab/messages.ts";
import { LabInBrowser } from "../../../tests/e2e/lab.fixture.ts";
import { firstCurve, slide } from "../../../tests/e2e/workbench-times.fixture.ts";
import { childArguments, report } from "../child.ts";

const { variant, size, operations, seed } = childArguments();
const [mode, system] = variant.split(" ");
if (skip !== false) {
  console.error(skip);
  process.exit(1);
}
const lab = await LabInBrowser.start();
try {
  // Wait for the redirect to the home page to finish. Closing a page during that redirect can hang.
  const home = await lab.open(lab.address);
  await home.waitForSelector(".questions li");
  await home.close();
  if (mode === "worker" || mode === "node") await simulate();
  else await timeInteraction();
} finally {
  await lab.end();
}

async function timeInteraction(): Promise<void> {
  let seconds = 0;
  if (mode === "open") for (let i = 0; i < operations; i++) seconds += await firstCurve(lab, system);
  else {
    const page = await lab.open(`/explore?system=${system}&seed=${seed}`);
    await page.waitForSelector(".points tbody tr");
    const times = await slide(page, operations, mode === "curve" ? "curve" : "interval");
    seconds = times.reduce((sum, time) => sum + time, 0);
  }
  report("workbench", variant, operations, seconds, 1);
}

/** Times the page's worker script, with the same seeds in the browser and in Node. */
async function simulate(): Promise<void> {
  const studies = Math.ceil(operations / size);
  const states = Array.from({ length: studies }, (_, i) => `system=raft&seed=${1000 * seed + i}`);
  const simulated = mode === "node" ? await inNode(states) : await inWorker(states);
  const { seconds, means } = simulated;
  const mean = means.reduce((sum, one) => sum + one, 0) / means.length;
  report("page-simulation", variant, studies * size, seconds, mean);
}

interface Simulated {
  readonly seconds: number;
  readonly means: readonly number[];
}

async function inNode(states: readonly string[]): Promise<Simulated> {
  const means: number[] = [];
  let done = (): void => {};
  const self = {
    postMessage(answer: Answer): void {
      if (answer.is === "point") means.push(answer.point.simulated?.mean ?? Number.NaN);
      if (answer.is === "done") done();
    },
  } as { postMessage(answer: Answer): void; onmessage(event: { readonly data: Question }): void };
  new Function("self", lab.pages["explore-worker.js"])(self);
  const begun = performance.now();
  for (const state of states)
    await new Promise<void>((resolve) => {
      done = resolve;
      self.onmessage({ data: { ask: "simulate", id: 1, state } });
    });
  return { seconds: (performance.now() - begun) / 1000, means };
}

async function inWorker(states: readonly string[]): Promise<Simulated> {
  const page = await lab.open("/notebook");
  return page.evaluate(`new Promise((resolve) => {
    const states = ${JSON.stringify(states)};
    const means = [];
    const worker = new Worker("/explore-worker.js");
    let begun;
    const next = () => {
      const state = states.shift();
      if (state === undefined) resolve({ seconds: (performance.now() - begun) / 1000, means });
      else worker.postMessage({ ask: "simulate", id: 1, state });
    };
    worker.onmessage = ({ data }) => {
      if (data.is === "rates") begun ??= performance.now();
      if (data.is === "point") means.push(data.point.simulated?.mean ?? NaN);
      if (data.is === "done") next();
    };
    next();
  })`);
}
