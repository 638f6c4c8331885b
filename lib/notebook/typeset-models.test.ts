import assert from "node:assert/strict";
import katex from "katex";
import { modelIndex } from "../models/index.ts";
import { slow } from "../slow.fixture.ts";

slow("KaTeX can typeset every model's equations and symbols", () => {
  for (const model of modelIndex.values())
    for (const tex of [model.latex(), ...model.symbols().map((symbol) => symbol.tex)])
      assert.doesNotThrow(
        () => katex.renderToString(tex, { throwOnError: true, displayMode: true }),
        model.id,
      );
});
