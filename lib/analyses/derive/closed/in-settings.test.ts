import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../../core/collections/records.ts";
import { termOf } from "../../../derive/algebra/read-term.ts";
import { textOf, type Values } from "../../../derive/algebra/terms.ts";
import { coveredPoint, mostTelling, withOneSharing } from "../../../derive/terms/range.ts";
import { symbolsFor } from "../../../derive/trace/inputs.ts";
import type { Screened } from "../../../derive/trace/screening.ts";
import { type Subject, subjectOf } from "../../../derive/trace/subject.ts";
import { scenario, study } from "../../../index.ts";
import { type InSettings, inSettings } from "./in-settings.ts";

function subjectWith(settings: Record<string, string | number>, name = "raft"): Subject {
  const one = study(scenario(name, settings));
  return subjectOf(one.systemAt({}), one.workloadAt({}), { seed: 1, pause: async () => {} });
}

/** Rewrites equations for Raft at round trips of 2 ms and 4 ms, where the derivation had these inputs. */
function rewritten(texts: Record<string, string>, ...inputs: Values[]): InSettings {
  const subjects = ["2 ms", "4 ms"].map((rtt) => subjectWith({ rtt, rate: 100, bandwidth: "1 Mbit/s" }));
  const forms = {
    system: mapValues(texts, termOf),
    symbols: symbolsFor(subjects[0]),
    counts: [],
    listed: {},
    capacityRatio: 1,
    idleRatio: 1,
    considered: [],
    leftOut: [],
    refused: {},
    inputs: inputs.map((one) => ({ rate: 100, bandwidth: 1e6, ...one })),
  };
  const cases = subjects.map(({ system, workload }) => ({ system, workload, point: {} }));
  return inSettings(forms, cases, Object.keys(texts));
}

const latencyAt = (...delays: number[]): InSettings =>
  rewritten({ commitLatency: "2 * delay" }, ...delays.map((delay) => ({ delay })));

test("an input is written as its setting, plus a constant if that is all that differs", () => {
  assert.equal(textOf(latencyAt(0.001, 0.002).system["commitLatency"]), "rtt");
  const later = latencyAt(0.0015, 0.0025);
  assert.match(textOf(later.system["commitLatency"]), /rtt.* \+ .*t_delay/);
  assert.deepEqual(later.constants, { t_delay: "500 us" });
});

test("a result is left out if one of its inputs follows no setting", () => {
  const { system, unbound } = latencyAt(0.0015, 0.003);
  assert.deepEqual([system, Object.keys(unbound)], [{}, ["commitLatency"]]);
});

test("later equations use the utilization by name, with its sign", () => {
  const texts = { utilization: "rate / bandwidth", commitLatency: "delay / (1 - rate / bandwidth)" };
  const { system } = rewritten(texts, { delay: 0.001 }, { delay: 0.002 });
  assert.equal(textOf(system["utilization"]), "rate / bandwidth");
  assert.match(textOf(system["commitLatency"]), /\(1 - utilization\)/);
});

test("a derivation takes place at the median size among the points with the most costs", () => {
  const sizes = [9, 3, 5].map((nodes) => subjectWith({ nodes, fsync: "1 ms" }));
  assert.equal(mostTelling([subjectWith({ nodes: 4 }), ...sizes, subjectWith({ nodes: 11 })]), sizes[2]);
});

test("a derivation covers other sizes and costs, but not a cost that is switched on or off", () => {
  const subject = subjectWith({ batchMax: 8, batchDelay: "1 ms" });
  const delay = { name: "batchDelay", perByte: false, setting: "batchDelay" };
  const at = { ...subject.at, costs: { ...subject.at.costs, batchDelay: 0.001 } };
  const screened = { subject: { ...subject, costs: [...subject.costs, delay], at } };
  const covered = (settings: Record<string, string | number>): number | undefined =>
    coveredPoint(screened as unknown as Screened, subjectWith({ batchMax: 8, ...settings }))?.costs[
      "batchDelay"
    ];
  assert.equal(covered({ nodes: 7, batchDelay: "3 ms" }), 0.003);
  assert.equal(covered({ batchDelay: 0 }), undefined);
  assert.equal(covered({ batchDelay: "1 ms", fsync: "1 ms" }), undefined);
});

test("small messages share the formulas of large ones only if they leave quickly", () => {
  const sendsWhole = (rtt: string): boolean[] =>
    withOneSharing(
      [1000, 64_000].map((payload) => subjectWith({ transport: "tcp", bandwidth: "1 Gbit/s", payload, rtt })),
    ).map((one) => one.sendsWhole);
  // Three copies of 1 kB take 24 us.
  assert.deepEqual(sendsWhole("0.6 ms"), [false, false]);
  assert.deepEqual(sendsWhole("0.4 ms"), [true, false]);
});
