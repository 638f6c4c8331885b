import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { solved } from "../algebra/shorten.ts";
import { namesIn } from "../algebra/terms.ts";
import { nearValues, singleQueue, systemFor } from "../bases.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import type { Counts } from "../structures.fixture.ts";
import { atRate, constant, kind, load, RING, role, structureFor, subjectFor } from "../structures.fixture.ts";
import { withJob } from "../terms/scripted-jobs.fixture.ts";
import { CYCLE_JOB, USERS_JOB } from "../trace/under-load.ts";
import type { ShortForms } from "./short-forms.ts";
import { otherRoleSizes, shortForms, spaced, targetAt } from "./short-forms.ts";

test("of many points, a hundred evenly spaced ones remain, and the extremes of each input", () => {
  const all = Array.from({ length: 300 }, (_, x) => ({ x, y: x === 7 ? -1 : 0 }));
  const kept = spaced(all).map(({ x }) => x);
  assert.deepEqual(kept, [...Array.from({ length: 100 }, (_, i) => 3 * i), 299, 7]);
});

test("an overloaded point counts at half of its capacity", () => {
  const system = systemFor({ capacity: "100", latency: "1 / (capacity - rate)" });
  const latencyAt = (rate: number): number =>
    targetAt(system, ["latency"], { rate }, 0.01).results["latency"];
  assert.deepEqual([0, 90, 100, 400].map(latencyAt), [0.01, 0.1, 0.02, 0.02]);
});

test("the short form of a single queue is M/D/1, with its inputs in the user's units", async () => {
  const structure = singleQueue(atRate(1e4));
  const { subject } = structure.screened;
  const forms = await shortForms(structure, null, [{ subject, point: subject.at }], ["commitLatency"]);
  const [inputs] = forms.inputs;
  nearValues(inputs, { bandwidth: 8e8, rate: 1e4 });
  nearValues(solved(forms.system, { ...inputs, rate: 2e4 }), { commitLatency: 52.5e-6, utilization: 0.6 });
  near(forms.idleRatio, 1, 1e-6);
  assert.deepEqual([forms.capacityRatio, forms.leftOut, "clientLatency" in forms.system], [1, [], false]);
});

/** Returns the symbols that remain in the demand on a CPU, where sending takes 20 µs and receiving 10 µs. */
async function costsKept(
  cpu: Counts,
  beyond: readonly Shape[] = [],
  others: readonly Shape[] = [],
): Promise<string[]> {
  const subject = withJob(subjectFor(), CYCLE_JOB, () => null);
  const structure = structureFor({ write: kind(load(role("leader", { cpu }))), beyond, others }, subject);
  const { system } = await shortForms(structure, null, [{ subject, point: subject.at }], []);
  return namesIn(system["cpuDemand"]).filter((name) => name.startsWith("cpu"));
}

test("a cost is dropped if it is below 1% at the swept points, and below 3% in larger clusters", async () => {
  const cpu = { cpuSend: 500, cpuReceive: "nodes" };
  const large = { nodes: 29 };
  const larger = { nodes: 32 };
  const both = ["cpuSend", "cpuReceive"];
  assert.deepEqual([await costsKept(cpu), await costsKept({ ...cpu, cpuSend: 240 })], [["cpuSend"], both]);
  assert.deepEqual(
    [await costsKept(cpu, [large]), await costsKept(cpu, [larger]), await costsKept(cpu, [larger], [larger])],
    [["cpuSend"], both, ["cpuSend"]],
  );
});

test("each role of a user's protocol is also tried with one node, and with 64 times as many", () => {
  const own = { nodes: 5, width: 2 };
  const subject = { ...subjectFor(scripted(() => ({}))), variables: ["width"] };
  assert.deepEqual(otherRoleSizes(structureFor({ swept: [own], regular: [own] }, subject)), [
    own,
    { nodes: 5, width: 1 },
    { nodes: 20_480, width: 128 },
    { nodes: 20_480, width: 128 },
  ]);
  assert.deepEqual(otherRoleSizes(structureFor()), []);
});

test("users who saturate the system keep both bounds, and the idle costs above 6%", async () => {
  const formsWith = async (cpuSend: number): Promise<ShortForms> => {
    const closed = subjectFor(RING, { arrivals: { process: "closed", clients: 1000, think: constant(0) } });
    const subject = withJob(
      withJob(closed, CYCLE_JOB, () => null),
      USERS_JOB,
      () => null,
    );
    const write = kind(load(role("leader", { cpu: { cpuReceive: 10 } })), { delay: 2, cpuSend });
    return shortForms(
      structureFor({ write }, subject),
      null,
      [{ subject, point: subject.at }],
      ["commitLatency"],
    );
  };
  const aloneWith = async (cpuSend: number): Promise<number> => {
    const { system, inputs } = await formsWith(cpuSend);
    return solved(system, { ...inputs[0], userCount: 1 })["clientLatency"];
  };
  near(await aloneWith(6), 0.002);
  near(await aloneWith(7), 0.00214);
});
