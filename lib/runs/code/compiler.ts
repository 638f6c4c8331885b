/**
 * Loads the TypeScript compiler that ships with tslab (5.0.4). It compiles notebook cells and parses user
 * protocols.
 */
import { createRequire } from "node:module";
import type ts from "typescript";

/** Returns a `require` function that resolves modules from tslab's location. */
export const tslabRequire = (): NodeJS.Require =>
  createRequire(createRequire(import.meta.url).resolve("tslab"));

/** Loads tslab's copy of the TypeScript compiler. */
export const loadCompiler = (): typeof ts => tslabRequire()("@tslab/typescript-for-tslab") as typeof ts;
