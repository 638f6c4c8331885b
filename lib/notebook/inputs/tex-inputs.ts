/**
 * Finds the files that a LaTeX document reads.
 *
 * It follows the document's own macros and switches. It skips both branches of any other condition, because a file that
 * LaTeX may never read can be private.
 */
import { readFileSync } from "node:fs";
import { basename, dirname, extname, isAbsolute, relative, resolve } from "node:path";
import { isFile } from "../../files/is-file.ts";
import { TokenStream, tokensOf } from "./tex-tokens.ts";

/** The commands that read a file, with the extensions that each one tries. */
const READERS: ReadonlyMap<string, readonly string[]> = new Map([
  ["\\input", [".tex"]],
  ["\\include", [".tex"]],
  ["\\InputIfFileExists", [".tex"]],
  ["\\includegraphics", [".pdf", ".png", ".jpg"]],
  ["\\bibliography", [".bib"]],
  ["\\addbibresource", []],
  ["\\bibliographystyle", [".bst"]],
  ["\\documentclass", [".cls"]],
  ["\\usepackage", [".sty"]],
]);

/** A condition of TeX, or one of a package, such as `\ifthenelse` or `\IfStrEq`. `\iff` is an arrow. */
const CONDITION = /^\\(?:if(?!f$)|If[A-Z])/;
/** The most expansions of macros in one document. It ends a recursion. */
const MAX_EXPANSIONS = 20_000;

interface Macro {
  readonly parameters: number;
  /** The default of the first parameter, if that is optional. */
  readonly fallback?: readonly string[] | undefined;
  readonly body: readonly string[];
}

export interface TexInputs {
  /** Absolute paths. */
  readonly files: ReadonlySet<string>;
  /** For each file that a source names, a sentence for the case that it is not among `files`. */
  readonly suspects: ReadonlyMap<string, string>;
}

