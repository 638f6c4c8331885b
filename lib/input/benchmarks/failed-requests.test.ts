/** Tests that benchmark results yield their latencies, not their rates, and report their failed requests. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { measuredLatency } from "../latency/file.ts";
import { sampleFiles } from "../sample-files.fixture.ts";
import { measuredThroughput } from "./benchmark-output.ts";
import { failuresInJson, failuresInText } from "./failed-requests.ts";

const write = sampleFiles();
const json = (value: object): string => write(JSON.stringify(value), "result.json");
const median = (path: string): number =>
  Number(measuredLatency(path).distribution.quantile(0.5).toPrecision(6));

test("quantiles of requests per second are not read as latencies", () => {
  const rates = { p50: 22_000, p90: 24_000, p99: 25_000 };
  const oha = { latencyPercentiles: { p50: 0.002, p90: 0.003, p99: 0.005 }, rps: { percentiles: rates } };
  assert.equal(median(json(oha)), 0.002);
  assert.ok(measuredLatency(json(oha)).distribution.quantile(0.99) < 0.0051);
  const newer = {
    ...oha,
    metrics: { latency_ms: { p50: 2 } },
    firstBytePercentiles: { p50: 0.001, p99: 0.004 },
  };
  assert.equal(median(json(newer)), 0.002);
  const ms = { p50: 2, p90: 3, p99: 5 };
  assert.equal(median(json({ latency: ms, requests: rates, throughput: rates, non2xx: 0 })), 0.002);
  assert.equal(median(`${json({ latencyQuantiles: ms, throughputQuantiles: rates })}#ms`), 0.002);
  assert.throws(() => median(`${json({ rps: rates })}#ms`), /must have quantiles of latency, got only "rps"/);
  assert.throws(() => median(`${json({ readPercentiles: ms, writePercentiles: ms })}#ms`), /must be chosen/);
});

test("each tool's failed requests are counted", () => {
  const texts = {
    wrk: "  98 requests in 1.00s, 1MB read\n  Socket errors: connect 0, read 2, write 0, timeout 0\n  Non-2xx or 3xx responses: 8\n",
    ab: "Complete requests: 100\nFailed requests: 40\n (Connect: 0, Receive: 0, Length: 40, Exceptions: 0)\nNon-2xx responses: 10\n",
    hey: "Status code distribution:\n  [200]\t90 responses\n  [503]\t6 responses\n\nError distribution:\n  [4]\tGet: EOF\n",
    oha: "Status code distribution:\n  [200] 90 responses\n  [500] 10 responses\n\nError distribution:\n  [50] aborted due to deadline\n",
    bombardier: "    1xx - 0, 2xx - 90, 3xx - 0, 4xx - 1, 5xx - 7\n    others - 2\n",
    vegeta: "Requests [total, rate] 100, 50.0\nSuccess [ratio] 90.00%\n",
    k6: "  http_req_failed....: 10.00% 10 out of 100\n  http_reqs....: 100 9.9/s\n",
    pgbench:
      "number of transactions actually processed: 90/100\nnumber of failed transactions: 10 (10.000%)\n",
    YCSB: "[READ], Return=OK, 90\n[READ], Return=ERROR, 10\n",
  };
  for (const [tool, text] of Object.entries(texts))
    assert.deepEqual(failuresInText(text), { failed: 10, total: 100 }, tool);
  const values = {
    oha: { statusCodeDistribution: { 200: 90, 502: 4 }, errorDistribution: { timeout: 6 } },
    vegeta: { status_codes: { 0: 10, 200: 90 }, errors: ["EOF"] },
    k6: { metrics: { http_req_failed: { values: { passes: 10, fails: 90 } } } },
    autocannon: { errors: 3, non2xx: 7, "2xx": 90 },
    Gatling: { numberOfRequests: { total: 100, ok: 90, ko: 10 } },
  };
  for (const [tool, value] of Object.entries(values))
    assert.deepEqual(failuresInJson(value), { failed: 10, total: 100 }, tool);
});

test("a few failures are noted, and many are rejected unless they are accepted", () => {
  const wrk = (failed: number): string =>
    write(
      `Running 1s test @ http://a\n  Latency 2.00ms 1.00ms 9.00ms 70%\n  1000 requests in 1.00s, 1MB read\n  Non-2xx or 3xx responses: ${failed}\nRequests/sec: 1000\n`,
    );
  assert.equal(
    measuredLatency(wrk(50)).notes.at(-1),
    "50 of 1000 requests (5%) failed, which may distort the results",
  );
  assert.throws(
    () => measuredLatency(wrk(900)),
    /at most 50% of requests may fail, got 900 of 1000 requests \(90%\); .* #with-errors/,
  );
  assert.match(measuredLatency(`${wrk(900)}#with-errors`).notes.at(-1) ?? "", /^900 of 1000/);
  assert.equal(measuredThroughput(wrk(10)), 1000);
  assert.throws(() => measuredThroughput(wrk(50)), /at most 1% of requests may fail/);
  const rows = write("elapsed,label,success,Latency\n9,a,true,8\n1,a,false,1\n8,a,true,7\n7,a,true,6\n");
  assert.match(measuredLatency(rows).notes.at(-1) ?? "", /^1 of 4 requests \(25%\) failed/);
});

test("a histogram's missing or invalid count is not read as 0", () => {
  const histogram = (count: string): string => write(`latency_ms,count\n1,10\n2,${count}\n3,5\n4,1\n`);
  assert.equal(measuredLatency(histogram("n/a")).notes.at(-1), "1 row without a number left out");
  assert.throws(() => measuredLatency(histogram("1O")), /:3: column "count" must be a number >= 0, got "1O"/);
});
