/** The same in a real browser: a page's worker simulates, and the page stays free. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findBrowser, withBrowser } from "../../charts/browser.ts";
import { pageScript } from "./in-page.fixture.ts";
import { rows } from "./page-study.fixture.ts";

test("a page's worker gives the rows that Node gives, to 12 digits", async (t) => {
  if (findBrowser() === undefined) return t.skip("no browser found");
  const script = `${await pageScript()}; page.rows().then(postMessage, (error) => postMessage(String(error)));`;
  const there = await withBrowser(async (session) => {
    const page = await session.newPage();
    return page.evaluate(`new Promise((resolve) => {
      const worker = new Worker(URL.createObjectURL(new Blob([${JSON.stringify(script)}])));
      worker.onmessage = ({ data }) => resolve(data);
      worker.onerror = ({ message }) => resolve(message);
    })`);
  });
  assert.equal(there, await rows());
});
