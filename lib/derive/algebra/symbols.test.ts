import assert from "node:assert/strict";
import { test } from "node:test";
import { FACTORS, inputName, isSharedInput, PATH_INPUTS, SYMBOLS } from "./symbols.ts";

test("each wait has its own letter for its three factors", () => {
  assert.deepEqual(
    FACTORS,
    Array.from({ length: 12 }, (_, i) => `fitted${i + 1}`),
  );
  assert.equal(
    FACTORS.map((name) => SYMBOLS[name].text).join(" "),
    "a_1 a_2 a_3 u_1 u_2 u_3 v_1 v_2 v_3 z_1 z_2 z_3",
  );
});

test("a path's input and latency carry their statistic, unless it is the mean", () => {
  assert.deepEqual(
    PATH_INPUTS.slice(2, 4).map(({ input, output }) => [input, output, SYMBOLS[input].text]),
    [
      ["commitPathP99", "commitLatencyP99", "P_commit,p99"],
      ["clientPath", "clientLatency", "P_client,mean"],
    ],
  );
});

test("the times of a batch name their queue, unless it is the CPU", () => {
  assert.deepEqual(
    ["cpuPerRequest", "cpuPerBatch", "linkPerRequest", "linkPerBatch"].map((name) => SYMBOLS[name].text),
    ["D_request", "D_batch", "D_linkReq", "D_linkBatch"],
  );
});

test("costs are shared inputs and results are not, but a setting can take neither name", () => {
  const names = ["fsync", "capacity", "quorum"];
  assert.deepEqual(
    [names.map(isSharedInput), names.map(inputName)],
    [
      [true, false, false],
      ["fsyncSetting", "capacitySetting", "quorum"],
    ],
  );
});
