import assert from "node:assert/strict";
import { test } from "node:test";
import { type Builder, pagesOnDemand } from "./pages-on-demand.ts";

test("a page gets only its own assets, and the rest is built once, after the requests have ended", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const built: string[] = [];
  const build = async (name: string): Promise<Record<string, string>> => ({ [name]: `${built.push(name)}` });
  const builder: Builder = { only: build, keepAll: () => build("all") };
  const pages = pagesOnDemand(assert.ifError, null, async () => builder);
  assert.deepEqual(await pages("home.js"), { "home.js": "1" });
  t.mock.timers.tick(1500);
  await pages("stories.json");
  t.mock.timers.tick(1500);
  assert.deepEqual(built, ["home.js", "stories.json"]);
  t.mock.timers.tick(1000);
  await pages("notebook.js");
  t.mock.timers.tick(5000);
  assert.deepEqual(built, ["home.js", "stories.json", "all", "notebook.js"]);
});

test("cached assets are not built again", async () => {
  const pages = pagesOnDemand(assert.ifError, { "home.js": "cached" }, () => assert.fail("built"));
  assert.deepEqual(await pages("home.js"), { "home.js": "cached" });
});
