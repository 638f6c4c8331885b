/** A calibration is fitted as a whole, and keeps its marks in files and in later studies. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../cases.fixture.ts";
import { sampleFiles } from "../input/sample-files.fixture.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import { scenario } from "../scenario/scenario.ts";
import { setupLines } from "../scenario/simulation/brief.ts";
import { readSystem } from "../scenario/systems.ts";
import { costly } from "../slow.fixture.ts";
import { study } from "./study.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 1, operations: 1000, warmUp: 200 };
const BUSY = { users: 50, measure: "throughput" };
const LAN = { ...BUSY, testbed: "lan", fsync: "none", payload: "16 B" };
const CPU = ["cpuSend", "cpuReceive"];
const MEASURED = [
  { nodes: 3, throughput: 20_000 },
  { nodes: 5, throughput: 13_000 },
];

const fitted = study(scenario("raft", LAN)).calibrate(CPU, { throughput: "20000/s" }).run(RUN);

costly("a cost may have no effect on the system of another target", async () => {
  const { calibrations } = await study(scenario(["abd", "raft"], { ...BUSY, keys: 1000 }))
    .calibrate(CPU, { throughput: 15_000 }, { system: "abd" })
    .calibrate("cpuExecute", { throughput: 10_000 }, { system: "raft" })
    .run(RUN);
  const [{ cpuSend }, { cpuExecute }] = calibrations.map(({ settings }) => settings);
  near(calibrations[0].simulated, 15_000, 0.02);
  // Raft's leader handles the request, the reply, and two messages for each follower.
  near(6 * cpuSend + cpuExecute, 1 / 10_000, 0.03);
});

thorough("costs are solved together, whichever target each is paired with", async () => {
  // With five nodes, CRAQ's busiest node handles four messages, and Raft's leader ten.
  const targets = [
    [{ throughput: 10_000 }, { system: "craq" }],
    [{ throughput: 6250 }, { system: "raft" }],
  ] as const;
  const both = study(scenario(["craq", "raft"], { ...BUSY, nodes: 5, clients: "leader", keys: 1 }));
  for (const [first, second] of [targets, [targets[1], targets[0]]]) {
    const { calibrations } = await both
      .calibrate(CPU, first[0], first[1])
      .calibrate("cpuExecute", second[0], second[1])
      .run(RUN);
    near(calibrations[0].settings.cpuSend, 10e-6, 0.05);
    near(calibrations[1].settings.cpuExecute, 60e-6, 0.05);
  }
});

costly("targets that contradict each other get one line", async () => {
  const one = study(scenario("raft", BUSY)).calibrate(CPU, { throughput: 10_000 });
  await assert.rejects(
    one.calibrate("cpuExecute", { throughput: 20_000 }).fitCosts({ ...RUN, operations: 500 }),
    /calibrate: no values of cpuSend, cpuReceive,? and cpuExecute give a throughput of 10000\/s and a throughput of 20000\/s; the closest [^\n]*$/,
  );
});

test("the fitted point stays marked in a later study, from the value and from files", async () => {
  const first = await fitted;
  const file = sampleFiles();
  const saved = await first.calibrations.save(file(""));
  for (const calibration of [first.calibrations, saved, file(JSON.stringify(first))]) {
    const next = await study(scenario("raft", { ...LAN, calibration }))
      .sweep({ nodes: [3, 5] })
      .withMeasurements(MEASURED.map((one) => ({ ...one, throughput: one.throughput + 500 })))
      .run(RUN);
    const [three, five] = next.records();
    assert.deepEqual([three.fitted, three.measuredError, five.fitted], [true, Number.NaN, undefined]);
    near(five.estimate, 12_000, 0.03);
    assert.match(String(next.table()), /Fitted to a throughput of 20000\/s.*cpuSend=8.3\d* us \(fitted\)/s);
  }
});

test("the target is no evidence under another load or at a point that is not simulated", async () => {
  const { calibrations: calibration } = await fitted;
  for (const users of [50, 80]) {
    const next = await study(scenario("raft", { ...LAN, users, calibration }))
      .sweep({ nodes: [5] })
      .withMeasurements(MEASURED)
      .run(RUN);
    assert.deepEqual(
      next.measurements.map((one) => one.fitted),
      [true, undefined],
    );
  }
});

test("other analyses use the costs and name them", async () => {
  const { calibrations: calibration } = await fitted;
  const { measure: _, ...machines } = LAN;
  const compared = await study(scenario("raft", { ...machines, calibration })).difference(
    { near: { rtt: "0.2 ms" }, far: { rtt: "1 ms" } },
    { seed: 1, workers: 1, progress: false, operations: 300, precision: 0.5 },
  );
  assert.match(compared.assumptions.join("\n"), /cpuSend=8.3\d* us \(fitted\).*Fitted to a throughput/s);
});

test("a stated cost replaces a fitted one, with a note, and a bad file gets one line", async () => {
  const calibration = JSON.stringify((await fitted).calibrations);
  const input = readSystem("simulate", "raft", { calibration, cpuSend: "1 us" });
  assert.deepEqual(input.system.cpu.send, { distribution: "deterministic", value: 1e-6 });
  assert.match(
    setupLines(input, {}).join("\n"),
    /The fitted cpuSend is replaced by your own setting.*cpuReceive=8.3\d* us \(fitted\)/s,
  );
  for (const text of ["{}", "[", '[{ "settings": { "cpuSend": "fast" } }]'])
    assert.throws(
      () => readSystem("simulate", "raft", { calibration: sampleFiles()(text) }),
      /^DataError: .*must be a calibration/,
    );
});
