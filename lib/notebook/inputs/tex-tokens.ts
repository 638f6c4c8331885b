/** Splits a LaTeX source into commands and characters, and reads their arguments. */

/** The environments whose contents LaTeX prints or drops without running them. */
const VERBATIM = "verbatim|Verbatim|lstlisting|minted|comment|filecontents";

/** Matches a comment, verbatim text, a command, a parameter of a macro, or a single character. */
const TOKEN = new RegExp(
  [
    "%.*",
    String.raw`\\begin\s*\{(?<name>(?:${VERBATIM})\*?)\}[\s\S]*?\\end\s*\{\k<name>\}`,
    String.raw`\\(?:verb\*?|lstinline)(?<mark>[^A-Za-z\s[{]).*?\k<mark>`,
    String.raw`\\(?:[A-Za-z@]+|[\s\S])`,
    String.raw`#\d`,
    String.raw`[\s\S]`,
  ].join("|"),
  "gu",
);

/** Returns the tokens of a source, without its comments. Verbatim text is one token, which is no known command. */
export const tokensOf = (source: string): string[] =>
  (source.match(TOKEN) ?? []).filter((token) => !token.startsWith("%"));

/** The tokens that remain to be read. */
export class TokenStream {
  /** In reverse order. */
  readonly #rest: string[];

  constructor(tokens: readonly string[]) {
    this.#rest = tokens.toReversed();
  }

  /** Returns the next token that is no white space, without taking it. */
  peek(): string | undefined {
    while (this.#rest.at(-1)?.trim() === "") this.#rest.pop();
    return this.#rest.at(-1);
  }

  next(): string | undefined {
    this.peek();
    return this.#rest.pop();
  }

  /** Makes some tokens the next ones. */
  insert(tokens: readonly string[]): void {
    for (const token of tokens.toReversed()) this.#rest.push(token);
  }

  /** Takes the next token if it is the given one, and returns whether it was. */
  accept(token: string): boolean {
    return this.peek() === token && this.next() !== undefined;
  }

  /** Takes an argument, which is a group in braces or a single token. */
  argument(): string[] {
    if (this.accept("{")) return this.until("}");
    const token = this.next();
    return token === undefined ? [] : [token];
  }

  /** Takes an argument in brackets, if there is one. */
  optional(): string[] | undefined {
    return this.accept("[") ? this.until("]") : undefined;
  }

  /** Takes the tokens up to one that is outside all braces, and drops that one. */
  until(end: string): string[] {
    const tokens: string[] = [];
    let depth = 0;
    for (let token = this.#rest.pop(); token !== undefined; token = this.#rest.pop()) {
      if (token === end && depth === 0) break;
      depth += Number(token === "{") - Number(token === "}");
      tokens.push(token);
    }
    return tokens;
  }
}
