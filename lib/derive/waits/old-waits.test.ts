import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { evaluated } from "../laws/old-terms.ts";
import {
  BATCHED,
  clientsAt,
  kind,
  LEADER,
  load,
  READ,
  RING,
  role,
  structureFor,
  subjectFor,
  withCpu,
} from "../structures.fixture.ts";
import type { Equations } from "../terms/limits.ts";
import type { RoleLoad } from "../terms/load.ts";
import { fittedWait, waitEquations, waitTerms } from "./old-waits.ts";

const having = (...names: string[]): Equations => Object.fromEntries(names.map((name) => [name, "0"]));
const INPUTS = {
  rate: 0.1,
  nodes: 4,
  cpuSend: 1,
  cpuReceive: 2.5,
  delay: 2,
  fsync: 10,
  cpuDemand: 8,
  linkDemand: 2,
  workerDemand: 6,
  diskDemand: 5,
  syncLoad: 2,
};
const ALL = having("cpuDemand", "linkDemand", "workerDemand", "diskDemand", "syncLoad");

function waits(cores: number, changes = {}): Record<string, number> {
  const values: Record<string, number> = { ...INPUTS, ...changes };
  for (const [name, text] of Object.entries(
    waitEquations(structureFor({}, subjectFor(withCpu({ cores }))), ALL),
  ))
    values[name] = evaluated(text, values);
  return values;
}

test("each resource has the M/D/1 wait, and each CPU burst contributes its square", () => {
  const values = waits(1);
  for (const [name, expected] of Object.entries({
    cpuWait: 16,
    linkWait: 0.25,
    workerWait: 4.5,
    diskWait: 2.5,
    sendWait: 9 / 4,
    receiveWait: 25 / 4,
    closeness: 0.8,
  }))
    near(values[name], expected);
});

test("several cores shorten only the CPU's wait, by Sakasegawa's approximation", () => {
  const { cpuWait, linkWait, sendWait } = waits(7);
  near(cpuWait, (0.8 ** 3 * 8) / 0.4);
  near(linkWait, 0.25);
  assert.equal(sendWait, undefined);
});

test("a record waits half an fsync at a busy disk, and less behind a slower queue", () => {
  const wait = (5 * 2) / (2 + Math.exp(-2));
  near(waits(1).syncWait, wait);
  near(waits(1).pacedSyncWait, wait * (1 - 0.3 ** 2));
  near(waits(1, { linkDemand: 4 }).pacedSyncWait, wait * (1 - 0.4 ** 2));
  assert.equal(waits(1, { fsync: 1 }).pacedSyncWait, 0);
});

test("the bursts of nodes that take turns add to the wait, unless those nodes are the busiest", () => {
  const relay = { ...role("relay", { cpu: { cpuSend: 2 } }), onDuty: role("", { cpu: { cpuSend: 6 } }).busy };
  const equationsOf = (roles: RoleLoad[], cores = 1): Equations =>
    waitEquations(structureFor({ write: kind(load(...roles)) }, subjectFor(withCpu({ cores }))), ALL);
  const values: Record<string, number> = { ...INPUTS };
  for (const [name, text] of Object.entries(equationsOf([LEADER, relay])))
    values[name] = evaluated(text, values);
  near(values["cpuWait"], 16 + (6 * Math.log(1.6)) / (2 * 0.8));
  near(values["linkWait"], 0.25);
  assert.ok(!("cpuBurst" in { ...equationsOf([relay]), ...equationsOf([LEADER, relay], 2) }));
});

test("unused resources have no wait", () => {
  const names = (name: string) => Object.keys(waitEquations(structureFor({ write: READ }), having(name)));
  assert.deepEqual(names("syncLoad"), ["syncWait"]);
  assert.deepEqual(names("linkDemand"), ["linkWait"]);
  assert.deepEqual(names("cpuDemand"), ["cpuWait", "receiveDemand", "receiveWait", "closeness"]);
});

const VALUES = {
  ...INPUTS,
  utilization: 0.8,
  writeLatency: 7,
  idleLatency: 3,
  slowPathLatency: 18,
  cpuWait: 16,
  linkWait: 3,
  syncWait: 11,
  closeness: 0.3,
  unbatchedDemand: 9,
  linger: 30,
};
const overlap = (time: number): number => 1 - Math.exp(-0.1 * time);
const times = (values: number[], factors: number[]): number[] =>
  values.flatMap((value) => factors.map((factor) => value * factor));

