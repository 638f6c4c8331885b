/** Reports Protolab's version. */
import { existsSync, readFileSync } from "node:fs";
import { packagePath } from "../../files/package-paths.ts";

/** Returns the version in `package.json`, or "unknown" in a page, which has no such file. */
export function protolabVersion(): string {
  const file = packagePath("package.json");
  return existsSync(file)
    ? (JSON.parse(readFileSync(file, "utf8")) as { version: string }).version
    : "unknown";
}
