/** Records the files on which one run of a cell depends. */
import { tmpdir } from "node:os";
import { relative } from "node:path";
import type { FileUse } from "../out-of-date.ts";
import { fileState, isInside, statesOf } from "./read-files.ts";

export class CellInputs {
  /**
   * The fingerprint of each data file when the cell first read it. An edit during a long simulation thus leaves the
   * cell out of date.
   */
  readonly read = new Map<string, string>();
  /** The fingerprint of each imported file and of its data, as they were loaded. */
  readonly imported = new Map<string, string>();
  /** The files that the cell wrote. Its own changes must not outdate it, or Auto-run would never end. */
  readonly written = new Set<string>();
  /** The files that the cell looked for, whether or not it read them. */
  readonly sought = new Set<string>();
  /** The files and listings that the code of the cell itself looked up. They are inputs even if they do not exist. */
  readonly lookedUp = new Set<string>();

  noteRead(path: string): void {
    if ((this.read.get(path) ?? "none") === "none") this.read.set(path, fileState(path));
  }

  use(folder: string): FileUse & Required<Pick<FileUse, "files">> {
    return { files: this.states(folder), ...(this.wroteIn(folder) && { writes: true }) };
  }

  /** Whether the cell wrote a file in a project. A home folder also holds hidden caches and temporary files. */
  wroteIn(folder: string): boolean {
    const isTemporary = (path: string): boolean => isInside(folder, tmpdir()) && isInside(tmpdir(), path);
    const isHidden = (path: string): boolean => /(?:^|[\\/])\./.test(relative(folder, path));
    return [...this.written].some((path) => isInside(folder, path) && !isHidden(path) && !isTemporary(path));
  }

  /** Returns the fingerprints of the inputs, keyed by their paths from `folder`. */
  states(folder: string): Readonly<Record<string, string>> {
    const used = new Map([...this.read, ...this.imported]);
    return statesOf(
      [...used.keys(), ...this.lookedUp],
      folder,
      (path) => {
        const now = fileState(path);
        return now === "none" || this.written.has(path) ? now : (used.get(path) ?? now);
      },
      this.lookedUp,
    );
  }
}
