/**
 * Reads, validates, and serializes `.ipynb` files. Errors include the line number.
 *
 * Source: Jupyter nbformat 4.5. Older 4.x files are upgraded to 4.5 by adding cell IDs.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { DataError, show } from "../core/errors.ts";
import { readFormat } from "../core/file-format.ts";
import { type JsonPath, jsonLines } from "../core/json-lines.ts";
import type { FileSource } from "../files/file-source.ts";
import { decoderFor, kindOfFile } from "../input/file-text.ts";
import { upgradeNotebook } from "../upgrade/notebook.ts";
import { parseJson, sortedJson } from "./json-numbers.ts";
import type { MimeBundle } from "./mime.ts";
import { asLines, joined, withLines } from "./multiline-text.ts";

export { asLines, joined };

/** Text that Jupyter stores as either one string or a list of lines. */
export type MultilineText = string | readonly string[];
export type Metadata = Readonly<Record<string, unknown>>;

export interface StreamOutput {
  readonly output_type: "stream";
  readonly name: "stdout" | "stderr";
  readonly text: MultilineText;
}
export interface DisplayOutput {
  readonly output_type: "display_data";
  readonly data: MimeBundle;
  readonly metadata: Metadata;
}
export interface ResultOutput {
  readonly output_type: "execute_result";
  readonly execution_count: number | null;
  readonly data: MimeBundle;
  readonly metadata: Metadata;
}
export interface ErrorOutput {
  readonly output_type: "error";
  readonly ename: string;
  readonly evalue: string;
  readonly traceback: readonly string[];
}
export type Output = StreamOutput | DisplayOutput | ResultOutput | ErrorOutput;

export interface CellMetadata {
  readonly tags?: readonly string[];
  readonly [key: string]: unknown;
}
export interface CodeCell {
  readonly cell_type: "code";
  readonly id: string;
  readonly metadata: CellMetadata;
  readonly source: MultilineText;
  readonly execution_count: number | null;
  readonly outputs: readonly Output[];
}
export interface TextCell {
  readonly cell_type: "markdown" | "raw";
  readonly id: string;
  readonly metadata: CellMetadata;
  readonly source: MultilineText;
  readonly attachments?: Readonly<Record<string, MimeBundle>>;
}
export type Cell = CodeCell | TextCell;

export interface Notebook {
  readonly nbformat: 4;
  readonly nbformat_minor: number;
  readonly metadata: Metadata;
  readonly cells: readonly Cell[];
}

/**
 * Reads and validates a notebook file.
 *
 * @throws DataError of the form `path:line: ...` if the file is not a valid TypeScript notebook
 */
export function readNotebook(path: string): Notebook {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    const found = code === "ENOENT" ? "no such file" : code === "EISDIR" ? "a folder" : String(code);
    throw new DataError(`must be a notebook file, got ${found}`, { where: path, line: 1 });
  }
  const kind = kindOfFile(bytes);
  if (kind !== undefined)
    throw new DataError(`must be a notebook (JSON), got ${kind}`, { where: path, line: 1 });
  return parseNotebook(decoderFor(bytes).decode(bytes), path);
}

/** Parses and validates a notebook's JSON text. `path` is used only in error messages. */
export function parseNotebook(json: string, path: string): Notebook {
  if (json.trim() === "")
    throw new DataError("must be a notebook (JSON), got an empty file", { where: path, line: 1 });
  let value: unknown;
  try {
    value = parseJson(json);
  } catch {
    const { line = 1, message = "JSON" } = jsonLines(json).mistake ?? {};
    throw new DataError(`must be JSON: expected ${message}`, { where: path, line });
  }
  return upgradeNotebook(new Reader(json, path).notebook(value));
}

/** Validates a parsed notebook top-down and reports the first error with its line number. */
class Reader {
  readonly #json: string;
  readonly #path: string;

  constructor(json: string, path: string) {
    this.#json = json;
    this.#path = path;
  }

