/** The report's CSS for screen and print: one readable column, with charts slightly wider. */
export const REPORT_STYLE = `
:root { --ink: #1b1f24; --soft: #57606a; --line: #d0d7de; --paper: #ffffff; --shade: #f6f8fa; --accent: #0b5cad; --bad: #a1260d;
  --bad-shade: #fdf0ed; --note: #7a5200; --note-shade: #fff8e6; --good: #0a5a2a; --number: #7a3e00; --keyword: #6a2c91; }
@media screen and (prefers-color-scheme: dark) {
  :root { --ink: #e3e8ee; --soft: #a3adb8; --line: #3a424c; --paper: #14181d; --shade: #1e242b; --accent: #7ab7ff; --bad: #ff9c8a;
    --bad-shade: #38201c; --note: #e6bd5c; --note-shade: #302811; --good: #85d69e; --number: #f0b878; --keyword: #d3a8f5; }
}
* { box-sizing: border-box; }
html { -webkit-text-size-adjust: 100%; scroll-behavior: smooth; }
body { margin: 0; color: var(--ink); background: var(--paper); font: 17px/1.6 Charter, "Bitstream Charter", "Sitka Text", Cambria, Georgia, serif; }
.page { display: grid; grid-template-columns: minmax(0, 1fr); max-width: 54rem; margin: 0 auto; padding: 1.5rem 1.25rem 4rem; }
main { min-width: 0; }
.failed, .cell > * { max-width: 46rem; }
.cell > .chart, .cell > .html, .cell > .picture { max-width: 100%; }
h1, h2, h3, h4, nav, summary, table, .meta, .label { font-family: system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif; }
h1 { font-size: 1.9rem; line-height: 1.25; margin: 0.5rem 0 1rem; text-wrap: balance; }
h2 { font-size: 1.35rem; line-height: 1.3; margin: 2.5rem 0 0.75rem; padding-top: 0.5rem; border-top: 1px solid var(--line); }
h3 { font-size: 1.1rem; margin: 1.75rem 0 0.5rem; }
h4, h5, h6 { font-size: 1rem; margin: 1.25rem 0 0.5rem; }
p, ul, ol, dl, blockquote { margin: 0 0 1rem; }
a { color: var(--accent); text-underline-offset: 0.15em; }
blockquote { margin-left: 0; padding: 0 1rem; border-left: 3px solid var(--line); color: var(--soft); }
img { max-width: 100%; height: auto; }
code, pre, kbd, samp { font-family: ui-monospace, SFMono-Regular, "SF Mono", Menlo, Consolas, "Liberation Mono", "DejaVu Sans Mono", monospace; }
code { font-size: 0.86em; background: var(--shade); padding: 0.1em 0.3em; border-radius: 3px; overflow-wrap: anywhere; }
pre { margin: 0 0 1rem; font-size: 0.8rem; line-height: 1.45; overflow-x: auto; }
pre code { padding: 0; background: none; font-size: inherit; overflow-wrap: normal; }
.katex { font-size: 1.08em; }
.katex-display { margin: 0; }
.formula { overflow-x: auto; overflow-y: hidden; margin: 1.1rem 0; padding: 0.15rem 0; }
.formula-error { color: var(--bad); }
nav.contents { margin: 0 0 2rem; padding: 0.75rem 1rem; background: var(--shade); border-radius: 6px; font-size: 0.9rem; }
nav.contents strong { display: block; margin-bottom: 0.25rem; }
nav.contents ol { list-style: none; margin: 0; padding: 0; }
nav.contents li { padding: 0.1rem 0; }
nav.contents li.deep { padding-left: 1.25rem; }
nav.contents a { text-decoration: none; }
nav.contents a:hover { text-decoration: underline; }
details.code { margin: 0.75rem 0; border: 1px solid var(--line); border-radius: 6px; }
details.code > summary { cursor: pointer; padding: 0.3rem 0.75rem; font-size: 0.8rem; color: var(--soft); }
details.code[open] > summary { border-bottom: 1px solid var(--line); }
details.code > pre { margin: 0; padding: 0.7rem 0.75rem; background: var(--shade); border-radius: 0 0 6px 6px; }
details.equations > .formula, details.equations > .html { margin: 0.75rem; max-width: calc(100% - 1.5rem); }
.old { border-left: 3px solid #b58100; padding-left: 0.9rem; margin-bottom: 1rem; color: var(--soft); }
.old-note { margin-bottom: 0.6rem; color: var(--note); font: 0.85rem/1.45 system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif; }
.code .comment { color: var(--soft); font-style: italic; }
.code .text { color: var(--good); }
.code .number { color: var(--number); }
.code .keyword { color: var(--keyword); }
pre.stdout, pre.stderr, pre.result { white-space: pre-wrap; overflow-wrap: break-word; }
pre.stdout, pre.result { padding: 0.1rem 0 0.1rem 0.75rem; border-left: 3px solid var(--line); }
pre.stderr { padding: 0.5rem 0.75rem; background: var(--note-shade); border-left: 3px solid #b58100; }
pre.error { padding: 0.6rem 0.75rem; background: var(--bad-shade); border-left: 3px solid var(--bad); white-space: pre-wrap; }
.html { overflow-x: auto; margin: 0 0 1rem; }
table { border-collapse: collapse; font-size: 0.82rem; line-height: 1.4; margin: 0.5rem 0 1.25rem; font-variant-numeric: tabular-nums; }
th, td { padding: 0.28rem 0.5rem; text-align: left; vertical-align: top; border-bottom: 1px solid var(--line); }
[align="right"] { text-align: right; }
[align="center"] { text-align: center; }
th { font-weight: 600; border-bottom-color: var(--soft); }
td[align="right"], td[style*="right"] { white-space: nowrap; }
caption { text-align: left; color: var(--soft); padding-bottom: 0.4rem; caption-side: top; }
.html .note { margin: 0 0 0.25rem; max-width: 46rem; font-size: 0.85em; opacity: 0.8; }
.html table { margin-bottom: 0.5rem; }
figure { margin: 1.25rem 0; }
.chart:has(.plot) { overflow: hidden; }
figcaption { margin-top: 0.25rem; font-size: 0.85em; opacity: 0.8; }
.plot { transform-origin: 0 0; }
/* Charts are drawn for white paper, also on a dark page. */
.plot, figure img { background: #fff; border-radius: 6px; overflow: hidden; }
.title { grid-column: 1 / -1; }
.key-overview { grid-column: 1 / -1; }
.overview { font: 0.93rem/1.45 system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif; }
.opening { grid-column: 1 / -1; min-width: 0; margin-bottom: 1.5rem; }
.opening .cell > * { max-width: 64rem; }
.summary { display: grid; grid-template-columns: minmax(0, 1fr); column-gap: 2rem; }
.summary figure { margin: 0 0 1rem; }
.key-findings, .key-equation ul, .key-equation p, ul.claims { font: 0.97rem/1.45 system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif; }
.key-findings ul { margin: 0; padding-left: 1.1rem; }
.key-findings li { margin-bottom: 0.5rem; }
.key-findings li:first-child { font-weight: 600; }
.key-equation { align-self: start; }
.key-equation .html { padding: 0.2rem 0.9rem 0.7rem; background: var(--shade); border-radius: 6px; }
.key-equation .formula { margin: 0.6rem 0; font-size: 0.95rem; }
.key-equation ul, .key-equation p { margin: 0; padding: 0; list-style: none; font-size: 0.82rem; color: var(--soft); }
.key-equation li .katex { color: var(--ink); }
ul.claims { padding: 0; list-style: none; font-size: 0.88rem; }
ul.claims b { color: var(--good); font-weight: 600; }
.provenance th { width: 11rem; color: var(--soft); font-weight: 500; border-bottom-color: var(--line); white-space: nowrap; }
.provenance td { overflow-wrap: anywhere; }
.failed { padding: 0.6rem 0.9rem; margin: 0 0 1.5rem; background: var(--bad-shade); border-left: 3px solid var(--bad); }
@media screen and (max-width: 36rem) {
  h1 { font-size: 1.45rem; }
}
@media (min-width: 70rem) {
  .page { grid-template-columns: 13rem minmax(0, 54rem); column-gap: 3rem; max-width: 74rem; }
  .summary { grid-template-columns: minmax(0, 13fr) minmax(0, 7fr); grid-template-rows: auto 1fr; }
  .page:has(.opening) { grid-template-columns: 13rem minmax(0, 1fr); max-width: 86rem; }
  .opening ~ main { max-width: 70rem; }
  .key-chart { grid-row: 1 / 3; }
  .page:not(:has(nav)) > main { grid-column: 1 / -1; }
  nav.contents { position: sticky; top: 1.5rem; align-self: start; max-height: calc(100vh - 3rem); overflow-y: auto; background: none; padding: 0.5rem 0; font-size: 0.85rem; }
}
@media print {
  body { font-size: 10.5pt; }
  .page { display: block; max-width: none; padding: 0; }
  .failed, .cell > *, .cell > .html { width: auto; max-width: none; }
  nav.contents, details.code:not([open], .equations) { display: none; }
  pre { white-space: pre-wrap; }
  a { color: inherit; }
}
/* Where nothing hovers, the buttons would always cover the title. */
@media (hover: none) {
  .modebar { display: none !important; }
}
`;