/** Checks the values of the candidate terms, apart from the two that every model has. */
function assertTerms(known: string[], expected: number[], structure = structureFor(), idle = 7): void {
  const sorted = (values: number[]) => values.sort((a, b) => a - b).map((value) => value.toFixed(8));
  assert.deepEqual(
    sorted(waitTerms(structure, having(...known)).map((term) => evaluated(term, VALUES))),
    sorted([...expected, idle * overlap(idle), idle * 4]),
  );
}

test("queues contribute their waits, maximum, minimum, and differences, scaled by load and size", () => {
  assertTerms(["idleLatency"], [], structureFor(), 3);
  assertTerms(["cpuWait", "closeness"], times([16], [1, 0.8, 4, 1 / 4, 0.3, 0.7]));
  assertTerms(["cpuWait", "linkWait"], times([16, 3, 16, 3, 13, 0], [1, 0.8, 4, 1 / 4]));
});

test("disk waits repeat only if the number of fsyncs on the path grows with the cluster", () => {
  const once = [11, 20 / 3, 20 / 6];
  const syncing = (fsync: number | string) => structureFor({ write: kind(load(LEADER), { fsync }) });
  assertTerms(["syncWait", "cpuDemand"], [...times(once, [1, 0.2, 0.8]), 5.6, 28], syncing(2));
  assertTerms(["syncWait"], times([...once, ...times([...once, 40 / 9], [4])], [1, 0.2]), syncing("nodes"));
});

test("batch timers and conflicts contribute only where they can occur", () => {
  const subject = {
    ...subjectFor(),
    costs: [
      { name: "delay", perByte: false },
      { name: "linger", setting: "linger", perByte: false },
    ],
  };
  assertTerms(["slowPathLatency"], [], structureFor({}, subject));
  assertTerms([], [], structureFor({}, subjectFor(RING, clientsAt(1, 2))));
  assertTerms(
    ["unbatchedDemand"],
    [
      -22.5,
      ...times(
        [1, 2, 4, 8].map((power) => 9 * overlap(9) ** power),
        [1, 5],
      ),
    ],
    structureFor({ write: BATCHED }, subject),
  );
  for (const keys of [1, 2])
    assertTerms(
      ["slowPathLatency"],
      [11 * overlap(2 / keys)],
      structureFor({}, subjectFor(RING, { ...clientsAt(1, 2), keys })),
    );
});

/** Samples with an idle latency of 100 s, in which each term in turn is 1 and the others are 0. */
const samples = (extras: number[], length = 24, weight = 2) =>
  Array.from({ length }, (_, i) => ({
    terms: extras.map((_extra, j) => Number(j === i % extras.length)),
    idleLatency: 100,
    latency: 100 + extras[i % extras.length],
    weight,
  }));

test("the fit recovers positive factors, and omits negative ones", () => {
  assert.equal(fittedWait(["a", "b", "-c", "d"], samples([12.34, -5, 30, 0])), "12.3 * a - 30 * c");
  assert.equal(fittedWait(["a"], samples([-5])), "0");
});

test("a term must reduce the relative error by 4%, and by 0.0004", () => {
  assert.deepEqual(
    [0.039, 0.041].map((extra) => fittedWait(["a"], samples([extra]))),
    ["0", "0.041 * a"],
  );
  // The second term leaves a relative error of 1, and hypot(1, e) = 1.04 at e = 0.286 = 40/140.
  assert.deepEqual(
    [38, 43].map((extra) => fittedWait(["a", "b"], samples([extra, -50]))),
    ["0", "43 * a"],
  );
});

test("each term needs six samples, up to eight terms", () => {
  assert.deepEqual(
    [6, 7].map((length) => fittedWait(["a", "b"], samples([10, 20], length))),
    ["20 * b", "10 * a + 20 * b"],
  );
  assert.equal(fittedWait([..."abcdefghi"], samples([2, 3, 4, 5, 6, 7, 8, 9, 10], 90)).split("+").length, 8);
});

test("the fit minimizes weighted relative errors", () => {
  assert.equal(fittedWait(["a"], [...samples([100], 3, 1), ...samples([300], 3, 2)]), "200 * a");
});

test("an early choice is dropped if two later terms fit better", () => {
  const mixed = samples([10, 12, 0], 12).map((one) => ({
    ...one,
    terms: [one.terms[0], one.terms[1], 1 - 0.8 * one.terms[2]],
  }));
  assert.equal(fittedWait(["a", "b", "both"], mixed), "10 * a + 12 * b");
});
