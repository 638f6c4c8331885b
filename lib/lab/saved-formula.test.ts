/** Tests the LaTeX file of a formula. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { equationOf } from "./saved-formula.ts";

test("a formula keeps its lines, and breaks within a group or an environment need nothing more", () => {
  assert.ok(equationOf("a = 1 \\\\ b = 2").includes("\\begin{gathered}\na = 1 \\\\ b = 2\n\\end{gathered}"));
  assert.match(equationOf("a = \\{ 1 \\\\ 2"), /gathered/);
  for (const tex of ["a = 1", "\\sum_{\\substack{i \\\\ j}} x", "\\begin{cases} 1 \\\\ 2 \\end{cases}"])
    assert.doesNotMatch(equationOf(tex), /gathered/);
});

test("characters and commands that only KaTeX reads are replaced, and all else stays", () => {
  assert.ok(
    equationOf("ρ = λx/μ \\lt 10⁻³, \\Rightarrow x_\\R").includes(
      "\\rho = \\lambda x/\\mu < 10^{-3}, \\Rightarrow x_{\\mathbb{R}}",
    ),
  );
});
