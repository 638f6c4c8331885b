/**
 * npm's `prepare` script. It writes the generated protocol builders and, if npm is packing, builds the
 * package.
 *
 * npm also runs this script after `npm ci`, when no build is needed. A build is needed for `npm pack` and for
 * an install from a git URL, which is recognized by `npm_package_resolved` being set.
 */
import { register } from "tsx/esm/api";

register();
const { writeSources } = await import("../docs/write-sources.ts");
writeSources();
const packed = process.env.npm_package_resolved ?? "null";
if (process.env.npm_command === "pack" || packed !== "null") {
  const { buildPackage } = await import("./build.ts");
  await buildPackage();
}