  #reject(at: JsonPath, message: string): never {
    throw new DataError(message, { where: this.#path, line: jsonLines(this.#json).lineOf(at) });
  }

  #object(value: unknown, at: JsonPath, name: string): Record<string, unknown> {
    if (value === null || typeof value !== "object" || Array.isArray(value))
      this.#reject(at, `${name} must be an object, got ${value === undefined ? "none" : show(value)}`);
    return value as Record<string, unknown>;
  }

  notebook(value: unknown): Notebook {
    const top = this.#object(value, [], "the notebook");
    const { nbformat, nbformat_minor } = top;
    if (nbformat !== 4)
      this.#reject(
        ["nbformat"],
        `nbformat must be 4, got ${nbformat === undefined ? "none" : show(nbformat)}`,
      );
    if (typeof nbformat_minor !== "number" || !Number.isInteger(nbformat_minor) || nbformat_minor < 0)
      this.#reject(["nbformat_minor"], `nbformat_minor must be an integer >= 0, got ${show(nbformat_minor)}`);
    const metadata = this.#object(top["metadata"], ["metadata"], "metadata");
    this.#format(metadata);
    this.#kernel(metadata);
    if (!Array.isArray(top["cells"]))
      this.#reject(["cells"], `cells must be a list, got ${show(top["cells"])}`);
    const ids = new Set<string>();
    const cells = (top["cells"] as unknown[]).map((cell, i) => this.#cell(cell, i, ids));
    return { ...top, nbformat: 4, nbformat_minor: Math.max(5, nbformat_minor), metadata, cells };
  }

