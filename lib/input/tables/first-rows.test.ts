/** Tests header detection when the first values are missing, and arrival times in various date formats. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { measuredLatency } from "../latency/file.ts";
import { arrivalInstants } from "../load/arrival-file.ts";
import { scalingPoints } from "../scaling-file.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-rows-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const path = join(folder, "table.csv");
const write = (content: string): string => {
  writeFileSync(path, content);
  return path;
};

test("the header and its unit are kept when the first value is missing", () => {
  const words = ["NaN", "-", "timeout", "Timed out", "n/a", "ERROR", "<failed>", "null", "ECONNREFUSED"];
  for (const missing of words) {
    for (const content of [
      `latency_us\n${missing}\n2500\n3750\n`,
      `latency_us\r\n${missing}\r\n${missing}\r\n2500\r\n3750\r\n`,
      `op;latency_us\nread;${missing}\nread;2500\nwrite;3750\n`,
      `Run of October\n\nid,latency_us\n1,${missing}\n2,2500\n3,3750\n`,
    ]) {
      const { distribution, count, notes } = measuredLatency(write(content));
      assert.deepEqual([count, distribution.minimum, distribution.maximum], [2, 0.0025, 0.00375], content);
      assert.ok(notes.some((note) => /^[12] rows? without a number left out$/.test(note)));
    }
  }
  const empty = measuredLatency(write("op,latency_us\nread,\nread,2500\nwrite,3750\n"));
  assert.deepEqual([empty.count, empty.distribution.maximum], [2, 0.00375]);
  const json = measuredLatency(write('[{"latency_us": null}, {"latency_us": 2500}, {"latency_us": 3750}]'));
  assert.equal(json.distribution.maximum, 0.00375);
  assert.deepEqual([...arrivalInstants(write("sent_ms\n-\n250\n500\n"))], [0, 0.25]);
  assert.deepEqual(
    [...arrivalInstants(write("sent\n-\n2026-10-01 09:00:00\n2026-10-01 09:00:02\n"))],
    [0, 2],
  );
  assert.deepEqual(scalingPoints(write("tps,threads\nfailed,1\n190,2\n250,4\n")), [
    { nodes: 2, throughput: 190 },
    { nodes: 4, throughput: 250 },
  ]);
});

test("a non-numeric first value is rejected instead of being taken as the header", () => {
  for (const wrong of ["about 2500", "> 5000", "slow"]) {
    const message = `column "latency_us" must be a number >= 0, got "${wrong}"`;
    for (const [content, line] of [
      [`latency_us\n${wrong}\n2500\n3750\n`, 2],
      [`op,latency_us\nread,${wrong}\nread,2500\nwrite,3750\n`, 2],
      [`op,latency_us\nread,2500\nread,${wrong}\nwrite,3750\n`, 3],
    ] as const)
      assert.throws(() => measuredLatency(write(content)), { message: `${path}:${line}: ${message}` });
  }
  // A two-row header from pandas, with the unit in the upper row.
  const { maximum } = measuredLatency(write(",latency_us\n,mean\nhost,\na,2500\nb,3750\n")).distribution;
  assert.equal(maximum, 0.00375);
  assert.equal(measuredLatency(write("Latency (us)\nrun 1\n2500\n3750\n")).distribution.maximum, 0.00375);
});

test("a column named after a US region is not read as microseconds", () => {
  const table = write("us-east-1,eu-west-1\n12,85\n14,87\n");
  assert.equal(measuredLatency(`${table}#us-east-1`).distribution.maximum, 0.014);
});

test("arrival times are read from spreadsheet dates, web server logs, and times of day", () => {
  const right = [0, 1, 3];
  for (const content of [
    "time,size\n46296.375,12\n46296.3750115741,14\n46296.3750347222,11\n",
    "time;size\n46296,375;12\n46296,3750115741;14\n46296,3750347222;11\n",
    "25/Dec/2026:09:00:00 +0000\n25/Dec/2026:09:00:01 +0000\n25/Dec/2026:10:00:03 +0100\n",
    "[25/Dec/2026:09:00:00 +0000]\n[25/Dec/2026:09:00:01 +0000]\n[25/Dec/2026:09:00:03 +0000]\n",
    '192.0.2.1 - - [25/Dec/2026:09:00:00 +0000] "GET / HTTP/1.1" 200 12\n192.0.2.1 - bo [25/Dec/2026:09:00:01 +0000] "GET /a b HTTP/1.1" 200 12\n\n192.0.2.1 - - [25/Dec/2026:09:00:03 +0000] "GET / HTTP/1.1" 404 9\n',
    "time\n09:00:00\n09:00:01\n09:00:03\n",
    "time\n23:59:58\n23:59:59\n00:00:01\n",
    "time,op\n9:00:00 PM,a\n9:00:01 PM,b\n9:00:03 PM,c\n",
    "time\n59:58.0\n59:59.0\n60:01.0\n",
    "time\n13/10/2026 09:00:00\n13/10/2026 09:00:01\n13/10/2026 09:00:03\n",
    "time\n10/13/2026 9:00:00 AM\n10/13/2026 9:00:01 AM\n10/13/2026 9:00:03 AM\n",
    "time\n01.10.2026 09:00:00\n01.10.2026 09:00:01\n01.10.2026 09:00:03\n",
    "time\nThu Oct  1 09:00:00 2026\nThu Oct  1 09:00:01 2026\nThu Oct  1 09:00:03 2026\n",
    "time\n20261001 090000\n20261001 090001\n20261001 090003\n",
    "time\nDec 31 23:59:59\nJan  1 00:00:00\nJan  1 00:00:02\n",
    "at;op\n2026-10-01T09:00:00+02:00[Europe/Oslo];a\n2026-10-01T09:00:01+02:00[Europe/Oslo];b\n2026-10-01T09:00:03+02:00[Europe/Oslo];c\n",
    "at;op\n13/10/2026 à 09:00:00;a\n13/10/2026 à 09:00:01;b\n13/10/2026 à 09:00:03;c\n",
  ])
    assert.deepEqual([...arrivalInstants(write(content))], right, content);
  assert.deepEqual([...arrivalInstants(`${write("time\n46296.5\n46297.25\n")}#s`)], [0, 0.75]);
});

test("an ambiguous date is rejected, and the error gives both readings", () => {
  const refused = (content: string, message: string): void => {
    assert.throws(() => arrivalInstants(write(content)), { message: `${path}${message}` });
  };
  refused(
    "time\n01/10/2026 09:00:00\n01/10/2026 09:00:01\n",
    ':2: column "time" may mean 2026-01-10 (month first) or 2026-10-01 (day first), got "01/10/2026 09:00:00"; write the year first, as in 2026-10-01',
  );
  refused(
    "time\n46296.5\n46297.25\n",
    ':2: column "time" could be seconds or spreadsheet serial dates (2026-10-01 12:00), got 46296.5; specify the unit (FILE#s) or save the column as dates',
  );
  refused(
    "time\n09:00\n09:05\n",
    ':2: column "time" may mean hours and minutes or minutes and seconds, got "09:00"; write 09:00:00 or 00:09:00',
  );
  refused("time\n2026-10-01 09:00:00\nlater\n", ':3: column "time" must be a date with a time, got "later"');
});
