import { packagePath } from "../../../lib/files/package-paths.ts";

/** Absolute path of `protolab.mjs`, in a checkout or in the built package. */
export const PROGRAM = packagePath("scripts/protolab.mjs");
