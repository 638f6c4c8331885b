import assert from "node:assert/strict";
import { test } from "node:test";
import { formsFor } from "../bases.fixture.ts";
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
import { FormulaWriter } from "./formulas.ts";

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
