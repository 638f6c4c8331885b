/** Measures Explore's response times with the page's own clock. */
import type { Page } from "playwright-core";
import type { LabInBrowser } from "./lab.fixture.ts";

/** Opens Explore in a new tab, and returns the seconds until the first curve appears. */
export async function firstCurve(lab: LabInBrowser, system: string): Promise<number> {
  const page = await lab.context.newPage();
  await page.addInitScript(`globalThis.drawn = new Promise((resolve) => {
    new MutationObserver((_, observer) => {
      if (document.querySelector(".figure svg") === null) return;
      observer.disconnect();
      requestAnimationFrame(() => resolve(performance.now()));
    }).observe(document, { childList: true, subtree: true });
  });`);
  await page.goto(`${lab.origin}/explore?system=${system}`);
  const milliseconds = Number(await page.evaluate("globalThis.drawn"));
  await page.close();
  return milliseconds / 1000;
}

/**
 * Moves a slider repeatedly, and waits for the page to update after each step.
 *
 * @param until whether to wait only for the curve, or also for the first simulated confidence interval
 * @returns the duration of each step in seconds
 */
export function slide(page: Page, steps: number, until: "curve" | "interval"): Promise<number[]> {
  return page.evaluate(`(async () => {
    const slider = document.querySelector('input[aria-label="Payload"], input[aria-label="Mean service time"]');
    const changed = (place, isThere) => new Promise((resolve) => {
      const observer = new MutationObserver(() => {
        if (!isThere()) return;
        observer.disconnect();
        requestAnimationFrame(resolve);
      });
      observer.observe(document.querySelector(place), { childList: true, subtree: true });
    });
    const times = [];
    for (let i = 0; i < ${steps}; i++) {
      const begun = performance.now();
      const curve = changed(".figure", () => true);
      slider.value = String(100 + (i % 50));
      slider.dispatchEvent(new Event("input"));
      await curve;
      if (${until === "interval"})
        await changed(".points", () => document.querySelector(".points tbody tr") !== null);
      times.push((performance.now() - begun) / 1000);
    }
    return times;
  })()`);
}
