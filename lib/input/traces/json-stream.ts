/**
 * Streams the records of trace files, which may be JSON or JSON Lines, gzipped, or in a folder.
 *
 * A record is a JSON object. If an object wraps a list of records, as `{ "data": [ … ] }` does, the entries of
 * that list are the records. Only one record at a time is parsed.
 */
import { createReadStream, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { DataError, show } from "../../core/errors.ts";
import { LIMITS } from "../../core/limits.ts";
import { reasonOf } from "../../runs/file-error.ts";
import { decoderFor, kindOfFile, startOf } from "../file-text.ts";
import { projectFile } from "../project-file.ts";

/** Keys of the lists that wrap records in OTLP, Tempo, and Jaeger. */
const LISTS = new Set(["resourceSpans", "resource_spans", "batches", "data"]);
const LONGEST_KEY = 14;
/** Levels of objects within which such a key may be, as in `{ "trace": { "resourceSpans": … } }`. */
const WRAPPER_DEPTH = 2;
const CHUNK_BYTES = 2 ** 20;
const MAX_RECORD_BYTES = 250e6;
const TRACE_FILE = /\.(?:json|jsonl|ndjson)(?:\.gz)?$|\.gz$/i;
const ARCHIVES: readonly (readonly [start: string, name: string])[] = [
  ["fd377a585a", "xz"],
  ["28b52ffd", "zstd"],
  ["425a68", "bzip2"],
];

const [QUOTE, BACKSLASH, NEWLINE, SPACE, COMMA, OPEN_LIST, OPEN_OBJECT, CLOSE_LIST, CLOSE_OBJECT] = [
  ...'"\\\n ,[{]}',
].map((sign) => sign.charCodeAt(0));

/** Receives a record and the line on which it starts. */
export type RecordSink = (record: Record<string, unknown>, line: number) => void;

/** Finds the records in JSON text that arrives in pieces. */
export class RecordScanner {
  private readonly path: string;
  private readonly sink: RecordSink;
  /** The earlier pieces of the current record. */
  private pieces: Buffer[] = [];
  private depth = 0;
  /** The depth at which the current record started, or −1 outside records. */
  private recordDepth = -1;
  private recordLine = 1;
  /** The depths of the open lists whose entries are records. */
  private readonly lists: number[] = [];
  private line = 1;
  private inString = false;
  private isEscaped = false;
  /** The end of the most recent string, if it can be the key of a list of records. */
  private key = "";

  constructor(path: string, sink: RecordSink) {
    this.path = path;
    this.sink = sink;
  }

  push(bytes: Buffer): void {
    let from = 0;
    for (let i = 0; i < bytes.length; i++) {
      if (this.inString) {
        i = this.skipString(bytes, i);
        continue;
      }
      const byte = bytes[i];
      if (byte === QUOTE && this.depth > 0) {
        this.inString = true;
        this.key = "";
      } else if (byte === OPEN_OBJECT) {
        if (this.recordDepth < 0 && this.depth === (this.lists.at(-1) ?? 0)) {
          this.recordDepth = this.depth;
          this.recordLine = this.line;
          from = i;
        }
        this.descend();
      } else if (byte === OPEN_LIST) this.openList();
      else if ((byte === CLOSE_OBJECT || byte === CLOSE_LIST) && this.depth > 0) {
        if (this.recordDepth < 0 && this.depth === this.lists.at(-1)) this.lists.pop();
        if (--this.depth === this.recordDepth) this.emit(bytes.subarray(from, i + 1));
      } else if (byte === NEWLINE) this.line++;
      else if (this.depth === 0 && byte > SPACE && byte !== COMMA)
        throw this.error(`file must be JSON, got ${show(bytes.toString("utf8", i, i + 20).split("\n")[0])}`);
    }
    if (this.recordDepth < 0) return;
    this.pieces.push(bytes.subarray(from));
    if (this.pieces.reduce((sum, { length }) => sum + length, 0) > MAX_RECORD_BYTES)
      throw this.error(`one batch of spans must be <= ${MAX_RECORD_BYTES / 1e6} MB, got more`);
  }

  end(): void {
    if (this.depth > 0) throw this.error("file ends in the middle of a JSON value; it may have been cut off");
  }

  /** Returns the index of the string's closing quote, or of the last byte if the string continues. */
  private skipString(bytes: Buffer, start: number): number {
    const { length } = bytes;
    let i = this.isEscaped ? start + 1 : start;
    while (i < length && bytes[i] !== QUOTE) i += bytes[i] === BACKSLASH ? 2 : 1;
    this.isEscaped = i > length;
    this.inString = i >= length;
    if (this.depth - this.recordDepth <= WRAPPER_DEPTH && this.recordDepth >= 0)
      this.key += i - start > LONGEST_KEY ? "?" : bytes.toString("latin1", start, i);
    return i;
  }

  private openList(): void {
    const isOutermost = this.recordDepth < 0 && this.depth === (this.lists.at(-1) ?? 0);
    const isWrapped = this.recordDepth >= 0 && LISTS.has(this.key);
    this.descend();
    if (!isOutermost && !isWrapped) return;
    this.lists.push(this.depth);
    this.recordDepth = -1;
    this.pieces = [];
    this.key = "";
  }

  private descend(): void {
    if (++this.depth > LIMITS.jsonDepth)
      throw this.error(`JSON must be nested <= ${LIMITS.jsonDepth} levels deep, got more`);
  }

  private emit(last: Buffer): void {
    const text = (this.pieces.length === 0 ? last : Buffer.concat([...this.pieces, last])).toString("utf8");
    this.recordDepth = -1;
    this.pieces = [];
    let record: Record<string, unknown>;
    try {
      record = JSON.parse(text);
    } catch {
      // The parser's message would quote the file, which may hold private attributes.
      throw new DataError(`${this.path}:${this.recordLine}: the object that starts here is not valid JSON`);
    }
    this.sink(record, this.recordLine);
  }

  private error(message: string): DataError {
    return new DataError(`${this.path}:${this.line}: ${message}`);
  }
}

/** Lists a file, or the JSON files in a folder and its subfolders. */
export function traceFiles(path: string): string[] {
  try {
    const folder = projectFile(path);
    if (!statSync(folder).isDirectory()) return [path];
    const names = readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((name) => TRACE_FILE.test(name) && statSync(join(folder, name)).isFile())
      .sort((a, b) => (a < b ? -1 : 1));
    if (names.length > 0) return names.map((name) => join(path, name));
  } catch (error) {
    throw new DataError(`${path}: cannot be read (${reasonOf(error)})`);
  }
  throw new DataError(`${path}: folder must contain .json, .jsonl, or .gz files, got none`);
}

/** Yields a file's text as UTF-8. It may be gzipped, and may be UTF-16 with a byte order mark. */
async function* piecesOf(path: string): AsyncGenerator<Buffer> {
  const start = Buffer.from(startOf(projectFile(path), 8));
  const magic = start.toString("hex");
  const isGzip = magic.startsWith("1f8b");
  const archive = ARCHIVES.find(([one]) => magic.startsWith(one))?.[1];
  if (archive !== undefined)
    throw new DataError(`${path}: file must be JSON or gzip, got ${archive}; decompress it`);
  const other = isGzip ? undefined : kindOfFile(start);
  if (other !== undefined) throw new DataError(`${path}: file must be JSON, got ${other}`);
  const file = createReadStream(projectFile(path), { highWaterMark: CHUNK_BYTES });
  const stream = isGzip ? pipeline(file, createGunzip({ chunkSize: CHUNK_BYTES }), () => {}) : file;
  let decoder: ReturnType<typeof decoderFor> | undefined;
  for await (const piece of stream as AsyncIterable<Buffer>) {
    decoder ??= decoderFor(piece);
    yield Buffer.from(decoder.decode(piece, { stream: true }));
  }
}

/** Passes each record of a file to `sink`. */
export async function readRecords(path: string, sink: RecordSink, signal?: AbortSignal): Promise<void> {
  const scanner = new RecordScanner(path, sink);
  try {
    for await (const piece of piecesOf(path)) {
      signal?.throwIfAborted();
      scanner.push(piece);
    }
  } catch (error) {
    if (signal?.aborted || (error as NodeJS.ErrnoException).code === undefined || error instanceof DataError)
      throw error;
    throw new DataError(`${path}: cannot be read (${reasonOf(error)})`);
  }
  scanner.end();
}
