/**
 * Copies and renames files in ways that also work on Windows.
 *
 * Nothing here uses `cpSync`. In some releases of Node on Windows, it copies nothing or crashes if a path has a letter
 * outside ASCII (nodejs/node, issues 54476 and 61878).
 */
import * as fs from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { asOutput, attempt } from "./written-files.ts";

const OWNER_MAY_WRITE = 0o200;

/** Whether anything has this path, including a broken link. */
export const isTaken = (path: string): boolean => attempt(() => fs.lstatSync(path)) !== undefined;

/** Copies a file, or a folder with its contents. It fails instead of replacing a file. */
export function copyTree(from: string, to: string): void {
  const isFolder = fs.statSync(from).isDirectory();
  fs.mkdirSync(isFolder ? to : dirname(to), { recursive: true });
  if (isFolder) for (const name of fs.readdirSync(from)) copyTree(join(from, name), join(to, name));
  else fs.copyFileSync(from, to, fs.constants.COPYFILE_EXCL);
}

/** Copies a file or a link to a free path, and flushes it, because the original is about to go. */
export function copyDurably(from: string, to: string): void {
  const original = fs.lstatSync(from);
  fs.mkdirSync(dirname(to), { recursive: true });
  if (original.isSymbolicLink()) {
    fs.symlinkSync(resolve(dirname(from), fs.readlinkSync(from)), to);
    return;
  }
  // Reading a pipe might never finish.
  if (!original.isFile()) throw Object.assign(new Error("EINVAL: not a regular file"), { code: "EINVAL" });
  fs.copyFileSync(from, to, fs.constants.COPYFILE_EXCL);
  // Windows flushes only a handle that may write (nodejs/node, issue 3879).
  attempt(() => fs.chmodSync(to, original.mode | OWNER_MAY_WRITE));
  attempt(() => {
    const file = fs.openSync(asOutput(to), "r+");
    attempt(() => fs.futimesSync(file, original.atime, original.mtime));
    attempt(() => fs.fsyncSync(file));
    fs.closeSync(file);
  });
  attempt(() => fs.chmodSync(to, original.mode));
}

/** Renames a file within its folder. Returns false, and changes nothing, if another file has the new name. */
export function renameIfFree(from: string, to: string): boolean {
  try {
    // Unlike a rename, a link fails if another program has just taken the name.
    fs.linkSync(from, to);
  } catch {
    // Some file systems have no hard links. Others ignore case, and find the file itself under its new name.
    const isItself =
      from.toLowerCase() === to.toLowerCase() && !fs.readdirSync(dirname(to)).includes(basename(to));
    if (isTaken(to) && !isItself) return false;
    fs.renameSync(from, to);
    return true;
  }
  try {
    fs.rmSync(from, { force: true });
  } catch (error) {
    attempt(() => fs.unlinkSync(to));
    throw error;
  }
  return true;
}
