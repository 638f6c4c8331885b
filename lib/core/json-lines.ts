/**
 * Finds the line number of a value, or of the first syntax error, in JSON text.
 *
 * `JSON.parse` reports at most a character offset, which varies between Node versions. This scanner runs only
 * when an error message is needed.
 */

/** A JSON syntax error. `line` is 1-based. */
export interface JsonSyntaxError {
  readonly line: number;
  readonly message: string;
}

export type JsonPath = readonly (string | number)[];

/** The line numbers of the values in JSON text, up to its first syntax error. */
export interface JsonLines {
  readonly mistake?: JsonSyntaxError;
  /** Returns the line of the value at `path`, or of its nearest existing ancestor. */
  lineOf(path: JsonPath): number;
}

class Scanner {
  readonly #text: string;
  readonly lines = new Map<string, number>();
  #at = 0;
  #line = 1;

  constructor(text: string) {
    this.#text = text;
  }

  run(): JsonSyntaxError | undefined {
    try {
      this.#value([]);
      this.#space();
      if (this.#at < this.#text.length) this.#fail("the end of the file");
      return undefined;
    } catch (error) {
      if (error instanceof Expected) return { line: this.#line, message: error.message };
      throw error;
    }
  }

  #fail(expected: string): never {
    const rest = this.#text.slice(this.#at, this.#at + 12).split("\n")[0] ?? "";
    const ended = this.#at >= this.#text.length;
    const open = rest.startsWith('"') && !this.#text.slice(this.#at + 1).includes('"');
    const got = ended ? "the end of the file" : open ? "an unterminated string" : JSON.stringify(rest);
    throw new Expected(`${expected}, got ${got}`);
  }

  #space(): void {
    for (; this.#at < this.#text.length; this.#at++) {
      const c = this.#text[this.#at];
      if (c === "\n") this.#line++;
      else if (c !== " " && c !== "\t" && c !== "\r") return;
    }
  }

  /** Consumes a token at the current position, or throws. */
  #token(pattern: RegExp, expected: string): string {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match === null) this.#fail(expected);
    this.#at += match[0].length;
    return match[0];
  }

  #value(path: JsonPath): void {
    this.#space();
    this.lines.set(JSON.stringify(path), this.#line);
    const c = this.#text[this.#at];
    if (c === "{") this.#object(path);
    else if (c === "[") this.#array(path);
    else if (c === '"') this.#string("a string");
    else this.#token(/true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y, "a value");
  }

  #string(expected: string): string {
    // JSON forbids line breaks in strings. One usually means that the closing quote is missing.
    const start = this.#at;
    const raw = this.#token(/"(?:[^"\\\n]|\\.)*"/y, expected);
    try {
      return JSON.parse(raw) as string;
    } catch {
      this.#at = start;
      return this.#fail(expected);
    }
  }

  #object(path: JsonPath): void {
    this.#items("}", () => {
      const name = this.#string("a quoted property name");
      this.#space();
      this.#token(/:/y, "a colon");
      this.#value([...path, name]);
    });
  }

  #array(path: JsonPath): void {
    let index = 0;
    this.#items("]", () => this.#value([...path, index++]));
  }

  #items(close: "}" | "]", item: () => void): void {
    this.#at++;
    this.#space();
    if (this.#text[this.#at] === close) {
      this.#at++;
      return;
    }
    for (;;) {
      this.#space();
      item();
      this.#space();
      const c = this.#text[this.#at];
      if (c !== "," && c !== close) this.#fail(`a comma or ${close}`);
      this.#at++;
      if (c === close) return;
    }
  }
}

class Expected extends Error {}

/** Scans JSON text for the line numbers of its values and its first syntax error. */
export function jsonLines(text: string): JsonLines {
  const scanner = new Scanner(text);
  const mistake = scanner.run();
  const lineOf = (path: JsonPath): number =>
    scanner.lines.get(JSON.stringify(path)) ?? (path.length === 0 ? 1 : lineOf(path.slice(0, -1)));
  return mistake === undefined ? { lineOf } : { mistake, lineOf };
}
