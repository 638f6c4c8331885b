import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf } from "../../derive/algebra/read-term.ts";
import { approximate } from "../../derive/algebra/terms.ts";
import {
  BATCHED,
  copies,
  FINDER,
  form,
  kind,
  load,
  role,
  roughly,
  structureFor,
} from "../../derive/structures.fixture.ts";
import { derivationOf, PASSED } from "./derivation.fixture.ts";
import { formulaTable } from "./formula-table.ts";

const plain = derivationOf();

test("a row has the formulas of a write, with approximate ones marked", () => {
  const table = formulaTable({
    mine: derivationOf(
      structureFor({
        write: kind(load(role("leader", { egress: copies(1) })), { delay: roughly(3), fsync: 2 }),
      }),
    ),
  });
  assert.deepEqual(table.cells, [["mine", "≈ 3", "n", "s + h", "2", "b/(s + h)"]]);
  assert.match(table.latex(), /\$\\approx 3\$.*\$n\$.*payload size/s);
  assert.doesNotMatch(table.latex({ note: false }), /payload size/);
  for (const given of [[], [plain, {}]])
    assert.throws(() => formulaTable(given as never), /expected results of derive/);
});

test("the note has a caveat only for the rows that need one", () => {
  const caveat = (...given: Parameters<typeof derivationOf>) =>
    /not counted\.(.*?) n: /
      .exec(String(formulaTable({ plain, other: derivationOf(...given) })).replace(/\s+/g, " "))?.[1]
      .trim();
  assert.equal(caveat(), "");
  assert.equal(
    caveat(structureFor({ write: BATCHED })),
    "Capacities assume full batches; the other columns do not.",
  );
  assert.equal(
    caveat(structureFor({ others: FINDER.shapes.filter(({ nodes }) => nodes < 4) })),
    "The row of other holds for n ≥ 4.",
  );
  assert.equal(
    caveat(structureFor(), { validation: { ...PASSED, fits: false } }),
    "The latency formula of other failed its validation.",
  );
  assert.equal(
    caveat(structureFor(), { validation: { ...PASSED, capacity: { ...PASSED.capacity, fits: false } } }),
    "Simulation did not confirm the capacity of other.",
  );
});

test("each row defines the named counts that it needs, even if another row uses the same name", () => {
  const withCounts = (...laws: string[]) => {
    const one = derivationOf();
    const counts = laws.map((text) => ({ label: "votes & more", text, latex: text }));
    const capacity = { ...one.capacity, text: "b/k_vote2" };
    return Object.assign(one, { capacity, items: { sections: [], notes: [], counts } });
  };
  const table = formulaTable({
    A: withCounts("k_vote = 2n", "k_ack = 7", "k_vote2 = k_vote + 1"),
    B: withCounts("k_vote = 5", "k_vote2 = n"),
  });
  assert.deepEqual(
    String(table)
      .replace(/\s+/g, " ")
      .match(/In [AB], [^(]*/g),
    ["In A, k_vote = 2n ", "In A, k_vote2 = k_vote + 1 ", "In B, k_vote2 = n "],
  );
  assert.match(table.latex(), /In B, \$k_vote2 = n\$ \(votes \\& more\)\./);
});

test("a fitted count is printed as the model has it, with its mark", () => {
  const curve = approximate(termOf("0.808 * nodes"));
  const mine = derivationOf(structureFor({ write: kind(load(role("leader", { cpu: { cpuSend: curve } }))) }));
  assert.match(String(mine), /Capacity ≈ 1\/\(0\.808n·t_send\).*CPU time: {2}≈ 0\.808n·t_send/s);
  assert.match(mine.source(), /0\.808 \* nodes/);
});

test("a formula for only some requests says so in the summary and in LaTeX", () => {
  const formulas = [{ kind: "write", share: 0.2, text: "R", latex: "R", parts: [], nodes: [5] }] as const;
  const geography = {
    formulas,
    sites: [],
    placement: [],
    faults: [],
    hasDisk: true,
    needsTimeout: false,
    miss: null,
  };
  const mine = derivationOf(structureFor({ slow: form({ delay: 4 }) }), { geography });
  assert.match(String(mine), /Each of 20% of the writes without conflicts: T/);
  assert.match(
    formulaTable({ mine }).latex(),
    /Each of 20\\% of the writes without conflicts in mine .*found for \$n = 5/,
  );
});
