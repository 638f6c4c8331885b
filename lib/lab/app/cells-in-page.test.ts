/** Tests cells compiled for the browser by running the worker's runtime in Node. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import type { CellReply, CellRequest } from "../messages.ts";
import { type CellFunction, parseParameterValue, startCells } from "./cell-runtime.ts";
import { pageCells } from "./page-cells.ts";

const { log, info, error, warn } = console;
after(() => void Object.assign(console, { log, info, error, warn }));

slow("cells share variables, take parameters from the page, and render their outputs as HTML", async () => {
  const sources = {
    values: 'let nodes = __tslab__.given("nodes", 5);\nlet rate = __tslab__.given("rate", 2);',
    define: "let count = 0;\nfunction next(by: number): number { count += by; return count + nodes; }",
    use: "for (const i of [1, 2]) count += i;\nconst found = { count, next: await Promise.resolve(next(1)) };\nfound",
    print: 'import { halve } from "half";\nconsole.log("half", halve(nodes), [1, { a: "b" }]);\nnodes = 100;',
    after: "next(0)",
    fail: "const never = missing();",
  };
  const { functions, imports } = pageCells(Object.entries(sources).map(([id, source]) => ({ id, source })));
  assert.deepEqual([...imports], [["half", new Set(["halve"])]]);
  const shown = new Map<string, string>();
  let end = (_ok: boolean): void => {};
  const self = {
    postMessage: (answer: CellReply) =>
      "html" in answer ? void shown.set(answer.cell, answer.html) : end(answer.ended),
    onmessage: (_: { readonly data: CellRequest }): void => {},
  };
  Object.assign(globalThis, { self });
  const made = [...functions].map(([id, code]) => [id, new Function(`return (${code})`)() as CellFunction]);
  startCells(Object.fromEntries(made), { half: { halve: (x: number) => x / 2 } });
  const run = (id: string, given = {}): Promise<boolean> =>
    new Promise((resolve) => {
      end = resolve;
      self.onmessage({ data: { run: id, given } });
    });
  const texts: string[] = [];
  for (const id of Object.keys(sources)) {
    assert.equal(await run(id, { nodes: "1_0", rate: "ms(3)" }), id !== "fail");
    texts.push((shown.get(id) ?? "").trim());
  }
  assert.deepEqual(texts, [
    "",
    "",
    '<pre class="result">{ count: 3, next: 14 }</pre>',
    "<pre class=\"stdout\">half 5 [ 1, { a: 'b' } ]</pre>",
    '<pre class="result">104</pre>',
    '<pre class="error">ReferenceError: missing is not defined</pre>',
  ]);
});

test("parses literal parameter values and rejects other code", () => {
  const values = ["ms(2)", "[ms(150), 1]", '"a 1_0"', "-2.5e-3", "true", "10_000"].map(parseParameterValue);
  assert.deepEqual(values, [0.002, [0.15, 1], "a 1_0", -0.0025, true, 10000]);
  assert.throws(() => parseParameterValue("alert(1)"), {
    message: /must be a number, a string, a boolean, or an array/,
  });
});