  /** Rejects a notebook that was executed by a Protolab version with a newer file format. */
  #format(metadata: Record<string, unknown>): void {
    const own = metadata["protolab"];
    if (own === undefined) return;
    const at = ["metadata", "protolab"];
    const { format } = this.#object(own, at, "metadata.protolab");
    const where = (): string => `${this.#path}:${jsonLines(this.#json).lineOf([...at, "format"])}`;
    readFormat(where, "notebook", format);
  }

  #kernel(metadata: Record<string, unknown>): void {
    const at = ["metadata", "kernelspec"];
    const info = metadata["language_info"] as { name?: unknown } | undefined;
    const given = metadata["kernelspec"];
    if (given === undefined && info?.name === undefined)
      this.#reject(
        at,
        'metadata.kernelspec must name the kernel ("protolab", language "typescript"), got none',
      );
    // VS Code and converters may write only the language, with no kernelspec.
    const spec = given === undefined ? {} : this.#object(given, at, "metadata.kernelspec");
    if (given !== undefined && (typeof spec["name"] !== "string" || spec["name"] === ""))
      this.#reject([...at, "name"], `metadata.kernelspec.name must be a name, got ${show(spec["name"])}`);
    const language = spec["language"] ?? info?.name;
    if (language === "typescript") return;
    // An old notebook may omit the language, in which case the kernel name implies it.
    if (language === undefined && ["protolab", "tslab"].includes(String(spec["name"]))) return;
    const from =
      spec["language"] === undefined && language !== undefined ? ["metadata", "language_info", "name"] : at;
    const where = from === at ? [...at, "language"] : from;
    this.#reject(
      where,
      `${where.join(".")} must be "typescript", got ${language === undefined ? "none" : show(language)}`,
    );
  }

  #cell(value: unknown, index: number, ids: Set<string>): Cell {
    const at: JsonPath = ["cells", index];
    const name = `cell ${index + 1}`;
    const cell = this.#object(value, at, name);
    const type = cell["cell_type"];
    if (type !== "code" && type !== "markdown" && type !== "raw")
      this.#reject(
        [...at, "cell_type"],
        `${name}: cell_type must be "code", "markdown", or "raw", got ${show(type)}`,
      );
    const source = this.#text(cell["source"], [...at, "source"], `${name}: source`);
    const metadata = this.#object(cell["metadata"], [...at, "metadata"], `${name}: metadata`);
    const tags = metadata["tags"];
    if (tags !== undefined && !(Array.isArray(tags) && tags.every((tag) => typeof tag === "string")))
      this.#reject([...at, "metadata", "tags"], `${name}: tags must be a list of strings, got ${show(tags)}`);
    const id = this.#id(cell["id"], at, `${name}: id`, { source: joined(source), index }, ids);
    if (type !== "code") return { ...cell, cell_type: type, id, metadata, source };
    const { outputs, execution_count: count } = cell;
    if (!Array.isArray(outputs))
      this.#reject([...at, "outputs"], `${name}: outputs must be a list, got ${show(outputs)}`);
    if (count !== null && count !== undefined && !Number.isInteger(count))
      this.#reject(
        [...at, "execution_count"],
        `${name}: execution_count must be an integer or null, got ${show(count)}`,
      );
    const checked = (outputs as unknown[]).map((output, i) =>
      this.#output(output, [...at, "outputs", i], name),
    );
    const execution_count = (count ?? null) as number | null;
    return { ...cell, cell_type: "code", id, metadata, source, execution_count, outputs: checked };
  }

  #text(value: unknown, at: JsonPath, name: string): MultilineText {
    if (typeof value === "string") return value;
    if (Array.isArray(value) && value.every((line): line is string => typeof line === "string")) return value;
    return this.#reject(at, `${name} must be a string or a list of lines, got ${show(value)}`);
  }

  /**
   * Returns the cell's ID. If it is missing or duplicated, as when an editor copies a cell, a new one is
   * derived deterministically from the cell's index and source.
   */
  #id(
    given: unknown,
    at: JsonPath,
    name: string,
    cell: { source: string; index: number },
    ids: Set<string>,
  ): string {
    const deriveId = (salt: string): string =>
      createHash("sha256").update(`${cell.index}\n${cell.source}${salt}`).digest("hex").slice(0, 8);
    let id = given ?? deriveId("");
    if (typeof id !== "string" || !/^[a-zA-Z0-9_-]{1,64}$/.test(id))
      this.#reject([...at, "id"], `${name} must be 1 to 64 letters, digits, - or _, got ${show(id)}`);
    for (let salt = ""; ids.has(id as string); salt += "\n") id = deriveId(salt);
    ids.add(id as string);
    return id as string;
  }

  #output(value: unknown, at: JsonPath, cell: string): Output {
    const output = this.#object(value, at, `${cell}: output`);
    const type = output["output_type"];
    if (type === "stream") {
      this.#text(output["text"], [...at, "text"], `${cell}: stream text`);
    } else if (type === "display_data" || type === "execute_result") {
      this.#object(output["data"], [...at, "data"], `${cell}: output data`);
    } else if (type === "error") {
      if (!Array.isArray(output["traceback"]))
        this.#reject(
          [...at, "traceback"],
          `${cell}: traceback must be a list, got ${show(output["traceback"])}`,
        );
    } else {
      this.#reject(
        [...at, "output_type"],
        `${cell}: output_type must be "stream", "display_data", "execute_result", or "error", got ${show(type)}`,
      );
    }
    return value as Output;
  }
}

/** Serializes a notebook as Jupyter does: sorted keys, one-space indentation, and text as lists of lines. */
export function notebookText(notebook: Notebook): string {
  const cells = notebook.cells.map((cell) => ({
    ...cell,
    source: asLines(joined(cell.source)),
    ...(cell.cell_type === "code" ? { outputs: cell.outputs.map(storedOutput) } : {}),
  }));
  return `${sortedJson({ ...notebook, cells })}\n`;
}

/** Whether Jupyter stores a media type as a list of lines. VS Code decodes a picture only if it is one string. */
const isTextType = (mime: string): boolean =>
  /^text\/|^image\/svg\+xml$|^application\/javascript$/.test(mime);

/** Converts an output to its stored form. */
export const storedOutput = (output: Output): object => withLines(output, isTextType);

/**
 * Returns a notebook as the source of files. Its first cell's ID tells it from an earlier notebook of the same name, because
 * editors draw the IDs at random.
 */
export const notebookSource = (path: string, { cells }: Notebook): FileSource => ({
  path,
  detail: cells[0]?.id,
});
