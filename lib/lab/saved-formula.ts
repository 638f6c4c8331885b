/** Writes a formula of a page as a LaTeX file. */
import { fontComments } from "../core/latex-text.ts";
import { packagesFor, portableTex } from "./portable-tex.ts";

/** Whether a formula breaks a line outside of all its groups and environments. */
function hasLines(tex: string): boolean {
  let depth = 0;
  for (const [token] of tex.matchAll(/\\(?:[a-z]+|.)|%.*|[{}]/gi)) {
    if (token === "{" || token === "\\begin") depth++;
    else if (token === "}" || token === "\\end") depth--;
    else if (token === "\\\\" && depth === 0) return true;
  }
  return false;
}

const within = (name: string, tex: string): string => `\\begin{${name}}\n${tex}\n\\end{${name}}`;

/** Returns a formula as a displayed equation, for `\input`. */
export function equationOf(source: string): string {
  const tex = portableTex(source);
  const isDisplayed = /^\\begin\{(?:align|alignat|equation|gather|multline)\*?\}/.test(tex);
  const body = isDisplayed ? tex : within("equation", hasLines(tex) ? within("gathered", tex) : tex);
  return `% The document needs \\usepackage{${packagesFor([tex])}}.\n${fontComments([tex])}${body}\n`;
}
