import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { slow } from "../../slow.fixture.ts";
import { withoutFootnote } from "../caption.ts";
import { seriesFigure } from "../figures/series.ts";
import { componentsFigure, payloadFigure } from "../figures.fixture.ts";
import { staticSvg } from "../svg/svg.ts";
import { figureHtml, figureTitle, standaloneHtml, svgImage } from "./html.ts";
import { figureBundle } from "./mime.ts";
import { plotlyLibrary } from "./plotly-file.ts";

slow("a page embeds Plotly once, contains every figure, and loads no external resources", () => {
  const html = standaloneHtml([payloadFigure(), componentsFigure()]);
  assert.equal(html.match(/plotly\.js \(cartesian - minified\)/g)?.length, 1);
  assert.equal(html.match(/Plotly\.newPlot\("figure-\d"/g)?.length, 2);
  assert.doesNotMatch(html, /<script[^>]+src=|<link|@import/);
  assert.match(html, /^<!DOCTYPE html>/);
  assert.match(html, /<title>The leader&#39;s|<title>The leader's egress link, not the round trip/);
});

slow("the inlined Plotly is valid JavaScript and cannot close its script element", () => {
  const html = standaloneHtml([payloadFigure()]);
  const start = html.indexOf("<script>") + "<script>".length;
  const inlined = html.slice(start, html.indexOf("</script>", start));
  assert.ok(inlined.length >= plotlyLibrary().length);
  assert.doesNotThrow(() => new Function(inlined));
});

test("figure text cannot close the script element, and the figure reaches Plotly intact", () => {
  const title = "</script><script>alert(1)</script><!-- \u2028";
  const figure = seriesFigure({
    title,
    x: { name: "x" },
    y: { name: "y" },
    series: [{ name: title, model: [{ x: 1, y: 1 }] }],
  });
  const html = figureHtml(figure, { id: "f" });
  assert.equal(html.match(/<\/script>/g)?.length, 1);
  const drawn: unknown[] = [];
  const script = html.slice(html.indexOf("<script>") + 8, html.indexOf("</script>"));
  const Plotly = { newPlot: (...given: unknown[]) => drawn.push(given) };
  runInNewContext(script, { Plotly, window: { Plotly } });
  const [[id, data, layout, config]] = JSON.parse(JSON.stringify(drawn)) as unknown[][][];
  assert.deepEqual(id, "f");
  assert.deepEqual(data, figure.data);
  const { width: _, ...rest } = figure.layout;
  assert.deepEqual(layout, { ...rest, autosize: true });
  assert.deepEqual(config, { ...figure.config, responsive: true });
});

slow("a fragment has a content-based ID and a noscript image with alt text", () => {
  const html = figureHtml(payloadFigure());
  assert.equal(html, figureHtml(payloadFigure()));
  assert.notEqual(/id="([^"]+)"/.exec(html)?.[1], /id="([^"]+)"/.exec(figureHtml(componentsFigure()))?.[1]);
  assert.match(html, /<noscript><img alt="The leader/);
  assert.throws(
    () => figureHtml(payloadFigure(), { id: '"><script>' }),
    /figureHtml: id must be a letter followed by/,
  );
  assert.throws(
    () => standaloneHtml([]),
    /standaloneHtml: figures must contain at least one figure, got \[\]/,
  );
});

test("the MIME bundle has Plotly JSON, script-free HTML, SVG, and plain text", () => {
  const figure = payloadFigure();
  const bundle = figureBundle(figure);
  assert.deepEqual(withoutFootnote(bundle["application/vnd.plotly.v1+json"] as object), { ...figure });
  assert.equal(bundle["image/svg+xml"], staticSvg(figure));
  const html = String(bundle["text/html"]);
  assert.doesNotMatch(html, /<script|<svg/);
  const data = /src="data:image\/svg\+xml;base64,([^"]+)"/.exec(html)?.[1] ?? "";
  assert.equal(Buffer.from(data, "base64").toString("utf8"), staticSvg(figure));
  assert.equal(bundle["text/plain"], `Figure: ${figureTitle(figure)}`);
  assert.equal(figureBundle(figure, { svg: "<svg/>" })["image/svg+xml"], "<svg/>");
  assert.equal(svgImage("<svg/>", 'a "b" <c>').includes('alt="a &quot;b&quot; &lt;c&gt;"'), true);
});
