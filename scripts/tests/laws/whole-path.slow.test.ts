/**
 * The law "whole path": under the defaults of every system, a client waits at least as long as the values of its request
 * and its reply need on a link.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed, scenario, study } from "protolab";
import { randomStreams } from "../../../lib/core/random/random.ts";
import { hasClients } from "../../../lib/core/spec/no-clients.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";

const SEED = 1;
const random = randomStreams(SEED).stream("whole path");
const pick = <Value>(values: readonly Value[]): Value => values[random.integer(values.length)];

/** Systems whose nodes issue the requests themselves, which then have no value. */
const WITHOUT_VALUES = ["mutex", "job-scheduler"];

const names = [...protocolIndex.keys(), ...productIndex.keys()].filter(
  (name) => !WITHOUT_VALUES.includes(name) && hasClients(study(scenario(name)).workloadAt({})),
);

for (const name of names) {
  const payload = pick([200e3, 500e3, 1e6]);
  const bandwidth = pick([20e6, 100e6]);
  test(`a client of ${name} waits for its ${payload} B to cross a link of ${bandwidth} bit/s`, () => {
    const subject = study(scenario(name, { payload, bandwidth }));
    const system = subject.systemAt({});
    const usual = subject.workloadAt({});
    const isOpen = usual.arrivals.process !== "closed";
    const load = isOpen ? { ...usual, arrivals: { process: "deterministic", rate: 0.1 } as const } : usual;
    const options = { seed: SEED, operations: isOpen ? 6 : 1, history: "keep" } as const;
    const { history } = simulateRun(protocolNamed(system.protocol), system, load, options);
    const latencies = history.flatMap(({ outcome, invoked, completed }) =>
      outcome === "ok" ? completed - invoked : [],
    );
    assert.ok(latencies.length > 0);
    assert.ok(Math.min(...latencies) >= (8 * payload) / bandwidth, String(latencies));
  });
}
