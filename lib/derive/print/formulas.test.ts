import assert from "node:assert/strict";
import { test } from "node:test";
import { SYMBOLS } from "../algebra/symbols.ts";
import { ZERO } from "../algebra/terms.ts";
import { formsFor, systemFor } from "../bases.fixture.ts";
import {
  type Counts,
  copies,
  form,
  kind,
  LEADER,
  load,
  role,
  roughly,
  structureFor,
  WRITE,
} from "../structures.fixture.ts";
import { UNLIMITED } from "../trace/inputs.ts";
import { withAllKinds } from "../waits/general-forms.ts";
import { namedWaits } from "../waits/wait-terms.ts";
import { FormulaWriter, meaningAt } from "./formulas.ts";

const writer = new FormulaWriter(formsFor(structureFor()));
const paths = (...all: Counts[]) => writer.paths(WRITE, all.map(form));

test("the longest path is critical, but message delays come from the deepest", () => {
  const { critical, messageDelays, syncs, exact } = paths({ delay: roughly(3) }, { cpuSend: 500, fsync: 2 });
  assert.deepEqual(
    [critical.text, critical.exact, messageDelays.text, messageDelays.exact, syncs.text, exact],
    ["500·t_send + 2·t_fsync", true, "3", false, "2", false],
  );
});

test("among paths within 2% of the longest, the one that is longest at other sizes is critical", () => {
  assert.deepEqual(
    [5.09, 5.11].map((delay) => paths({ delay }, { delay: "nodes" }).critical.text),
    ["n·R/2", "2.555R"],
  );
});

test("the busiest sender is the maximum over roles that no other role covers", () => {
  const busiest = (...all: Counts[string][]) =>
    writer.load(load(...all.map((times) => role("any", { egress: copies(times) })))).busiestBytes;
  assert.deepEqual(
    [busiest(), busiest(1, 2, 2), busiest(4, "nodes")].map(({ text }) => text),
    ["0", "2(s + h)", "max(4(s + h), n(s + h))"],
  );
  assert.deepEqual(
    [2, 4].map((times) => busiest(roughly(times), "nodes").exact),
    [true, false],
  );
});

test("the capacity names its bottleneck, and is exact only with exact loads and no window", () => {
  const capacity = (received: Counts[string], inFlight: number | null) => {
    const structure = structureFor({
      write: kind(load(LEADER, role("node", { ingress: copies(received) }))),
    });
    const limited = { capacity: `min(1 / max(cpuDemand, linkDemand), ${inFlight} / writeLatency)` };
    const { bottleneck, exact } = new FormulaWriter(
      formsFor(structure, inFlight === null ? {} : limited),
    ).capacity();
    return [bottleneck, exact];
  };
  assert.deepEqual(capacity(9, null), ["the leader's CPU", true]);
  assert.deepEqual(capacity(roughly(10), null), ["the busiest node's incoming link", false]);
  assert.deepEqual(capacity(9, 19), ["the number of requests that can be in flight", false]);
});

test("the wait is followed by the equations that it needs and that are not shown elsewhere", () => {
  const forms = formsFor(structureFor(), {
    utilization: "rate / capacity",
    fitted1: "2",
    wait: "fitted1 * utilization",
  });
  assert.deepEqual(
    new FormulaWriter(forms).wait().map(({ text }) => text),
    ["W = 2ρ", "ρ = λ/C"],
  );
});

test("a load lists each kind of work that a role has, and says if it is the busiest node's", () => {
  const follower = {
    ...role("follower", { ingress: copies(1), worker: { cpuSend: 1 } }, 2),
    isUniform: false,
  };
  const { messages, work } = writer.load(
    load(role("leader", { cpu: { cpuSend: 1 }, egress: copies(2) }), follower),
  );
  assert.deepEqual(
    [messages.text, ...work.map(({ label, text }) => `${label}: ${text}`)],
    [
      "n",
      "leader, bytes sent: 2(s + h)",
      "leader, CPU time: t_send",
      "busiest follower, bytes received: s + h",
      "busiest follower, worker time: t_send",
      "busiest follower, fsyncs: 2",
    ],
  );
});

test("the capacity is the lowest rate of any resource, and a part of a role is named in full", () => {
  const write = kind(load(role("follower that sends up", { cpu: { cpuSend: 1 }, egress: copies(1) })));
  const { text, bottleneck } = new FormulaWriter(formsFor(structureFor({ write }))).capacity();
  assert.deepEqual([text, bottleneck], ["min(1/t_send, b/(s + h))", "the CPU of the follower that sends up"]);
});

test("a window that is wider than the resources need is not the bottleneck", () => {
  const forms = formsFor(structureFor(), { capacity: "min(1 / cpuDemand, 21 / writeLatency)" });
  assert.equal(new FormulaWriter(forms).capacity().bottleneck, "the leader's CPU");
});

test("the parts of a wait keep their names only if there are several", () => {
  const { symbols } = namedWaits(["a", "b"].map((index) => ({ index, meaning: "", term: ZERO, rarity: 0 })));
  const linesFor = (texts: Record<string, string>): string[] => {
    const { basis, system } = formsFor(structureFor());
    return new FormulaWriter(withAllKinds(basis, { system: { ...system, ...systemFor(texts) }, symbols }))
      .wait()
      .map(({ text }) => text);
  };
  assert.deepEqual(linesFor({ wait1: "2 * payload", wait: "wait1" }), ["W = 2s"]);
  assert.deepEqual(linesFor({ wait1: "2 * payload", wait2: "3 * header", wait: "wait1 + wait2" }), [
    "W = W_a + W_b",
    "W_a = 2s",
    "W_b = 3h",
  ]);
  assert.deepEqual(linesFor({ wait: "0" }), ["W = 0"]);
});

test("a meaning has its value in the user's terms: a round trip, bits per second, and four digits", () => {
  const values = { delay: 0.001, bandwidth: 1e8, nodes: 1.23456, diskBandwidth: UNLIMITED };
  const meanings = Object.keys(values).map((name) =>
    meaningAt(name, { ...SYMBOLS[name], meaning: "x" }, values),
  );
  assert.deepEqual(meanings, ["x (2 ms)", "x (800 Mbit/s)", "x (1.235)", "x"]);
});
