/** Asks the file system about a path that a user wrote. A path that it rejects, such as an overlong one, is missing. */
import { statSync } from "node:fs";
import { attempt } from "./written-files.ts";

/** Whether a path leads to a regular file. */
export const isFile = (path: string): boolean => attempt(() => statSync(path).isFile()) === true;

/** Whether a path leads to a folder. */
export const isFolder = (path: string): boolean => attempt(() => statSync(path).isDirectory()) === true;
