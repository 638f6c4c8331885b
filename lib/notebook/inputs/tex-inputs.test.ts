import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { scratchFolder } from "../../../scripts/tests/laws/laws.fixture.ts";
import { texInputs } from "./tex-inputs.ts";

/** Sources, each with the files that LaTeX certainly reads. */
const CASES: readonly (readonly [source: string, read: string])[] = [
  [String.raw`\iffalse \input{a} \fi \input{b}`, "b"],
  [String.raw`\iffalse \ifnum 1=1 \else \fi \input{a} \else \input{b} \fi`, "b"],
  [String.raw`\iftrue \input{a} \else \input{b} \fi \input{c}`, "a c"],
  [String.raw`\begin{document} \input{a} \end{document} \input{b}`, "a"],
  [String.raw`\begin{document} \input{last} \input{b}`, "last"],
  [String.raw`\begin{document} \input{alone} \input{b}`, "alone b"],
  [String.raw`\input{short} \input{b}`, "short b"],
  [String.raw`\newif\ifdraft \ifdraft \input{a} \fi \drafttrue \ifdraft \input{b} \fi`, "b"],
  [String.raw`\newif\ifdraft \iffalse \drafttrue \fi \ifdraft \input{a} \else \input{b} \fi`, "b"],
  [
    String.raw`\newif\ifdraft \ifdefined\x \drafttrue \fi \ifdraft \input{a} \else \input{b} \fi \input{c}`,
    "c",
  ],
  [String.raw`\ifdefined\final \input{a} \else \input{b} \fi $x \iff y$ \input{c}`, "c"],
  [String.raw`\ifthenelse{\boolean{x}}{\input{a}}{\input{b}} \input{c}`, "c"],
  [String.raw`\IfFileExists{a.tex}{\input{a}}{\input{b}} \IfFileExists{none}{\input{c}}{}`, "a"],
  [String.raw`\begin{comment} \input{a} \end{comment} \verb|\input{b}| 5\% \input{c}`, "c"],
  [String.raw`\newcommand{\ignore}[1]{} \ignore{\input{a}} \newcommand\unused{\input{b}} \input{c}`, "c"],
  [String.raw`\newcommand{\both}[2][a]{\input{#1}\input{#2}} \both{b} \def\name{c} \input{\name}`, "a b c"],
  [String.raw`\def\again#1{\input{#1}\again{#1}} \again{a}`, "a"],
  [String.raw`\includeonly{a, c} \include{a} \include{b} \input{b} \include{c}`, "a b c"],
  [String.raw`\includeonly{a} \include{a} \include{b}`, "a"],
  [String.raw`\input{a} \\% \input{b}`, "a"],
];

test("a file counts only if LaTeX certainly reads it", (t) => {
  const folder = scratchFolder(t);
  const parts = {
    a: "",
    b: "",
    c: "",
    last: String.raw`\end{document} \input{a}`,
    alone: String.raw`\begin{document} \end{document} \input{a}`,
    short: "\\endinput\n\\input{a}",
  };
  for (const [name, text] of Object.entries(parts)) writeFileSync(join(folder, `${name}.tex`), text);
  for (const [source, read] of CASES) {
    writeFileSync(join(folder, "paper.tex"), source);
    const { files } = texInputs(join(folder, "paper.tex"));
    assert.equal([...files].map((path) => basename(path, ".tex")).join(" "), read, source);
  }
});
