/** The fixture is the `result.json` that release 0.1.0 wrote for Kafka with a crashed leader. Never rewrite it. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { packagePath } from "../files/package-paths.ts";
import { readStoredResult } from "../study/stored-result.ts";
import { withFields } from "./result-wording.ts";

const result = readStoredResult(packagePath("lib/upgrade/result.fixture.json"));
const [row] = result.rows;
const LATENCIES = ["commitLatency", "clientLatency"];

test("the warnings of an older result get fields, and keep their place in tables and charts", () => {
  assert.deepEqual(
    row.warnings.map(({ code, metrics, fraction }) => [code, metrics, fraction?.toFixed(3)]),
    [
      ["lost-requests", LATENCIES, "0.886"],
      ["unfinished-measurements", ["endToEndLatency"], "0.905"],
      [undefined, undefined, undefined],
      ["no-stalls", undefined, undefined],
    ],
  );
  assert.match(
    String(result.table({ measures: ["clientLatency.p99"] })),
    /Note: kafka: treat the p99 as a lower bound/,
  );
  const warns = (y: string): boolean[] => {
    const { caption } = result.plot({ y });
    return [/89% of the requests|89% to/.test(caption), caption.includes("90.5%")];
  };
  assert.deepEqual(warns("throughput"), [false, false]);
  assert.deepEqual(warns("clientLatency"), [true, false]);
  assert.deepEqual(warns("endToEndLatency"), [true, true]);
});

test("each wording of release 0.1.0 that outputs treat differently gets its fields", () => {
  const released = {
    "0.25% of the requests got no reply and 0.25% were rejected, so latencies describe only the successful requests":
      { code: "lost-requests", metrics: LATENCIES, fraction: 0.005 },
    "latencies under packetLoss are lower bounds, because a small message that no other one follows would wait about 200 ms for its retransmission":
      { code: "packet-loss", metrics: LATENCIES },
    "client latency is too low, because values exceed tcpWindow and the connections of clients have no window":
      { code: "client-window", metrics: ["clientLatency"] },
    "the latency varies over a cycle of 30 s, and the runs see only its start; set operations to 30000 to measure the mean":
      { code: "partial-cycle", metrics: LATENCIES },
    "a node stalls every 60 s, but all runs last 5 s, so the latencies may omit the stalls; set operations to 60000 to include them":
      { code: "unseen-stalls", metrics: LATENCIES },
    "work was lost although clients saw it succeed (lost records: 25%)": {
      code: "lost-work",
      metrics: ["lostRecords"],
      fraction: 0.25,
    },
    "with 500 traces, the load on the worker pool of api is uncertain by ±11%, which the confidence intervals leave out":
      { code: "few-traces", fraction: 0.11 },
    "etcd: large messages are paced as by TCP's BBR, as on the measured machines; set pacing=none for CUBIC":
      { code: "paced" },
    "the systems differ in copies of each value (3 in raft, against 1 in chain); give each its own nodes or replicas in a design":
      { code: "unequal-guarantees" },
    "the bottleneck is the CPU, 90% busy": {},
  };
  const warnings = Object.keys(released).map((message) => ({ kind: "assumption", message }) as const);
  const { rows } = withFields([{ ...row, warnings }], [], []);
  assert.deepEqual(
    rows[0].warnings,
    warnings.map((one, i) => ({ ...one, ...Object.values(released)[i] })),
  );
});

test("the notes on an older result's equations and fits get their model", () => {
  const texts = [
    "fitted: commitLatency = rtt + overhead",
    "fitted in LaTeX: L = r + o",
    "fitted: overhead = 40 us (in every fit), fitted to 3 points; each point is judged by a fit that omits it",
  ];
  assert.deepEqual(withFields([], texts, ["formula", "fitted"]).notes, [
    { code: "equation", model: "fitted", text: texts[0] },
    { code: "", text: texts[1] },
    { code: "fit", model: "fitted", text: texts[2] },
  ]);
});
