import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { holds } from "../../models/queueing/checks.fixture.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { textOf } from "../algebra/terms.ts";
import { formsFor } from "../bases.fixture.ts";
import { LOCAL, rivals, scripted } from "../behaviors.fixture.ts";
import { graphsOf } from "../causal/graph.ts";
import {
  clientsAt,
  constant,
  finderFor,
  MACHINES,
  RING,
  structureFor,
  subjectFor,
  withCpu,
} from "../structures.fixture.ts";
import { askingNearest } from "../topologies.fixture.ts";
import type { GeographyFormula } from "./geography.ts";
import {
  causalDefinition,
  coveredRequests,
  geographyFormula,
  isUneven,
  restrictionOf,
  withoutSyncWait,
} from "./geography.ts";

/** Returns the ring on two sites, whose inner delays are given in ms. The sites are 1 ms apart. */
const onSites = (placement: number[], first: number, second: number): SystemSpec => ({
  ...RING,
  network: {
    ...RING.network,
    sites: ["a", "b"],
    placement,
    oneWay: [
      [first, 1],
      [1, second],
    ].map((row) => row.map((ms) => constant(ms / 1000))),
  },
});

test("a system is uneven if the delays between its nodes differ or are random", () => {
  assert.deepEqual(
    [RING, onSites([0, 1], 0, 0), onSites([0, 0, 1], 1, 0), onSites([0, 1, 1], 1, 0)].map(isUneven),
    [false, false, false, true],
  );
  assert.equal(isUneven(withCpu({ delay: { distribution: "exponential", mean: 1 } })), true);
});

test("a fault makes a system uneven only if it lasts", () => {
  const crashing = (lasts: number | null) =>
    ({
      ...RING,
      faults: [{ fault: "crash", node: 1, when: { times: "scheduled", lasts, until: null } }],
    }) as unknown as SystemSpec;
  assert.deepEqual([isUneven(crashing(null)), isUneven(crashing(1))], [true, false]);
});

test("only the waits lose their fsyncs", () => {
  const { system } = withoutSyncWait(
    formsFor(structureFor(), { wait1: "fsync / 2 + cpuDemand", wait2: "0", writeLatency: "fsync" }),
  );
  assert.deepEqual([system["wait1"], system["writeLatency"]].map(textOf), ["cpuDemand", "fsync"]);
});

test("a formula for some of the requests covers from 1% to 99% of them", () => {
  assert.deepEqual(
    [0.001, 0.2, 0.999].map((share) => coveredRequests("read", share, false)),
    [1, 20, 99].map((percent) => `Each of ${percent}% of the reads`),
  );
  assert.equal(coveredRequests("write", 1, true), "A write without conflicts");
});

test("a causal model adds the wait to each path, and no longer ignores unequal links", () => {
  const formula = {
    kind: "write",
    share: 1,
    text: "R(c, L)",
    latex: "",
    parts: [{ text: "Q = 2", latex: "" }],
    nodes: [5],
    onlyFor: ["a = 1", "b = 2"],
  } as const;
  const { equations, assumes, ignores } = causalDefinition(formsFor(structureFor()), "It fits.", [formula]);
  holds(equations.includes("clientLatencyP99 = clientPathP99 + wait"), String(equations));
  assert.deepEqual(assumes.slice(2), [
    "A write from site c through node L takes R(c, L), Q = 2, and only for a = 1 and b = 2.",
    "On equal links: It fits.",
  ]);
  assert.deepEqual(
    ["jitter", "unequal links", "payload spread", "concurrent proposers"].map((one) =>
      ignores.some((feature) => feature === one),
    ),
    [false, false, true, true],
  );
});

const formulaFor = (
  system: SystemSpec,
  shapes: readonly Shape[] | undefined,
  workload: Partial<WorkloadSpec> = {},
): GeographyFormula => {
  const subject = subjectFor(system, workload);
  return geographyFormula(subject, graphsOf(system, subject.workload), "write", shapes);
};

test("a formula is confirmed at 5 to 9 nodes, and a setting without an effect does not restrict it", () => {
  const { nodes, share, onlyFor } = formulaFor(LOCAL, undefined);
  assert.deepEqual([nodes, share, onlyFor, restrictionOf({})], [[5, 6, 7, 8, 9], 1, undefined, ""]);
  assert.deepEqual(formulaFor(LOCAL, finderFor(4, 6, 7, 8, 9, 10).shapes).nodes, nodes);
});

test("a count restricts the formula if one less, one more, or two more would change it", () => {
  const restrictionAt = (odd: number) =>
    formulaFor(
      scripted((_i, _operation, { width }) => ({ trips: width === odd ? 2 : 1 }), { width: 3 }),
      [],
    ).onlyFor;
  const only = ["width = 3"];
  assert.deepEqual([1, 2, 4, 5, 6].map(restrictionAt), [undefined, only, only, only, undefined]);
});

test("a setting that has its default restricts the formula too", () => {
  const system = scripted((_i, _operation, { width }) => ({ trips: width }));
  assert.deepEqual(formulaFor(system, []).onlyFor, ["width = 1"]);
});

test("peers that are chosen by distance are named by their rank", () => {
  assert.match(
    formulaFor(askingNearest("wanted")({ ...MACHINES, wanted: 2 }), [], clientsAt(0, 1)).text,
    /the 2nd smallest/,
  );
});

test("if the clients' requests take different paths, the formula is that of the most", () => {
  const clients = [
    { at: "node 1", share: 0.25 },
    { at: "node 0", share: 0.75 },
  ];
  const { share, nodes } = formulaFor(rivals(MACHINES), undefined, { clients });
  assert.deepEqual([share, nodes], [0.75, [5]]);
});
