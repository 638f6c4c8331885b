/** Reads and edits the `let` declarations in the cell tagged `parameters`. */

/** Matches one piece of a value: a string, or a character that starts no comment and ends no statement. */
const PIECE = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`\n]*`|(?!\/\/)[^;\n"'`]/.source;
/** Matches a line such as `let nodes = 5; // cluster size`, and captures its name, value, and comment. */
const DECLARATION = new RegExp(
  String.raw`^([ \t]*let\s+([\w$]+)(?:\s*:[^=\n]+)?\s*=\s*)((?:${PIECE})+?(?<![[({,\s]))([ \t]*;?[ \t]*(?://[ \t]*(.*))?)$`,
  "gm",
);

export interface Declared {
  readonly name: string;
  readonly value: string;
  readonly meaning: string;
}

/** Returns the parameters that the code declares, in order. */
export function declaredIn(code: string): Declared[] {
  return [...code.matchAll(DECLARATION)].map(([, , name, value, , meaning = ""]) => ({
    name,
    value: value.trim(),
    meaning,
  }));
}

/** Replaces the value of one parameter, and leaves the rest of the code unchanged. */
export function withValue(code: string, name: string, value: string): string {
  return code.replace(DECLARATION, (line, before: string, found: string, _old, after: string) =>
    found === name ? `${before}${value}${after}` : line,
  );
}
