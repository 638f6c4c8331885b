/** Escapes plain text for LaTeX. */

/** Replacements for LaTeX's special characters, and for characters that its default fonts lack. */
const ESCAPES: Readonly<Record<string, string>> = {
  "\\": "\\textbackslash{}",
  "{": "\\{",
  "}": "\\}",
  $: "\\$",
  "&": "\\&",
  "#": "\\#",
  "%": "\\%",
  _: "\\_",
  "^": "\\textasciicircum{}",
  "~": "\\textasciitilde{}",
  "<": "$<$",
  ">": "$>$",
  "|": "$|$",
  '"': "''",
  "±": "$\\pm$",
  "×": "$\\times$",
  "·": "$\\cdot$",
  "−": "$-$",
  "≤": "$\\leq$",
  "≥": "$\\geq$",
  "≈": "$\\approx$",
  "≠": "$\\neq$",
  "∞": "$\\infty$",
  "√": "$\\surd$",
  "→": "$\\rightarrow$",
  "°": "$^{\\circ}$",
  "–": "--",
  "—": "---",
  "…": "\\ldots{}",
  "“": "``",
  "”": "''",
  "‘": "`",
  "’": "'",
  "\u00a0": "~",
  "⁻": "$^{-}$",
  "←": "$\\leftarrow$",
  "↔": "$\\leftrightarrow$",
  "∆": "$\\Delta$",
  "∑": "$\\Sigma$",
};

/** The Greek alphabet in the order of Unicode, which has the final sigma before the usual one. */
const GREEK =
  "alpha beta gamma delta epsilon zeta eta theta iota kappa lambda mu nu xi omicron pi rho varsigma sigma tau upsilon phi chi psi omega".split(
    " ",
  );

/** Greek letters that LaTeX has no command for, or whose usual shape has another command. */
const GREEK_FORMS: Readonly<Record<string, string>> = {
  ...Object.fromEntries([..."ΑΒΕΖΗΙΚΜΝΟΡΤΧο"].map((letter, i) => [letter, "ABEZHIKMNOPTXo"[i]])),
  ε: "$\\varepsilon$",
  φ: "$\\varphi$",
};

/** Returns the name of a Greek letter, such as `eta` or `Delta`, or undefined for any other character. */
export function greekName(sign: string): string | undefined {
  // Normalizing turns variants, such as the micro sign, into plain letters.
  const letter = sign.normalize("NFKC");
  const name = GREEK[letter.toLowerCase().charCodeAt(0) - "α".charCodeAt(0)];
  return letter === letter.toLowerCase() ? name : name?.replace(/^./, (first) => first.toUpperCase());
}

function escaped(sign: string): string {
  const known = ESCAPES[sign] ?? GREEK_FORMS[sign];
  if (known !== undefined || sign <= "~") return known ?? sign;
  if (/[⁰¹²³⁴-⁹]/.test(sign)) return `$^{${sign.normalize("NFKC")}}$`;
  if (/[₀-₉]/.test(sign)) return `$_{${sign.normalize("NFKC")}}$`;
  const name = greekName(sign);
  return name === undefined ? sign : `$\\${name}$`;
}

/** The pairs of characters that TeX's fonts set as one other sign, such as a dash or an inverted question mark. */
const LIGATURES: readonly string[] = ["--", "``", "''", "?`", "!`", ",,"];

/** Escapes one character of a text, and keeps it from forming a ligature with the next. */
function apart(sign: string, at: number, text: string): string {
  const own = escaped(sign);
  const next = escaped(text[at + 1] ?? " ");
  return LIGATURES.includes(own.slice(-1) + next[0]) ? `${own}{}` : own;
}

/** Escapes a string for LaTeX, and typesets the hyphen of a negative number as a minus sign. */
export function latexText(text: string): string {
  return text
    .normalize("NFC")
    .replace(/(?<=^|[\s=(])"(?=\S)/g, "“")
    .replace(/[\s\S]/gu, apart)
    .replace(/\s+/g, " ")
    .replace(/(?<![\w)}.-])-(?=\d)/g, "$-$");
}

/** Escapes a string for `\text` in a formula. It has no bare dollar sign, which would end the formula in Markdown. */
export const latexInMath = (text: string): string =>
  latexText(text).replace(/\\\$|\$(.*?)\$/g, (whole, math?: string) =>
    math === undefined ? whole : `\\(${math}\\)`,
  );

/** The characters that pdfLaTeX lacks by default, and what provides them. The first match counts. */
const FONTS: readonly (readonly [RegExp, string])[] = [
  [/[ÐðÞþĐđŊŋĄąĘęĮįŲų«»‹›„‚]/, "\\usepackage[T1]{fontenc}"],
  [/[Ѐ-џҐґ]/, "\\usepackage[T2A]{fontenc}"],
  [/[^ -ſȘ-ț€•†‡‰™\p{Co}]|[ĦħĸĿŀŉŦŧſ]/u, "LuaLaTeX or XeLaTeX, \\usepackage{fontspec}, and a font"],
];

/** Returns comment lines that name what a document needs for the characters of some texts. */
export function fontComments(texts: Iterable<string>): string {
  const signs = new Set<string>();
  for (const text of texts)
    for (const sign of text.normalize("NFC").match(/[^\s -~]/gu) ?? []) signs.add(sign);
  const kept = [...signs].filter((sign) => escaped(sign) === sign);
  return FONTS.map((font) => {
    const own = kept.filter((sign) => FONTS.find(([some]) => some.test(sign)) === font);
    return own.length === 0 ? "" : `% The document needs ${font[1]} for ${own.slice(0, 12).join(" ")}.\n`;
  }).join("");
}
