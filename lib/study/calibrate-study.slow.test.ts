/** Fitted costs match values that are calculated by hand, reach every system, and never count as agreement. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { captionOf } from "../charts/caption.ts";
import { viewOf } from "../charts/svg/view.ts";
import { sampleFiles } from "../input/sample-files.fixture.ts";
import { near } from "../models/queueing/checks.fixture.ts";
import { defineProtocol } from "../protocols/define-protocol.ts";
import { scenario } from "../scenario/scenario.ts";
import { readStoredResult } from "./stored-result.ts";
import { study } from "./study.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 400, warmUp: 100 };
const BUSY = { users: 20, rtt: "10 us", payload: "16 B", measure: "throughput" };
const logs = study(scenario(["raft", "zab"], BUSY)).sweep({ nodes: [3, 5] });
const RAFT = { system: "raft", nodes: 3 };
const CPU = ["cpuSend", "cpuReceive"];

test("tied costs are fitted at one point, which is labeled everywhere and has no error", async () => {
  const fitted = await logs.calibrate(CPU, { throughput: "10000/s" }, RAFT).run(RUN);
  // Raft's leader handles the request, the reply, and two messages for each follower.
  near(fitted.calibrations[0].settings.cpuSend, 1 / 10_000 / 6, 0.03);
  for (const { system } of fitted.rows)
    assert.deepEqual(
      [system.cpu.send, system.cpu.receive],
      [fitted.rows[0].system.cpu.send, system.cpu.send],
    );
  near(fitted.record({ system: "raft", nodes: 5 }).estimate, 6000, 0.05);
  assert.match(String(fitted.table()), /raft +3 .* 10000 +fitted/);
  const stored = readStoredResult(sampleFiles()(JSON.stringify(fitted.toJSON())));
  for (const own of [fitted, stored]) {
    const result = own.withMeasurements(
      [3, 5].map((nodes) => ({ system: "raft", nodes, throughput: 3e4 / nodes })),
    );
    const [three, five] = result.records({ where: { system: "raft" } });
    assert.deepEqual([three.fitted, three.measuredError, five.fitted], [true, Number.NaN, undefined]);
    assert.deepEqual([result.measurements.length, Math.abs(five.measuredError) < 0.05], [2, true]);
    assert.match(result.table().latex(), /fitted.*Fitted to a throughput of 10000\/s/s);
    const stars = viewOf(result.plot()).traces.filter(({ marker }) => /^star/.test(String(marker?.symbol)));
    assert.deepEqual(
      stars.map(({ marker, x }) => [marker?.symbol, x]),
      [
        ["star", [5]],
        ["star-open", [3]],
      ],
    );
    assert.match(JSON.stringify(result.plot().layout), /Hollow stars: fitted/);
    assert.match(captionOf(result.plot()), /Fitted to .* at system raft, nodes 3: cpuSend = cpuReceive = /);
  }
});

test("two calibrations of a user's protocol hold together, also outside the sweep", async () => {
  const own = defineProtocol({
    name: "hashing",
    answers: "none",
    readsPayload: true,
    parameters: { hashing: { dimension: "timePerByte", min: 0, default: 0, meaning: "CPU time per byte" } },
    boot: () => ({}),
    request(_node, operation, context) {
      context.compute(context.settings.hashing * operation.bytes);
      context.reply(operation, operation.id);
    },
    messages: {},
  });
  const { calibrations } = await study(
    scenario(own, () => ({ nodes: 1, payload: 100, users: 4, measure: "throughput" })),
  )
    .calibrate(CPU, { throughput: 1 / 30e-6 })
    .calibrate("hashing", { throughput: 1 / 120e-6 }, { payload: "1 kB" })
    .run(RUN);
  near(calibrations[0].settings.cpuSend, 10e-6, 0.03);
  near(calibrations[1].settings.hashing, 100e-9, 0.03);
  assert.deepEqual(
    calibrations.map(({ points }) => points),
    [[{}], []],
  );
});

test("a capacity holds at every rate, and leaves the latencies there as evidence", async () => {
  const result = await study(scenario("station", { cpuSend: 0, measure: "capacity,clientLatency" }))
    .sweep({ rate: [100, 200] })
    .calibrate("cpuReceive", { capacity: 500 })
    .withMeasurements([{ rate: 100, clientLatency: 0.002 }])
    .run(RUN);
  near(result.calibrations[0].settings.cpuReceive, 0.002, 0.01);
  assert.deepEqual(
    result.measurements.map(({ metric, fitted }) => `${metric} ${fitted}`),
    ["clientLatency undefined", "capacity true", "capacity true"],
  );
});

test("a target that is out of reach, or that any value meets, gets one line", async () => {
  const far = study(scenario("raft", { rtt: "100 ms", rate: 10 }));
  await assert.rejects(
    far.calibrate("fsync", { commitLatency: "50 ms" }).run(RUN),
    /^DomainError: calibrate: no value of fsync gives a commit latency of 50 ms; the closest is 100 ms, with fsync = [^\n]*$/,
  );
  await assert.rejects(
    far.calibrate("cpuSend", { commitLatency: "100 ms" }).run(RUN),
    /does not determine cpuSend/,
  );
});

test("a mistake is rejected", async () => {
  const target = { throughput: 1000 };
  const designs = study(scenario({ mine: "raft fsync=1ms" }, BUSY));
  for (const [asked, message] of [
    [logs.calibrate("cpuSnd", target, RAFT), /unknown numeric setting "cpuSnd".*cpuSend/],
    [logs.calibrate("fsync", target, { nodes: 3 }), /say which system was measured, as in at system=raft/],
    [logs.calibrate("nodes", target, RAFT), /either fitted or swept/],
    [logs.calibrate("fsync,cpuPerByte", target, RAFT), /one dimension/],
    [logs.calibrate("fsync", { throughput: "3 ms" }, RAFT), /throughput .*"3 ms"/],
    [logs.calibrate("fsync", {}, RAFT), /needs costs, one target/],
    [logs.calibrate("fsync", target, RAFT).calibrate("fsync", target, RAFT), /fitted once/],
    [designs.calibrate("fsync", target), /its design sets it/],
    [study(scenario("raft")).calibrate("fsync", target), /fit the capacity, or set users/],
  ] as const)
    await assert.rejects(asked.run(RUN), message);
  assert.throws(() => logs.calibrate("fsync", target, RAFT).derive(), /only run calibrates/);
});
