import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Absolute path of `protolab.mjs`, in a checkout or in the built package. */
export const PROGRAM = ["../protolab.mjs", "../../../scripts/protolab.mjs"]
  .map((path) => fileURLToPath(new URL(path, import.meta.url)))
  .find(existsSync) as string;
