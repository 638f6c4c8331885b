import assert from "node:assert/strict";
import { test } from "node:test";
import { rateHeading } from "./rates.ts";
import { dimensionHint, dimensionOfText, parseQuantity } from "./units.ts";

test("a rate is a count per period, with an optional factor", () => {
  const rates = {
    "600/min": 10,
    "600 1/min": 10,
    "7200 jobs per hour": 2,
    "600 rpm": 10,
    "6 ktpmC": 100,
    "3k/min": 50,
    "600 per 5 min": 2,
    "2 kHz": 2000,
    "2 Mop/s": 2e6,
    "2 Msgs/s": 2,
    "2 keys/s": 2,
    "2 1/ms": 2000,
    "5k": 5000,
  };
  for (const [text, rate] of Object.entries(rates))
    assert.equal(parseQuantity("rate", text, "rate"), rate, text);
});

test("anything else is no rate", () => {
  const texts = [
    "5 requests",
    "5/month",
    "5 MB/min",
    "5 bytes/s",
    "5 mreq/s",
    "5 USD/h",
    "5 mHz",
    "100-1000/s",
    "5/0s",
  ];
  for (const text of [...texts, "5 rps/s", "5 seconds/s", "5 constructor/s", "5/constructor"])
    assert.throws(() => parseQuantity("rate", text, "rate"), { name: "UsageError" }, text);
  assert.throws(() => parseQuantity("rtt", "5 rpm", "time"), /must be a time, got "5 rpm" which is a rate/);
  assert.deepEqual(["10/min", "1 MB/s", "10 min"].map(dimensionOfText), ["rate", "bandwidth", "time"]);
  assert.deepEqual(["10/month", "10 KB", "10 mss"].map(dimensionHint), ["rate", "size", "time"]);
});

test("a heading states a factor and a period, together or apart", () => {
  const headings = {
    "throughput (req/min)": ["throughput", 1, 60],
    tput_per_min: ["tput", 1, 60],
    tput_kops_per_s: ["tput", 1000, 1],
    "tput M req/h": ["tput", 1e6, 3600],
    jobsPerHour: ["jobs", 1, 3600],
    "rps (x1000)": ["", 1000, 1],
    "throughput (×10³)": ["throughput", 1000, undefined],
    "throughput in thousands of requests per minute": ["throughput", 1000, 60],
    "rps (us-east-1)": ["(us-east-1)", 1, 1],
    ops_min: ["ops min", 1, undefined],
    tput_1000: ["tput 1000", 1, undefined],
    "GET /api/users": ["GET / api / users", 1, undefined],
  };
  for (const [heading, expected] of Object.entries(headings)) {
    const { name, scale, period, unknown } = rateHeading(heading);
    assert.deepEqual([name, scale, period, unknown], [...expected, undefined], heading);
  }
});

test("a heading reports the unit or factor that it cannot read", () => {
  const headings = {
    "rate (req/month)": "req/month",
    "req/fortnight": "per fortnight",
    "rps (x60)": "x60",
    tput_MB_per_s: "MB",
    "rps (per min)": "per min rps",
  };
  for (const [heading, unknown] of Object.entries(headings))
    assert.equal(rateHeading(heading).unknown, unknown);
  assert.deepEqual(
    ["tput (bogus)", "tput (mean)"].map((one) => rateHeading(one).remark),
    ["bogus", undefined],
  );
});
