/** Tests that a study gets all of a file's measurements, and keeps unlike blocks apart. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "protolab";
import { fileNotes } from "../../core/spec/file-notes.ts";
import { sampleFiles } from "../../input/sample-files.fixture.ts";
import { slow } from "../../slow.fixture.ts";

const write = sampleFiles();
const RUN = { seed: 1, runs: 2, operations: 200, warmUp: { rule: "fixed", operations: 20 } } as const;
const sweep = study(scenario("raft")).sweep({ rate: [100] });
const result = await sweep.run(RUN);

const meansOf = (text: string, options = {}): number[] =>
  result.withMeasurements(write(text), options).measurements.map(({ mean }) => mean);
const notesOf = (text: string): string =>
  fileNotes(result.withMeasurements(write(text)).measurements).join("\n");
const block = (title: string, ms: number): string => `# ${title}\nrate,commit latency (ms)\n100,${ms}\n\n`;

test("blocks with different titles are averaged only on request", () => {
  const text = block("one disk", 2) + block("two disks", 6);
  assert.throws(
    () => meansOf(text),
    /:7: rows of .* differ in column "section" \("one disk" and "two disks"\)/,
  );
  assert.deepEqual(meansOf(text, { where: { section: "two disks" } }), [0.006]);
  assert.deepEqual(meansOf(text, { columns: { section: null } }), [0.004]);
  for (const [first, second] of [
    ["run 1", "run 2"],
    ["one disk", "one disk"],
  ])
    assert.deepEqual(meansOf(block(first, 2) + block(second, 6)), [0.004]);
  assert.deepEqual(meansOf("rate,commit latency (ms)\n100,2\n# after lunch\n100,6\n"), [0.004]);
});

test("a measurement has the cells of readRows, and says what it leaves out", () => {
  const markdown = "| rate | commit latency (ms) |\n|---|---|\n| 100 | 1.625 |\n\nWe used one disk.\n";
  assert.deepEqual(meansOf(markdown), [0.001625]);
  assert.match(notesOf(markdown), /left out "line 5: We used one disk."/);
  assert.deepEqual(meansOf("rate;commit latency (us);throughput\n100;1.5K;99,5\n"), [0.0015, 99.5]);
  const runs = [
    { rate: 100, throughput: 99 },
    { rate: 200, throughput: 198 },
  ];
  assert.match(notesOf(JSON.stringify({ zab: { runs }, chain: { trials: runs } })), /left out "chain"/);
  assert.throws(() => notesOf(JSON.stringify({ zab: { runs }, chain: { runs } })), /"zab" and "chain"/);
});

slow("a measured percentile is simulated, unless the stated runs are too short for it", async () => {
  const path = write("rate,commit latency p75 (ms),commit latency p99.9 (ms)\n100,0.6,0.9\n");
  const labelsOf = async (options: object): Promise<string[]> => {
    const { rows } = await sweep.withMeasurements(path).run({ seed: 1, runs: 2, ...options });
    return Object.keys(rows[0].measures.commitLatency?.quantiles ?? {});
  };
  assert.deepEqual(await labelsOf(RUN), ["p50", "p75"]);
  assert.deepEqual(await labelsOf({}), ["p50", "p75", "p90", "p99", "p99.9"]);
});
