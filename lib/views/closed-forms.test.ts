import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClosedForm } from "../results/closed-forms.ts";
import type { ResultData } from "../results/result-data.ts";
import { closedFormsHtml, closedFormsLatex, closedFormsMarkdown, closedFormsText } from "./closed-forms.ts";

const FORM: ClosedForm = {
  title: "Raft",
  model: "derived",
  text: "wait = rate\ncommitLatency = rtt + wait",
  latex: "T = R + W",
  metrics: ["commitLatency"],
  missing: [],
  symbols: [
    { name: "rtt", tex: "R", meaning: "round trip", range: "1 ms" },
    { name: "rate", tex: "L", meaning: "rate", range: "1/s to 9/s" },
    { name: "clientDelay", tex: "C", meaning: "client's delay", range: "2 ms", values: ["2 ms"] },
    { name: "wait", tex: "W", meaning: "mean wait", range: "" },
  ],
};

/** Returns a sweep over the rate with one verdict at each point. */
function resultWith(verdicts: string[], forms: ClosedForm[] = [FORM]): ResultData {
  const rows = verdicts.map((verdict, rate) => ({
    point: { rate },
    comparisons: [
      { model: "derived", measure: "commitLatency", verdict, error: null },
      { model: "other", measure: "commitLatency", verdict: "differs", error: null },
    ],
  }));
  return { rows, facts: { closedForms: forms } } as unknown as ResultData;
}

test("the text counts a formula's own verdicts, and shows a refuted one only on request", () => {
  const textOf = (...verdicts: string[]): string => closedFormsText(resultWith(verdicts));
  assert.match(textOf("agrees", "agrees"), /\nThe formula for commitLatency agrees at 2 of 2 points\.\n/);
  assert.match(textOf("agrees", "undecided"), /agrees at 1 of 2 points and is undecided at 1\./);
  assert.match(
    textOf("agrees", "differs"),
    /^Closed forms of Raft:\nNo short formula holds .* at 1 of 2 points, which is overloaded only in the model\.\nRange/,
  );
  assert.match(
    closedFormsText(resultWith(["differs"]), { verbose: true }),
    /\nNo short formula holds .*\n {2}wait/,
  );
  assert.match(
    closedFormsMarkdown(resultWith(["differs"])),
    /No short formula holds .*\n\n<details>.*\n\n\$\$/,
  );
  assert.match(textOf(), /does not measure commitLatency/);
});

test("the range starts with the swept settings, and other symbols are explained in comments", () => {
  const result = resultWith(["agrees"]);
  assert.match(closedFormsText(result), /Range: rate=1\/s to 9\/s, rtt=1 ms\. /);
  assert.deepEqual(closedFormsText(result, { isBrief: true }).split("\n").slice(1), [
    "  wait = rate  # mean wait",
    "  commitLatency = rtt + wait",
    "  # clientDelay, the client's delay: 2 ms",
  ]);
  assert.match(
    closedFormsMarkdown(result),
    /\$R\$: round trip \(rtt\); \$L\$: rate; .*, 2 ms; \$W\$: mean wait\n/,
  );
});

test("a paper gets a refuted equation only as a comment, and headings only for several sets", () => {
  const agreed = closedFormsLatex(resultWith(["agrees"]));
  assert.match(agreed, /^\\begin\{equation\}/m);
  assert.match(agreed, /one more message/);
  assert.match(agreed, /^Range: \$R\$ = [^$]*, \$L\$ = [^$]*$/m);
  assert.doesNotMatch(agreed, /\\paragraph|Over TCP|fitted count/);
  assert.doesNotMatch(closedFormsLatex(resultWith(["differs"])), /^[^%\n]/m);
  assert.match(
    closedFormsLatex(resultWith(["agrees"], [FORM, { ...FORM, approximate: ["wait"] }])),
    /\\paragraph[\s\S]*count without a law/,
  );
});

test("a page folds all sets of formulas after the second", () => {
  const htmlOf = (...forms: ClosedForm[]): string =>
    closedFormsHtml(resultWith(["agrees"], forms), (latex) => latex);
  assert.doesNotMatch(htmlOf(FORM, FORM), /more set/);
  assert.match(htmlOf(FORM, FORM, FORM), /<summary>1 more set of formulas/);
  assert.equal(htmlOf(FORM, FORM, FORM).split("Closed forms of").length - 1, 3);
});
