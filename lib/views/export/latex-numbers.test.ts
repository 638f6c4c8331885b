/** Users' names become keys of `numbers.tex` that LaTeX can read and that stay distinct. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { latexText } from "../../core/latex-text.ts";
import { QUICK, withFastModel } from "../../results/two-systems.fixture.ts";
import { StudyResult } from "../../study/study-result.ts";
import { latexNumbers } from "./latex-numbers.ts";

const result = await withFastModel.run(QUICK);

/** Returns the keys of the points in a sweep of one parameter. */
function keysOf(name: string, values: readonly string[]): string[] {
  const rows = values.map((value) => ({ ...result.rows[0], point: { [name]: value } }));
  const text = [...latexNumbers(new StudyResult(result.study, rows, result.facts))].join("");
  return [...text.matchAll(/\\def\\csname result:(.*):throughput\\endcsname/g)].map(([, key]) => key);
}

test("special characters in names and values are spelled out or dropped", () => {
  assert.deepEqual(keysOf("#reads%", ["a"]), ["hashreadspercent=a", "reads=a"]);
  assert.deepEqual(keysOf("mix", ["50%"]), ["mix=50percent", "mix=50"]);
  assert.deepEqual(keysOf("η", ["a\n\nb"]), ["eta=a b", "η=a b"]);
});

test("points that differ only in a special character keep their own keys", () => {
  assert.deepEqual(keysOf("client", ["C", "C#"]), ["client=C", "client=Chash"]);
});

test("every Greek letter is converted", () => {
  assert.equal(latexText("η Λ x₁"), "$\\eta$ $\\Lambda$ x$_{1}$");
  assert.match(latexText("αβγδεζηθικλμνξοπρςστυφχψωΑΒΓΔΕΖΗΘΙΚΛΜΝΞΟΠΡΣΤΥΦΧΨΩϵϕ"), /^[ -~]+$/);
});
