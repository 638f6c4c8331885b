/**
 * Checks that messages and setting descriptions use concrete nouns: "the leader" rather than "whoever leads",
 * and "lost messages" rather than "what was lost".
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sources } from "./sources.ts";

/** Hard-to-read phrasings, each keyed by advice on how to fix it. */
const PATTERNS = {
  "tell, told: write report, show, send or pass": /\b(?:tells?|told)\b(?! (?:apart|whether))/,
  "whoever, nobody, somebody: name the node, client or process":
    /\b(?:whoever|nobody|somebody|everybody|anybody|whom)\b/i,
  "what is …, who has … as a noun: write the noun":
    /(?:^|[.;:,] )(?:what|whoever|who) (?:is|was|are|were|has|had|comes|came|goes|waits|asks)\b/i,
} as const;

/** Matches the string literals that describe settings, metrics, options, and errors. */
const TEXTS =
  /(?:\b(?:meaning|title|leavesOut|promises|assumes):\s*|(?:Error|unknownName)\(\s*|\.option\(\s*"[^"]*",\s*)(?:"((?:[^"\\]|\\.)*)"|`((?:[^`\\]|\\.)*)`|'((?:[^'\\]|\\.)*)')/g;

test("error messages, settings, and options avoid three common unclear idioms", () => {
  const found = sources("lib", "scripts").flatMap(({ path, text }) =>
    /\.(?:test|fixture|mutants)\.ts$/.test(path)
      ? []
      : [...text.matchAll(TEXTS)].flatMap(([, ...texts]) => {
          const said = (texts.find((one) => one !== undefined) ?? "").replace(/\$\{[^}]*\}/g, "…");
          const broken = Object.entries(PATTERNS).find(([, pattern]) => pattern.test(said));
          return broken === undefined ? [] : [`${path}: ${broken[0]}: ${JSON.stringify(said)}`];
        }),
  );
  assert.deepEqual(found, []);
});
