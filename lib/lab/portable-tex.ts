/** Rewrites a formula that KaTeX typesets so that pdfLaTeX compiles it, and names the packages that it needs. */
import { latexText } from "../core/latex-text.ts";

/** Reads pairs that are separated by white space, such as `lt=<`. */
const pairs = (text: string): Map<string, string> =>
  new Map(text.split(/\s+/).map((pair) => pair.split("=") as [string, string]));

/** Commands that KaTeX has and LaTeX lacks, with their replacements. */
const COMMANDS =
  pairs(String.raw`lt=< gt=> N=\mathbb{N} natnums=\mathbb{N} Z=\mathbb{Z} R=\mathbb{R} reals=\mathbb{R}
  Reals=\mathbb{R} cnums=\mathbb{C} Complex=\mathbb{C} Bbb=\mathbb bold=\mathbf frak=\mathfrak argmin=\operatorname*{arg\,min}
  argmax=\operatorname*{arg\,max} plim=\operatorname*{plim} infin=\infty isin=\in exist=\exists empty=\emptyset plusmn=\pm
  sdot=\cdot bull=\bullet sub=\subset sube=\subseteq supe=\supseteq lang=\langle rang=\rangle lparen=( rparen=)
  larr=\leftarrow rarr=\rightarrow uarr=\uparrow darr=\downarrow harr=\leftrightarrow lrarr=\leftrightarrow
  lArr=\Leftarrow Larr=\Leftarrow rArr=\Rightarrow Rarr=\Rightarrow uArr=\Uparrow Uarr=\Uparrow dArr=\Downarrow
  Darr=\Downarrow hArr=\Leftrightarrow Harr=\Leftrightarrow lrArr=\Leftrightarrow Lrarr=\Leftrightarrow alef=\aleph
  alefsym=\aleph image=\Im real=\Re weierp=\wp thetasym=\vartheta Dagger=\ddagger sect=\S degree={}^{\circ} omicron=o
  clubs=\clubsuit diamonds=\diamondsuit hearts=\heartsuit spades=\spadesuit Alpha=\mathrm{A} Beta=\mathrm{B}
  Epsilon=\mathrm{E} Zeta=\mathrm{Z} Eta=\mathrm{H} Iota=\mathrm{I} Kappa=\mathrm{K} Mu=\mathrm{M} Nu=\mathrm{N}
  Omicron=\mathrm{O} Rho=\mathrm{P} Tau=\mathrm{T} Chi=\mathrm{X}`);

/** Mathematical characters that `latexText` lacks, or writes as they look in a text. */
const SIGNS =
  pairs(String.raw`∑=\sum ∏=\prod ∫=\int ∂=\partial ∇=\nabla ∈=\in ∉=\notin ⊂=\subset ⊆=\subseteq ⊃=\supset
  ⊇=\supseteq ∪=\cup ∩=\cap ∅=\emptyset ∖=\setminus ∀=\forall ∃=\exists ¬=\neg ∧=\wedge ∨=\vee ⇒=\Rightarrow ⇐=\Leftarrow
  ⇔=\Leftrightarrow ↦=\mapsto ↑=\uparrow ↓=\downarrow ⌊=\lfloor ⌋=\rfloor ⌈=\lceil ⌉=\rceil ⟨=\langle ⟩=\rangle ≪=\ll ≫=\gg
  ≡=\equiv ∼=\sim ≃=\simeq ≅=\cong ∝=\propto ≺=\prec ≻=\succ ⩽=\leqslant ⩾=\geqslant ⋅=\cdot ÷=\div ∓=\mp ∘=\circ ∗=\ast ⊕=\oplus
  ⊗=\otimes ⊥=\bot ⊤=\top ∣=\mid ∥=\parallel …=\ldots ⋯=\cdots ′=' ℓ=\ell ϵ=\epsilon ϕ=\phi ✓=\checkmark ℕ=\mathbb{N}
  ℤ=\mathbb{Z} ℚ=\mathbb{Q} ℝ=\mathbb{R} ℂ=\mathbb{C} ℙ=\mathbb{P} 𝔼=\mathbb{E}`);

/** The packages beyond amsmath and amssymb, each with the commands that need it. */
const PACKAGES: Readonly<Record<string, RegExp>> = {
  bm: /\\bm(?![a-z])/i,
  braket: /\\(?:bra|ket|braket|set)(?![a-z])/i,
  cancel: /\\[bx]?cancel/,
  mathrsfs: /\\mathscr/,
  mathtools: /\\(?:coloneq|eqq?colon|math[clr]lap|x[LR]\w+arrow|xmapsto)|\\begin\{(?:[dr]+cases|\w?matrix\*)/,
  stmaryrd: /\\(?:ll|rr)bracket/,
  xcolor: /\\(?:text|f)?color/,
};

const SUPERSCRIPTS = "⁰¹²³⁴-⁹⁺⁻ⁿⁱ";
const SUBSCRIPTS = "₀-₉₊₋ₐₑₓₖ-ₜᵢⱼ";
/** A command, a comment, a run of raised or lowered characters, or one character. */
const TOKEN = new RegExp(String.raw`\\(?:[a-zA-Z]+|.)|%.*|[${SUPERSCRIPTS}]+|[${SUBSCRIPTS}]+|.`, "gsu");
const STARTS_TEXT = /^\\(?:text(?:rm|sf|tt|bf|it|up|md|normal)?|[mh]box|tag)$/;

const isPlain = (token: string): boolean => token <= "~";

/** Returns the replacement of a token in math mode. */
function inMath(token: string): string {
  if (isPlain(token)) return (token.startsWith("\\") && COMMANDS.get(token.slice(1))) || token;
  const lowered = token.normalize("NFKC").replaceAll("−", "-");
  if (new RegExp(`[${SUPERSCRIPTS}]`).test(token)) return `^{${lowered}}`;
  if (new RegExp(`[${SUBSCRIPTS}]`).test(token)) return `_{${lowered}}`;
  const text = latexText(token);
  return SIGNS.get(token) ?? /^\$(.*)\$$/.exec(text)?.[1] ?? `\\text{${text}}`;
}

/** Returns the replacement of a token within a command such as `\text`. */
function inText(token: string): string {
  if (isPlain(token)) return token;
  return SIGNS.has(token) ? `$${SIGNS.get(token)}$` : latexText(token);
}

/** Replaces the characters and the common commands of a formula that only KaTeX reads. */
export function portableTex(tex: string): string {
  // For each open group, whether it is in text mode.
  const groups = [false];
  let previous = "";
  let written = "";
  for (const [token] of tex.normalize("NFC").matchAll(TOKEN)) {
    const isText = groups.at(-1) === true;
    if (token === "{") groups.push(isText || STARTS_TEXT.test(previous));
    else if (token === "}") groups.pop();
    else if (token === "$") groups[groups.length - 1] = !isText;
    const replaced = isText ? inText(token) : inMath(token);
    // A script takes only one token, and a letter must not lengthen the name of a command before it.
    const isScript = ["^", "_"].includes(previous) && replaced !== token;
    const isJoined = /^[a-z]/i.test(replaced) && /(?<!\\)(?:\\\\)*\\[a-z]+$/i.test(written);
    written += isScript ? `{${replaced}}` : isJoined ? ` ${replaced}` : replaced;
    if (token.trim() !== "") previous = token;
  }
  return written;
}

/** Returns the packages that some portable formulas need. */
export const packagesFor = (formulas: readonly string[]): string[] => [
  "amsmath",
  "amssymb",
  ...Object.keys(PACKAGES).filter((name) => formulas.some((tex) => PACKAGES[name].test(tex))),
];
