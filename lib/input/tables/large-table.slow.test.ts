/** Tests that streamed files are read the same way as small ones. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { measuredLatency } from "../latency/file.ts";
import { arrivalInstants } from "../load/arrival-file.ts";
import { readRoundTrips } from "../rtt/round-trips.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-large-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const path = join(folder, "large.csv");

const ROWS = 30_000;
/** Padding that makes the file large enough to be streamed. */
const LONG = "x".repeat(70);
/** Builds more than 2 MB of rows whose times cycle from 1 to 100 ms. */
const table = (row: (time: number, i: number) => string): string =>
  Array.from({ length: ROWS }, (_, i) => row((i % 100) + 1, i)).join("");

test("a streamed table handles headers, decimal marks, missing values, and totals", () => {
  const files = [
    `latency_ms,op\n${table((time, i) => `${time}.50000,read ${LONG} ${i}\n`)}`,
    `Latenz [ms];op\r\n${table((time, i) => `${time},50000;"read ${LONG}\n${i}"\r\n`)}`,
    `op\tlatency_us\nread\ttimeout\n${table((time, i) => `read ${LONG} ${i}\t${time}500\n`)}`,
    `op,latency_ms\n${table((time, i) => `read ${LONG} ${i},${time}.50000\n`)}Total,99999\n`,
  ];
  for (const content of files) {
    writeFileSync(path, content);
    assert.ok(content.length > 2e6);
    const { distribution, count } = measuredLatency(path);
    const { minimum, maximum, mean } = distribution;
    assert.deepEqual([count, minimum, maximum], [ROWS, 0.0015, 0.1005], content.slice(0, 50));
    assert.ok(Math.abs(mean - 0.051) < 1e-9);
    assert.equal(distribution.quantile(0.99), 0.0995);
  }
});

test("an invalid cell deep in a file is reported with its line number", () => {
  writeFileSync(
    path,
    `latency_ms,op\n${table((time, i) => `${i === 25_000 ? "fast" : time},"read ${LONG} ${i}, one"\n`)}`,
  );
  assert.throws(() => measuredLatency(path), {
    message: `${path}:25002: column "latency_ms" must be a number >= 0, got "fast"`,
  });
  writeFileSync(
    path,
    Buffer.from(
      table((_, i) => (i === 28_000 ? "\u00e9\n" : `${"0".repeat(80)}1\n`)),
      "latin1",
    ),
  );
  assert.throws(() => measuredLatency(path), { message: /:28001: file must be UTF-8/ });
});

test("round trips and CDFs are read to the end of a long file", () => {
  writeFileSync(path, `from,to,note,rtt_ms\n${table((time, i) => `a,b${i},${LONG},${time}\n`)}`);
  assert.deepEqual(readRoundTrips("test", path).from("a", `b${ROWS - 1}`), [0.1]);
  writeFileSync(
    path,
    `ms,percentile,note\n${table((_, i) => `${i + 1},${100 * ((i + 1) / ROWS) ** 2},${LONG}\n`)}`,
  );
  assert.equal(measuredLatency(path).distribution.quantile(0.2501).toFixed(1), "15.0");
});

test("arrival times are read from a streamed file", () => {
  writeFileSync(path, `sent_ms,op\n${table((_, i) => `${i * 10}.00000,"read ${LONG} ${i}"\n`)}`);
  const instants = arrivalInstants(path);
  assert.deepEqual([instants.length, instants[ROWS - 1]], [ROWS, (ROWS - 1) / 100]);
});
