import assert from "node:assert/strict";
import { test } from "node:test";
import { latexInMath, latexText } from "./latex-text.ts";

test("characters that TeX would join stay apart, and real dashes and quotes stay whole", () => {
  const cases = {
    "--no-sync": "-{}-no-sync",
    "a---b": "a-{}-{}-b",
    "--1": "-{}-1",
    "?` !` `` '' ,,": "?{}` !{}` `{}` '{}' ,{},",
    "1–2 — “so”": "1--2 --- ``so''",
    "a–-b": "a--{}-b",
    "x -1": "x $-$1",
  };
  for (const [text, latex] of Object.entries(cases)) assert.equal(latexText(text), latex);
});

test("text within a formula has no bare dollar sign", () => {
  assert.equal(latexInMath("$5 < α_1"), String.raw`\$5 \(<\) \(\alpha\)\_1`);
});
