/** Writes the generated protocol builders and their settings types. These files are not checked in. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { generatedSources } from "./editor-help.ts";

/** Rewrites the generated files that are missing or out of date, and returns their paths. */
export function writeSources(): string[] {
  return Object.entries(generatedSources()).flatMap(([path, made]) => {
    const file = fileURLToPath(new URL(`../../${path}`, import.meta.url));
    if (existsSync(file) && readFileSync(file, "utf8") === made) return [];
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, made);
    return [path];
  });
}
