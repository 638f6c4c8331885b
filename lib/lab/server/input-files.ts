/** Watches the files that a notebook's cells have read. */
import { unwatchFile, watchFile } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { fileState, LISTING } from "../../notebook/kernel/read-files.ts";
import type { FileStates } from "../messages.ts";

/**
 * The polling interval in milliseconds. Files are polled because polling detects a change no matter how a
 * program replaces the file.
 */
const POLL_INTERVAL_MS = 500;

export class InputFiles {
  readonly #folder: string;
  readonly #onChange: (files: FileStates) => void;
  readonly #watched = new Map<string, () => void>();

  /**
   * @param folder the kernel's working directory
   * @param onChange called with the new fingerprint of each file that changes
   */
  constructor(folder: string, onChange: (files: FileStates) => void) {
    this.#folder = folder;
    this.#onChange = onChange;
  }

  /** Starts watching the files, and returns their current fingerprints. */
  watch(paths: readonly string[]): FileStates {
    for (const path of paths) {
      if (this.#watched.has(path)) continue;
      const listener = (): void => this.#onChange({ [path]: this.#state(path) });
      this.#watched.set(path, listener);
      watchFile(this.#polled(path), { interval: POLL_INTERVAL_MS, persistent: false }, listener);
    }
    return Object.fromEntries(paths.map((path) => [path, this.#state(path)]));
  }

  #polled(path: string): string {
    return resolve(this.#folder, basename(path) === LISTING ? dirname(path) : path);
  }

  #state(path: string): string {
    return fileState(resolve(this.#folder, path));
  }

  end(): void {
    for (const [path, listener] of this.#watched) unwatchFile(this.#polled(path), listener);
    this.#watched.clear();
  }
}
