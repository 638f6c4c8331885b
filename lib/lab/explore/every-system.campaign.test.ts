/** Runs each shipped system in Explore's worker. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sampled } from "../../cases.fixture.ts";
import { buildPages } from "../site/build-pages.ts";
import { readyPages } from "../site/pages.ts";
import { systemsOf } from "../site/system-scripts.ts";
import { startScript } from "./worker.fixture.ts";

const pages = readyPages() ?? (await buildPages());

for (const { id, model } of sampled(systemsOf(pages), 6))
  test(`${id}: the worker draws its model, simulates a point, and records an animation`, async () => {
    const { hear, stop } = startScript(pages["explore-worker.js"]);
    const state = `system=${id}`;
    const { svg, noModel } = await hear("curve", { ask: "curve", id: 1, state, width: 600, sketch: true });
    assert.deepEqual([svg !== "", noModel === null], [model !== null, model !== null], noModel ?? "");
    const { motion } = await hear("motion", { ask: "motion", id: 2, state, faults: null });
    assert.ok(motion.trace.messages.length > 0);
    const { point } = await hear("point", { ask: "simulate", id: 3, state });
    stop();
    assert.notEqual(point.simulated, null);
  });
