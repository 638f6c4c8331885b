import assert from "node:assert/strict";
import { test } from "node:test";
import { NARROW_MIME } from "../../charts/display-symbols.ts";
import { PLOTLY_MIME } from "../mime.ts";
import { MarkdownRenderer } from "./markdown.ts";
import { OutputRenderer } from "./outputs.ts";

test("a still chart offers its narrow layout to narrow windows", () => {
  const imagesOf = (more: object): string[] => {
    const data = { [PLOTLY_MIME]: { data: [], layout: {} }, "image/svg+xml": "wide", ...more };
    const renderer = new OutputRenderer(new MarkdownRenderer(), "still");
    const html = renderer.render({ output_type: "display_data", metadata: {}, data });
    return [...html.matchAll(/(\w+)="data:[^,]+,(.*?)"/g)].map(([, name, text]) => `${name} ${atob(text)}`);
  };
  assert.deepEqual(imagesOf({}), ["src wide"]);
  assert.deepEqual(imagesOf({ [NARROW_MIME]: { svg: "narrow" } }), ["srcset narrow", "src wide"]);
});
