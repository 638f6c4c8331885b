/** Reads a product's configuration files from disk. `products/config/` parses them. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { choicesIn, readFileText } from "./file-text.ts";
import { projectFile } from "./project-file.ts";

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/** Reads a file. Like the products themselves, accepts an empty file and comments in a legacy encoding. */
function configText(path: string): string {
  const file = projectFile(path);
  if (isFile(file) && statSync(file).size === 0) return "";
  return readFileText(path, { fatal: false });
}

/** File access for include directives. */
const disk = {
  read: (path: string): string | null => (isFile(path) ? configText(path) : null),
  list(folder: string): string[] {
    try {
      return readdirSync(folder);
    } catch {
      return [];
    }
  },
};

/** Reads the files of a `config` setting: one path, or several with commas. Each may end in `#SECTION`. */
export function configFiles(setting: string): {
  readonly files: readonly { readonly path: string; readonly text: string }[];
  readonly sections: readonly string[];
  readonly disk: typeof disk;
} {
  const isOne = isFile(setting.replace(/#[^,]*$/, ""));
  const parts = (isOne ? [setting] : setting.split(",")).map((part) => choicesIn(part.trim()));
  return {
    files: parts.map(([path]) => ({ path, text: configText(path) })),
    sections: parts.flatMap(([, sections]) => sections),
    disk,
  };
}
