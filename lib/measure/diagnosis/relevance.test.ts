import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { Warning } from "../../core/warning.ts";
import { products } from "../../products/system.ts";
import { LATENCY_NAMES, readMetric } from "../metrics/metrics.ts";
import { concerns, noteConcerns, type ShownStatistic, shownStatistics, warningsAbout } from "./relevance.ts";
import { CLOSED, PLAIN } from "./runs.fixture.ts";
import { settingWarnings } from "./setup.ts";

const METRICS = ["clientLatency", "clientLatency.p99", "throughput", "capacity", "messagesPerOperation"];
const OPEN = { workload: workload.poisson(100) };

const beside = (isShown: (shown: ShownStatistic[]) => boolean, load = OPEN): string[] =>
  METRICS.filter((text) => isShown(shownStatistics([readMetric("x", text)], [{ system: PLAIN, ...load }])));
const warning = (code: string, more: Partial<Warning> = {}): Warning => ({
  kind: "assumption",
  code,
  message: "",
  ...more,
});

test("a warning concerns the metrics of its code or its own list, and otherwise all", () => {
  const of = (one: Warning, load = OPEN): string[] => beside((shown) => concerns(one, shown), load);
  assert.deepEqual(of(warning("no-stalls")), ["clientLatency.p99"]);
  assert.deepEqual(
    of(warning("inexact-load")),
    METRICS.filter((name) => name !== "capacity"),
  );
  assert.deepEqual(of(warning("inflated-delays")), METRICS.slice(0, 2));
  assert.deepEqual(of(warning("inflated-delays"), CLOSED), METRICS.slice(0, 3));
  assert.deepEqual(of(warning("other", { metrics: ["capacity"] })), ["capacity"]);
  assert.deepEqual(of(warning("counted-rejections")), METRICS.slice(0, 3));
  assert.deepEqual(of(warning("idle-setting")), METRICS);
});

test("a disk without a given speed concerns the throughput only in a closed loop", () => {
  const system = products.etcd({ network: networks.lan({ nodes: 3, rtt: 1e-3 }) });
  const disks = settingWarnings(system, OPEN.workload).filter(({ code }) => code === "instant-disk");
  const isShown = (shown: ShownStatistic[]): boolean => warningsAbout(disks, shown).length > 0;
  assert.deepEqual(beside(isShown), ["clientLatency", "clientLatency.p99", "capacity"]);
  assert.deepEqual(beside(isShown, CLOSED), METRICS.slice(0, 4));
});

test("a table keeps a loss beside every metric of the same runs", () => {
  const lost = warning("lost-requests", { kind: "losses", metrics: LATENCY_NAMES });
  assert.deepEqual(
    beside((shown) => warningsAbout([lost], shown).length === 0),
    ["capacity"],
  );
});

test("a note on mean latencies appears only beside one", () => {
  assert.deepEqual(
    beside((shown) => noteConcerns("control-variates", shown)),
    ["clientLatency"],
  );
});
