import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";
import type { MarkdownRenderer } from "./markdown.ts";
import { OutputRenderer } from "./outputs.ts";

test("a report typesets the formula below a table once, and LaTeX source appears only on request", async () => {
  const result = await study(scenario("raft", { runs: 5, operations: 200, warmUp: 50 }))
    .compareWith("wait = rtt / 10\ncommitLatency = rtt + wait; wait < rtt")
    .run({ seed: 1, workers: 1, progress: false });
  const data = { "text/html": result.table().html() };
  const html = new OutputRenderer({} as MarkdownRenderer).render({
    output_type: "display_data",
    data,
    metadata: {},
  });
  assert.equal(html.match(/class="katex"/g)?.length, 1);
  assert.doesNotMatch(html, /in LaTeX|rtt \+ wait|formula-error/);
  assert.match(result.table({ verbose: true }).html(), /in LaTeX/);
});
