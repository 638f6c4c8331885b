/** Reports Protolab's version. */
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/**
 * Returns the version from the nearest `package.json` above this file, or "unknown" if there is none. This
 * works both in a checkout and in the built package.
 */
export function protolabVersion(): string {
  for (let folder = new URL("../", import.meta.url); ; folder = new URL("../", folder)) {
    const file = fileURLToPath(new URL("package.json", folder));
    if (existsSync(file)) return (JSON.parse(readFileSync(file, "utf8")) as { version: string }).version;
    if (folder.pathname === "/") return "unknown";
  }
}
