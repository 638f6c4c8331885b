/**
 * Checks that output paths are writable, so that a command fails at the start and not after an hour of work.
 */
import { accessSync, constants, existsSync, mkdirSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { DataError, DomainError } from "../../../lib/core/errors.ts";
import { reasonOf } from "../../../lib/runs/file-error.ts";

/** Throws if a file cannot be written at this path. Creates nothing. */
export function checkOutputFile(path: string | undefined): void {
  if (path === undefined) return;
  if (existsSync(path) && statSync(path).isDirectory())
    throw new DataError(`${path}: must be a file, got a folder`);
  checkWritable(path, dirname(resolve(path)));
}

/** Throws if files cannot be written in this folder. Creates nothing. */
export function checkOutputFolder(folder: string | undefined): void {
  if (folder !== undefined) checkWritable(folder, resolve(folder));
}

/**
 * Creates a folder and its parents, one level at a time. Node's recursive `mkdir` loops forever in `/proc`.
 */
export function makeFolder(folder: string): void {
  if (existsSync(folder)) return;
  makeFolder(dirname(resolve(folder)));
  try {
    mkdirSync(folder);
  } catch (error) {
    throw new DataError(`${folder}: cannot be created (${reasonOf(error)})`);
  }
}

/** Whether a path exists. Throws if the path can never exist, for example because a name is too long. */
function exists(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOTDIR") return false;
    throw error;
  }
}

/**
 * Checks that `folder`, or its nearest existing ancestor, is a writable folder. Error messages refer to
 * `path`.
 */
function checkWritable(path: string, folder: string): void {
  if (path === "") throw new DomainError('--out: must be a path, got ""');
  try {
    exists(resolve(path));
    let nearest = folder;
    while (!exists(nearest)) nearest = dirname(nearest);
    if (!statSync(nearest).isDirectory())
      throw new DataError(`${path}: cannot be written (${nearest} is a file)`);
    accessSync(nearest, constants.W_OK);
  } catch (error) {
    if (error instanceof DataError) throw error;
    throw new DataError(`${path}: cannot be written (${reasonOf(error)})`);
  }
}
