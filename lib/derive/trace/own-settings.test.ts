/** A setting of the user's protocol becomes a symbol, whatever its name. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { typeset } from "../algebra/notation.ts";
import { derivedInputs } from "../print/derived-inputs.ts";
import { MACHINES, subjectFor, WORKLOAD } from "../structures.fixture.ts";
import { loadStructureOf } from "../terms/structure.ts";
import { askingNearest } from "../topologies.fixture.ts";
import { symbolsFor } from "./inputs.ts";
import { screen } from "./screening.ts";

slow("a one-letter setting is a symbol, also at 1, and sizes at which check throws are skipped", async () => {
  for (const [name, value] of [
    ["f", 1],
    ["e", 2],
  ] as const) {
    const given = screen(subjectFor(askingNearest(name)({ ...MACHINES, [name]: value })));
    const shapes = await loadStructureOf(given);
    const { text, latex } = typeset(shapes.write.saturated.messages, symbolsFor(shapes.screened.subject));
    assert.deepEqual([text, latex], [`2${name}`, `2\\, ${name}`]);
    assert.ok(shapes.finder.shapes.every(({ nodes }) => nodes >= 5));
  }
});

test("a letter that is already a symbol gets a subscript", () => {
  assert.equal(symbolsFor(subjectFor(askingNearest("r")(MACHINES))).r.text, "r_set");
});

test("a saved model still reads f as fSetting", () => {
  const system = askingNearest("f")({ ...MACHINES, f: 2 });
  const scope = { protocol: system.protocol, inputs: ["fSetting"] };
  assert.deepEqual(derivedInputs(system, WORKLOAD, scope), { fSetting: 2 });
});

test("a saved model still reads a setting whose name a symbol has since taken", () => {
  const system = askingNearest("slots")({ ...MACHINES, slots: 2 });
  assert.deepEqual(derivedInputs(system, WORKLOAD, { protocol: system.protocol, inputs: ["slots"] }), {
    slots: 2,
  });
});
