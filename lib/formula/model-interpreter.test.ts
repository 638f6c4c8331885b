import assert from "node:assert/strict";
import { test } from "node:test";
import { models } from "../models/index.ts";
import { interpreted } from "./model-interpreter.ts";
import type { AnyDefinition } from "./model-program.ts";
import { workingsOf } from "./model-workings.ts";

const number = (tex: string) => ({ tex, dimension: "one", meaning: tex }) as const;

test("the interpreter gives the compiled code's values and failed conditions", () => {
  const definition = {
    id: "everything",
    title: "Every kind of expression",
    cites: [],
    assumes: [],
    inputs: { a: number("a"), b: number("b") },
    outputs: { y: number("y"), z: number("z") },
    equations: [
      "y = -a^3 + b^0.5 * pi - max(a, b, 1) / exp(b) + b^a",
      "z = (a < 1 and not (b >= 2)) or a == b ? y^2 : floor(y)",
    ],
    stable: ["a != 3", "y <= 2 * b"],
  } as unknown as AnyDefinition;
  for (const one of [definition, models.mm1 as unknown as AnyDefinition]) {
    const { program, point, out, names } = workingsOf(one, null);
    for (const a of [0.3, 0.7, 1.1, 2, 3])
      for (const b of [0.1, 1.1, 2, 7]) {
        const values = names.map((_, i) => [a, b, 2][i]);
        const own = new Float64Array(out.fill(0).length);
        assert.deepEqual([interpreted(program)(own, ...values), own], [point(out, ...values), out]);
      }
  }
});
