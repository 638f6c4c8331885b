import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { scratchFolder } from "../../../scripts/tests/laws/laws.fixture.ts";
import { MarkdownRenderer } from "./markdown.ts";

test("a pasted picture of any size is shown, and a link that the file system rejects is missing", (t) => {
  const folder = scratchFolder(t);
  writeFileSync(join(folder, "file"), "");
  const pasted = `data:image/png;base64,${"QUJD".repeat(5000)}`;
  const source = `![a](${pasted}) ![b](${"x".repeat(300)}.png) ![c](file/c.png) ![d](d%00.png) after`;
  const html = new MarkdownRenderer(folder).render({ cell_type: "markdown", id: "a", metadata: {}, source });
  assert.deepEqual(
    [...html.matchAll(/src="([^"]+)"/g)].map(([, link]) => link),
    [pasted],
  );
  assert.match(html, /after/);
});
