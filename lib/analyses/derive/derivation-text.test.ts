import assert from "node:assert/strict";
import { test } from "node:test";
import {
  BATCHED,
  copies,
  form,
  kind,
  MIXED,
  READ,
  role,
  roughly,
  structureFor,
  WRITE,
} from "../../derive/structures.fixture.ts";
import { AT, capacities, derivationOf, points } from "./derivation.fixture.ts";
import { validationOf } from "./summary.ts";

const summary = (changes: Parameters<typeof structureFor>[0]): string =>
  String(derivationOf(structureFor(changes)));

test("a plain summary has no caveats", () => {
  const text = summary({});
  assert.match(text, /\nLatency = R \+ W\n.*\nPer request:\n {2}messages between nodes: {2}n\n/s);
  assert.match(text, /Capacity = min.*\n.*the leader's CPU limits it to 400\/s/);
  assert.match(
    text,
    /Symbols: n number of nodes \(\d+\);.*; T_write latency of a write in an idle system; ρ [^;]+\.$/,
  );
  assert.doesNotMatch(text, /≈|full batches|Conflicting write|n ≥|Per read/);
  assert.deepEqual(derivationOf().assumptions.slice(2), [
    "The formulas hold for cores=1, clients=leader, and the protocol's other settings as given.",
  ]);
});

test("reads are part of the mean only if the workload has them", () => {
  assert.match(summary({ read: READ }), /Write latency = R \+ W\n.*\nIdle read latency = t_recv\n/s);
  assert.match(summary({ read: WRITE }), /Read latency: the same formula/);
  assert.match(summary(MIXED), /Read latency = t_recv \+ W.*Per read/s);
  const read = { ...READ, paths: [form({ delay: roughly(1) })] };
  assert.deepEqual(
    [{ ...MIXED, read }, structureFor({ read })]
      .map((one) => derivationOf(one).latency)
      .map(({ text, exact }) => [text, exact]),
    [
      ["(1 − r)(R) + r·(R/2) + W", false],
      ["R + W", true],
    ],
  );
});

test("batches, a slow path, and other paths are stated where they exist", () => {
  assert.match(
    summary({ write: BATCHED }),
    /Per request:.*bytes sent.*\nPer request in full batches:\n.*\n {2}leader, CPU time: {2}t_recv\n/s,
  );
  assert.doesNotMatch(summary({ write: { ...WRITE, alone: null } }), /full batches/);
  assert.match(summary({ slow: form({ delay: roughly(4) }) }), /Conflicting write ≈ 2R\n/);
  const twoPaths = derivationOf(
    structureFor({ write: { ...WRITE, paths: [...WRITE.paths, form({ fsync: 1 })] } }),
  );
  assert.match(String(twoPaths), /\nLatency = R \+ W, at your settings\n/);
  assert.match(
    twoPaths.toString({ verbose: true }),
    /critical at your settings\. .* = max\(R, t_fsync\) \+ W/,
  );
});

test("each role lists only the work that it does", () => {
  const roles = [
    role("entry node", { ingress: copies(roughly(2)) }, 1),
    role("follower", {}, 2),
    { ...role("relay", { worker: { cpuSend: 1 } }, 3), isUniform: false },
    role("witness", {}),
  ];
  const text = summary({ write: kind({ roles, messages: roughly(1) }) });
  assert.deepEqual(
    text
      .split("Per request:\n")[1]
      .split("\n\n")[0]
      .split("\n")
      .map((line) => line.trim()),
    [
      "messages between nodes:  ≈ 1",
      "entry node, bytes received:  ≈ 2(s + h)",
      "entry node, fsyncs:  1",
      "follower, fsyncs:  2",
      "busiest relay, worker time:  t_send",
      "busiest relay, fsyncs:  3",
    ],
  );
});

test("the operating point states which side has no steady state", () => {
  const at = (changes: Partial<typeof AT>) =>
    String(derivationOf(structureFor(), { at: { ...AT, ...changes } }));
  assert.match(
    at({ commitLatency: null }),
    /At 100\/s \(25% utilization\), the formula has no steady state. The simulation gives 2.020 ± 0.010 s/,
  );
  assert.match(
    at({ simulated: null, capacity: null }),
    /nothing limits it.*At 100\/s, .* of 2 s. The simulation has no steady state/s,
  );
  assert.doesNotMatch(at({ rate: null }), /The simulation/);
});

test("the table signs each error, and the chart leaves out failed points", () => {
  const validation = validationOf({
    latency: [0.1, 0, -0.1, null].flatMap((error) => points(1, error)),
    capacity: [],
  });
  const result = derivationOf(structureFor(), { validation });
  const { cells } = result.table();
  assert.deepEqual(
    cells.map((row) => row[7]),
    ["+10.0%", "0.0%", "-10.0%", ""],
  );
  assert.deepEqual([cells[3][2], cells[3][6]], ["none", "failed"]);
  assert.match(JSON.stringify(result.plot().layout), /1 of 4/);
  assert.throws(() => result.diagram({ of: "read" }), /no separate formula for reads/);
});

test("the diagram follows the chosen kind of request", () => {
  const result = derivationOf(MIXED);
  assert.match(result.diagram().svg(), /one write.*2: R\/2/s);
  assert.doesNotMatch(result.diagram({ of: "read" }).svg(), /one write|R\/2/);
});

test("a capacity that every simulation contradicts is not stated", () => {
  const text = (...errors: number[]): string => {
    const validation = validationOf({ latency: points(1, 0), capacity: capacities(...errors) });
    return String(derivationOf(structureFor(), { validation }));
  };
  assert.doesNotMatch(text(-0.99, -0.6), /limits it to/);
  assert.match(text(-0.99, -0.6), /the capacity is unknown/);
  assert.match(text(-0.99, -0.4), /limits it to 400\/s/);
});
