/**
 * Marks code cells whose outputs are stale because the cell, a cell above it, or an input file has changed.
 *
 * The marker is a hash of the outputs that it applies to. If another tool reruns the cell and leaves the
 * marker in place, the hash no longer matches and the marker is ignored.
 */
import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { sortedJson } from "./json-numbers.ts";
import { fileState } from "./kernel/read-files.ts";
import { withLines } from "./multiline-text.ts";
import type { CodeCell, Notebook } from "./notebook-file.ts";

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 8);
const shownBy = ({ execution_count, outputs }: CodeCell): unknown => [
  execution_count,
  outputs.map((output) => withLines(output, () => true)),
];
/** Hashes the outputs with sorted keys, all text as lines, and the original number formatting. */
export const markOf = (cell: CodeCell, textOf: (value: unknown) => string = sortedJson): string =>
  hashOf(textOf(shownBy(cell)));

/** What a run of a cell did with files. The kernel's reply and the cell's metadata both have these fields. */
export interface FileUse {
  /** The fingerprint of each file that the cell read, keyed by path. */
  readonly files?: Readonly<Record<string, string>>;
  /** True if the cell wrote a file in the project. */
  readonly writes?: true;
}

interface ProtolabMetadata extends FileUse {
  readonly outOfDate?: unknown;
}

const protolabMetadata = ({ metadata }: CodeCell): ProtolabMetadata => metadata["protolab"] ?? {};

export const storedMark = (cell: CodeCell): unknown => protolabMetadata(cell).outOfDate;

export const isOutOfDate = (cell: CodeCell): boolean =>
  storedMark(cell) !== undefined && storedMark(cell) === markOf(cell);

/** Sets or clears a cell's out-of-date marker. */
export function withMark(cell: CodeCell, outOfDate: boolean): CodeCell {
  const { outOfDate: old, ...own } = protolabMetadata(cell);
  if (!outOfDate && old === undefined) return cell;
  return withProtolabMetadata(cell, outOfDate ? { ...own, outOfDate: markOf(cell) } : own);
}

function withProtolabMetadata(cell: CodeCell, own: ProtolabMetadata): CodeCell {
  const { protolab: _, ...metadata } = cell.metadata;
  return { ...cell, metadata: Object.keys(own).length === 0 ? metadata : { ...metadata, protolab: own } };
}

/** Returns the fingerprints of the files that a cell's outputs were computed from. */
export const filesOf = (cell: CodeCell): Readonly<Record<string, string>> =>
  protolabMetadata(cell).files ?? {};

export const hasWritten = (cell: CodeCell): boolean => protolabMetadata(cell).writes === true;

/** Records what a cell did with files in its last run. */
export function withFiles(cell: CodeCell, { files = {}, writes }: FileUse = {}): CodeCell {
  const { files: _, writes: __, ...own } = protolabMetadata(cell);
  return withProtolabMetadata(cell, {
    ...own,
    ...(Object.keys(files).length > 0 && { files }),
    ...(writes && { writes }),
  });
}

/**
 * Marks each cell that read a file that has since changed as out of date.
 *
 * @param folder the kernel's working directory
 */
export function withChangedFiles(notebook: Notebook, folder: string): Notebook {
  const isChanged = ([path, state]: readonly [string, string]): boolean =>
    fileState(resolve(folder, path)) !== state;
  const cells = notebook.cells.map((cell) =>
    cell.cell_type === "code" && Object.entries(filesOf(cell)).some(isChanged) ? withMark(cell, true) : cell,
  );
  return { ...notebook, cells };
}

/** Returns true if any output in the notebook is out of date. */
export const hasOldOutputs = ({ cells }: Notebook): boolean =>
  cells.some((cell) => cell.cell_type === "code" && cell.outputs.length > 0 && isOutOfDate(cell));
