import assert from "node:assert/strict";
import { test } from "node:test";
import { escapeHtml } from "../../core/html-text.ts";
import { sanitizeHtml } from "./sanitize-html.ts";

const TABLE =
  '<table class="t"><caption>C</caption><thead><tr><th scope="col">a</th></tr></thead><tbody><tr><td colspan="2" style="color: red">1 &lt; 2 &amp; 3</td></tr></tbody></table>';

test("keeps a table with its spans and styles unchanged", () => {
  assert.equal(sanitizeHtml(TABLE), TABLE);
});

/** Pairs of input and expected output. */
const CASES: readonly (readonly [html: string, clean: string])[] = [
  ["a<script>alert(1)</script>b", "ab"],
  ["a<SCRIPT type='x'>alert(1)</SCRIPT >b", "ab"],
  ["a<script>never closed <b>x</b>", "a"],
  ["<scr<script></script>ipt>alert(1)", "ipt&gt;alert(1)"],
  ["<style>body { display: none }</style>x", "x"],
  ["<iframe src='https://x.org'></iframe><object data=x></object><embed src=x>", ""],
  ["<svg onload=alert(1)><script>1</script></svg>y", "y"],
  ['<b onclick="x()" OnMouseOver=y()>t</b>', "<b>t</b>"],
  ['<img src="https://x.org/p.png" alt="p" onerror=alert(1)>', '<img alt="p">'],
  ['<img src="data:image/png;base64,AA==">', '<img src="data:image/png;base64,AA==">'],
  ['<img src="data:text/html;base64,AA==">', "<img>"],
  ['<p style="background: url(https://x.org)">t</p>', "<p>t</p>"],
  ['<p style="background: u\\72l(x)">t</p>', "<p>t</p>"],
  ['<p style="position:fixed; top: 0">t</p>', "<p>t</p>"],
  ['<a href="javascript:alert(1)">t</a>', "<a>t</a>"],
  ['<a href="java&#115;cript:alert(1)">t</a>', "<a>t</a>"],
  ['<a href="javascript&colon;alert(1)">t</a>', "<a>t</a>"],
  ["<a href=' javascript:alert(1)'>t</a>", "<a>t</a>"],
  ['<a href="java\tscript:alert(1)">t</a>', "<a>t</a>"],
  ['<a href="data:text/html,x">t</a>', "<a>t</a>"],
  [
    '<a href="https://x.org/?a=1&amp;b=2">t</a>',
    '<a href="https://x.org/?a=1&amp;b=2" rel="noopener noreferrer">t</a>',
  ],
  ['<a href="../other.ipynb#a">t</a>', '<a href="../other.ipynb#a" rel="noopener noreferrer">t</a>'],
  ['<a href="#section-a">t</a>', '<a href="#section-a">t</a>'],
  ['<p id="figure-1">t</p>', "<p>t</p>"],
  ["<h2 id=section-a>t</h2>", '<h2 id="section-a">t</h2>'],
  ["<form action=x><input name=y><button>t</button></form>", "t"],
  ["<!-- <b>x</b> -->a<!doctype html><?xml?>", "a"],
  ["<!-- never closed <b>x</b>", ""],
  ["</div></main>t", "t"],
  ["<div><b>t", "<div><b>t</b></div>"],
  ["<i><b>t</i>u", "<i><b>t</b></i><b>u</b>"],
  ["1 < 2 and 3 > 2 <", "1 &lt; 2 and 3 &gt; 2 &lt;"],
  ["<custom-tag>t</custom-tag>", "t"],
  ['<p title="a &quot; > b">t', '<p title="a &quot; &gt; b">t</p>'],
  ["<p title='\"><b>'>t", '<p title="&quot;&gt;&lt;b&gt;">t</p>'],
  ["<table><tr><td>1<td>2</table>", "<table><tbody><tr><td>1</td><td>2</td></tr></tbody></table>"],
  ["<svg><textarea><img src=x onerror=alert(1)></textarea></svg>", "<img>"],
  ["<plaintext><script>1</script>", "&lt;script&gt;1&lt;/script&gt;"],
  ["<embed src=x>東京 &amp 5 &micro;s 🙂", "東京 &amp; 5 µs 🙂"],
  ['<a href="R&D.html">t</a>', '<a href="R&amp;D.html" rel="noopener noreferrer">t</a>'],
  ["a<br/>b<hr>", "a<br>b<hr>"],
  ["<meta http-equiv=refresh content='0;url=x'><link rel=stylesheet href=x><base href=x>t", "t"],
];

for (const [html, clean] of CASES) {
  test(`sanitizes ${html.slice(0, 50)}`, () => assert.equal(sanitizeHtml(html), clean));
}

test("deep nesting does not exhaust the stack", () => {
  assert.match(sanitizeHtml(`a${"<span>".repeat(20_000)}`), /^a(?:<span>){512}<\/span>/);
});

test("sanitizing is idempotent", () => {
  for (const [, clean] of CASES)
    if (!clean.includes(" rel=")) assert.equal(sanitizeHtml(clean), clean, clean);
});

/**
 * Returns the minimum CPU time over four runs, in microseconds. CPU time is unaffected by other processes.
 */
function leastTime(work: () => void): number {
  const times = Array.from({ length: 4 }, () => {
    const begun = process.cpuUsage();
    work();
    const { user, system } = process.cpuUsage(begun);
    return user + system;
  });
  return Math.min(...times);
}

test("runs in linear time, even on inputs that cause catastrophic regex backtracking", () => {
  for (const part of ["<a ", "<", '<a b="', "<script>", "<!--"]) {
    const [short, long] = [4000, 32_000].map((times) => leastTime(() => sanitizeHtml(part.repeat(times))));
    // The input is 8 times longer, so quadratic time would be 64 times slower. Times under 1 ms are too noisy
    // to use.
    assert.ok(long < 30 * Math.max(short, 1000), `${part}: ${short} µs, then ${long} µs`);
  }
});

test("escapes HTML special characters", () => {
  assert.equal(escapeHtml(`<a b="c">&'`), "&lt;a b=&quot;c&quot;&gt;&amp;'");
});
