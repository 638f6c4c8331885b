import assert from "node:assert/strict";
import { after } from "node:test";
import { setTimeout } from "node:timers/promises";
import { type PlannedSweep, usePreviews } from "../results/preview.ts";
import type { StudyRow } from "../results/row.ts";
import { QUICK, withFastModel } from "../results/two-systems.fixture.ts";
import { slow } from "../slow.fixture.ts";
import { liveChart, notebookPreview } from "./live-chart.ts";
import { type MimeBundle, PROGRESS_MIME } from "./mime.ts";

after(() => usePreviews(notebookPreview));

slow(
  "a live chart shows the model first, then the finished points, and leaves nothing to store",
  async () => {
    const sweeps: PlannedSweep[] = [];
    const rows: StudyRow[] = [];
    const shown: MimeBundle[] = [];
    let ends = 0;
    usePreviews((sweep) => {
      sweeps.push(sweep);
      return { add: (row) => rows.push(row), end: () => ends++ };
    });
    for (const progress of [false, true])
      await withFastModel.run({ ...QUICK, measure: "commitLatency", progress });
    assert.deepEqual([sweeps.length, rows.length, ends], [1, 6, 1]);

    const image = (): string => String(shown.at(-1)?.["image/svg+xml"]);
    const chart = liveChart(sweeps[0], (data) => shown.push(data));
    assert.match(image(), /0 of 6 points/);
    assert.doesNotMatch(image(), /Points: simulation/);
    for (const row of rows.slice(0, 2)) chart.add(row);
    await setTimeout(5);
    assert.match(image(), /2 of 6 points/);
    assert.match(image(), /Points: simulation/);
    chart.add(rows[2]);
    chart.end();
    await setTimeout(400);
    assert.deepEqual(shown.at(-1), { "text/plain": "", [PROGRESS_MIME]: {} });
    assert.ok(shown.every((data) => PROGRESS_MIME in data));
  },
);
