import assert from "node:assert/strict";
import { test } from "node:test";
import { formula } from "../../scenario/formula.ts";
import { modelBundle } from "../model-text.ts";
import { MarkdownRenderer } from "./markdown.ts";

const rendered = (markdown: string): string => new MarkdownRenderer().renderText(markdown);

test("words in angle brackets stay, with the text after them", () => {
  for (const word of ["Object", "script-name", "title", "T", "B", "time", "file name", "script", "select"])
    assert.equal(
      rendered(`Returns a Promise<${word}> each.\n\nThe p99 is 5 ms.`),
      `<p>Returns a Promise&lt;${word}&gt; each.</p>\n<p>The p99 is 5 ms.</p>\n`,
    );
});

test("real markup is still rendered or removed", () => {
  assert.equal(rendered("a<br>b <b>c</b> <script>d</script>e"), "<p>a<br>b <b>c</b> e</p>\n");
});

test("a formula's name and comments appear as typed", () => {
  const model = formula(
    "Raft <leases> & 2*f*R",
    "S = nodes * cpuSend  # 2*n*t for <b>n</b> at $1 or $2\ncommitLatency = S",
  );
  const html = rendered(String(modelBundle(model)["text/markdown"]));
  assert.ok(html.includes("<strong>Raft &lt;leases&gt; &amp; 2*f*R</strong>"), html.slice(0, 80));
  assert.ok(html.includes("2*n*t for &lt;b&gt;n&lt;/b&gt; at $1 or $2"));
});