class TexReader implements TexInputs {
  readonly files = new Set<string>();
  readonly suspects = new Map<string, string>();
  readonly #folder: string;
  readonly #macros = new Map<string, Macro>();
  /** The value of each switch, which is undefined if it is unknown. */
  readonly #switches = new Map<string, boolean | undefined>([
    ["\\iftrue", true],
    ["\\iffalse", false],
  ]);
  /** The files of `\includeonly`, if the document has that command. */
  #included: readonly string[] | undefined;
  /** Number of open `document` environments. A figure that also compiles alone has its own. */
  #documents = 0;
  #hasEnded = false;
  #expansions = 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  read(file: string): void {
    const tokens = tokensOf(readFileSync(file, "utf8"));
    this.#noteNamed(file, new TokenStream(tokens));
    const stream = new TokenStream(tokens);
    for (let token = stream.next(); token !== undefined && !this.#hasEnded; token = stream.next())
      if (token.startsWith("\\")) this.#run(token, stream);
  }

  #noteNamed(file: string, stream: TokenStream): void {
    for (let token = stream.next(); token !== undefined; token = stream.next())
      for (const path of READERS.has(token) ? this.#pathsAfter(token, stream) : [])
        this.suspects.set(
          path,
          `${basename(file)} names ${relative(this.#folder, path)} where LaTeX may not read it`,
        );
  }

  #run(command: string, stream: TokenStream): void {
    const macro = this.#macros.get(command);
    // A document may wrap a command that reads files, which then still reads them.
    if (READERS.has(command)) this.#input(command, stream);
    else if (macro !== undefined) this.#expand(macro, stream);
    else if (["\\newcommand", "\\renewcommand", "\\providecommand"].includes(command))
      this.#newCommand(stream);
    else if (["\\def", "\\gdef"].includes(command)) this.#def(stream);
    else if (command === "\\newif") this.#switches.set(stream.next() ?? "", false);
    else if (command === "\\includeonly") this.#included = this.#pathsAfter("\\include", stream);
    else if (command === "\\IfFileExists") this.#ifFileExists(stream);
    else if (command === "\\begin" || command === "\\end") this.#environment(command, stream);
    else if (command === "\\endinput") stream.until("");
    else if (command === "\\else") this.#skipBranch(stream, true);
    else if (this.#endsWithFi(command, stream)) this.#condition(command, stream);
    else if (CONDITION.test(command)) while (stream.peek() === "{") stream.argument();
    else this.#setSwitch(command, true);
  }

  /** Takes a command's arguments, and returns the existing files that they name by relative paths. */
  #pathsAfter(command: string, stream: TokenStream): string[] {
    stream.accept("*");
    stream.optional();
    const expanded = stream.argument().flatMap((token) => this.#macros.get(token)?.body ?? token);
    const names = expanded
      .join("")
      .split(",")
      .map((name) => name.trim());
    const endings = [...(READERS.get(command) ?? []), ""];
    return names
      .filter((name) => !isAbsolute(name))
      .flatMap((name) => endings.map((end) => resolve(this.#folder, name + end)).find(isFile) ?? []);
  }

  #input(command: string, stream: TokenStream): void {
    for (const path of this.#pathsAfter(command, stream)) {
      const isExcluded = command === "\\include" && this.#included?.includes(path) === false;
      if (isExcluded || this.files.has(path)) continue;
      this.files.add(path);
      if (extname(path) === ".tex") this.read(path);
    }
  }

  #newCommand(stream: TokenStream): void {
    stream.accept("*");
    const name = stream.argument().join("").trim();
    const parameters = Number(stream.optional()?.join("") ?? 0);
    const fallback = stream.optional();
    this.#macros.set(name, { parameters, fallback, body: stream.argument() });
  }

  #def(stream: TokenStream): void {
    const name = stream.next() ?? "";
    const parameters = stream.until("{").filter((token) => token.startsWith("#")).length;
    this.#macros.set(name, { parameters, body: stream.until("}") });
  }

  #expand({ parameters, fallback, body }: Macro, stream: TokenStream): void {
    if (++this.#expansions > MAX_EXPANSIONS) return;
    const given = new Map<string, readonly string[]>();
    for (let i = 1; i <= Math.min(parameters, 9); i++)
      given.set(`#${i}`, i === 1 && fallback ? (stream.optional() ?? fallback) : stream.argument());
    stream.insert(body.flatMap((token) => given.get(token) ?? token));
  }

  #ifFileExists(stream: TokenStream): void {
    const exists = this.#pathsAfter("\\input", stream).length > 0;
    const yes = stream.argument();
    const no = stream.argument();
    stream.insert(exists ? yes : no);
  }

  #environment(command: string, stream: TokenStream): void {
    if (stream.argument().join("") !== "document") return;
    this.#documents += command === "\\begin" ? 1 : -1;
    if (command === "\\begin") return;
    this.#hasEnded = this.#documents <= 0;
    stream.until("");
  }

  /** Whether a command begins a condition of TeX. Those of packages have their branches in braces. */
  #endsWithFi(command: string, stream: TokenStream): boolean {
    return (
      this.#switches.has(command) ||
      (command.startsWith("\\if") && CONDITION.test(command) && stream.peek() !== "{")
    );
  }

  #condition(command: string, stream: TokenStream): void {
    const value = this.#switches.get(command);
    if (value === true) return;
    const hasElse = this.#skipBranch(stream, value === false);
    if (value === undefined && hasElse) this.#skipBranch(stream, false);
  }

  /**
   * Skips to the `\else` or the `\fi` of the present condition, and returns whether it was an `\else`.
   *
   * @param isDead whether LaTeX certainly skips the branch too
   */
  #skipBranch(stream: TokenStream, isDead: boolean): boolean {
    let depth = 0;
    for (let token = stream.next(); token !== undefined; token = stream.next()) {
      if (depth === 0 && ["\\else", "\\fi"].includes(token)) return token === "\\else";
      if (token === "\\fi") depth--;
      else if (token === "\\newif") stream.next();
      else if (this.#endsWithFi(token, stream)) depth++;
      else if (!isDead) this.#setSwitch(token, false);
    }
    return false;
  }

  /** Runs a command such as `\drafttrue`, and ignores any other. */
  #setSwitch(command: string, isCertain: boolean): void {
    const [, name, value] = /^\\(.+)(true|false)$/.exec(command) ?? [];
    if (this.#switches.has(`\\if${name}`))
      this.#switches.set(`\\if${name}`, isCertain ? value === "true" : undefined);
  }
}

/** @param file the absolute path of a document's main source, from whose folder all paths start */
export function texInputs(file: string): TexInputs {
  const reader = new TexReader(dirname(file));
  reader.read(file);
  return reader;
}
