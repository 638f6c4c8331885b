import assert from "node:assert/strict";
import { test } from "node:test";
import { mm1 } from "../../models/queueing/mm1.ts";
import { slow } from "../../slow.fixture.ts";
import { asMimeBundle, type MimeBundle } from "../mime.ts";
import { inEquations, modelHelp } from "./model-help.ts";

test("Tab completes settings and metrics inside equations, and nowhere else", () => {
  const after = (code: string): string[] | undefined => inEquations(code, code.length)?.candidates;
  assert.deepEqual(after('formula("a", "commitLatency = rtt + pay'), ["payload"]);
  assert.deepEqual(after('formula("a", `\n  S = rtt\n  commitL'), ["commitLatency"]);
  assert.deepEqual(after('one.compareWith("commitLatency = ban'), ["bandwidth"]);
  assert.equal(after('formula("a", "commitLatency = rtt"); scenario("raf'), undefined);
  assert.equal(after('one.compareWith("quorumL'), undefined);
});

test("Shift+Tab describes a model at its name or in its call", () => {
  const variables = { models: { mm1 } };
  for (const [code, at] of [
    ["models.mm1", 8],
    ["x = models.mm1(", 15],
  ] as const)
    assert.match(
      String(modelHelp(code, at, variables)),
      /M\/M\/1.*Inputs: arrivalRate \(.*Assumes: .*Source: /s,
    );
  assert.equal(modelHelp("models.mm1.latex", 14, variables), undefined);
});

slow("a derivative is typeset", () => {
  const shown = asMimeBundle(mm1.derivative("utilisation", "arrivalRate")) as MimeBundle;
  assert.match(String(shown["text/latex"]), /^\$\$\\frac\{\\partial/);
});
