/**
 * Measures the workbench's responsiveness in a real browser. Reports CPU time as well as wall-clock time,
 * because CPU time is less sensitive to other processes.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { CDPSession, Page } from "playwright-core";
import { LabInBrowser, skip } from "./lab.fixture.ts";
import { slide } from "./workbench-times.fixture.ts";

const STEPS = 20;
/** Limit on the CPU time per slider step, in milliseconds. */
const MAX_SLIDE_MS = 60;

describe("workbench responsiveness", { skip }, () => {
  let lab: LabInBrowser;
  let devtools: CDPSession;
  before(async () => {
    lab = await LabInBrowser.start();
    devtools = await lab.browser.newBrowserCDPSession();
    await (await lab.open(lab.address)).waitForSelector(".questions li");
  });
  after(() => lab?.end());

  /** Returns the total CPU time of the pages and their workers, in milliseconds. */
  const computed = async (): Promise<number> => {
    const { processInfo } = await devtools.send("SystemInfo.getProcessInfo");
    const pages = processInfo.filter(({ type }) => type === "renderer");
    return 1000 * pages.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  };
  /** Runs an action and describes its wall-clock time and CPU time. */
  const timed = async (act: () => Promise<unknown>): Promise<string> => {
    const [begun, before] = [performance.now(), await computed()];
    await act();
    return `${Math.round(performance.now() - begun)} ms, ${Math.round((await computed()) - before)} ms of CPU time`;
  };

  for (const system of ["raft", "zab", "mencius", "mmc"])
    test(`${system}: time to the first curve, to a redraw, and to the first simulated point`, async (t) => {
      let tab: Page | undefined;
      const first = await timed(async () => {
        tab = await lab.open(`/explore?system=${system}`);
        await tab.waitForSelector(".figure svg");
      });
      const page = tab as Page;
      await page.waitForSelector(".points tbody tr:nth-child(8)", { timeout: 60_000 });
      const before = await computed();
      const times = (await slide(page, STEPS, "curve")).sort((a, b) => a - b);
      const median = 1000 * times[STEPS >> 1];
      const each = ((await computed()) - before) / STEPS;
      const interval = await timed(() => page.waitForSelector(".points tbody tr"));
      await page.close();
      t.diagnostic(`first curve: ${first}`);
      t.diagnostic(`slider to curve: ${Math.round(median)} ms, ${Math.round(each)} ms of CPU time`);
      t.diagnostic(`first simulated point after the slider stops: ${interval}`);
      assert.ok(each < MAX_SLIDE_MS, `redrawing the curve took ${each} ms of CPU time`);
    });
});
