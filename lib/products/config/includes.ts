/** Follows the include directives of configuration files. */
import picomatch from "picomatch/posix.js";
import { type ConfigFile, type Entry, type Gap, syntaxError } from "./entries.ts";

/** Access to the files that a configuration may include. */
export interface Disk {
  /** Returns null if the file does not exist. */
  read(path: string): string | null;
  /** Lists the names in a folder, or none if it does not exist. */
  list(folder: string): string[];
}

const MAX_FILES = 10_000;
const MAX_DEPTH = 50;

const isGlob = (text: string): boolean => /[*?[]/.test(text);

/** Joins a path to the folder of `file`, and removes `.` and `..` where possible. */
function resolve(file: string, path: string): string {
  const folder = /^(?:[\\/]|[A-Za-z]:)/.test(path) ? [] : file.split(/[\\/]/).slice(0, -1);
  const parts: string[] = [];
  for (const part of [...folder, ...path.split(/[\\/]/)]) {
    if (part === ".." && !["..", "", undefined].includes(parts.at(-1))) parts.pop();
    else if (part !== "." && (part !== "" || parts.length === 0)) parts.push(part);
  }
  return parts.join("/");
}

/** Returns a test for one part of a glob. As in C's `glob`, only `*?[` are special, and wildcards skip hidden files. */
const matcherOf = (glob: string): ((name: string) => boolean) =>
  picomatch(glob.replace(/[(){}|+"]/g, "\\$&"), { posix: true, nonegate: true, fastpaths: false });

function expand(pattern: string, disk: Disk): string[] {
  let found = [""];
  for (const [i, part] of pattern.split("/").entries())
    found = found.flatMap((folder) => {
      const prefix = i === 0 ? "" : `${folder}/`;
      const names = isGlob(part) ? disk.list(prefix || ".").filter((name) => matcherOf(part)(name)) : [part];
      return names.sort((a, b) => (a < b ? -1 : 1)).map((name) => prefix + name);
    });
  return found;
}

/**
 * Lists the places of an included path. In a copy of a server's configuration, /etc/nginx/conf.d/a.conf is
 * found as conf.d/a.conf beside the main file.
 */
function candidatesOf(base: string, pattern: string): string[] {
  const beside = /^(?:\/usr\/local)?\/etc\/[^/]+\/(.+)/.exec(pattern)?.[1];
  return [pattern, ...(beside === undefined ? [] : [beside])].map((path) => resolve(base, path));
}

export class Includes {
  /** The paths of all included files. */
  readonly paths: string[] = [];
  /** Includes that could not be followed. */
  readonly gaps: Gap[] = [];
  private readonly open: string[] = [];
  private readonly disk: Disk | undefined;

  /** @param disk absent if the configuration was given as text */
  constructor(disk?: Disk) {
    this.disk = disk;
  }

  /**
   * Parses the files that match a path or glob, in alphabetical order. A missing file is a gap and not an
   * error, because users often copy only the main file from a server.
   *
   * @param options `base` is the file that relative paths start from, by default the including file
   * @throws DataError if a file includes itself
   */
  follow<T>(
    entry: Entry,
    pattern: string,
    parse: (file: ConfigFile) => readonly T[],
    { base = entry.file, optional = false } = {},
  ): T[] {
    const { disk } = this;
    const full = resolve(base, pattern);
    const files = candidatesOf(base, pattern).reduce<ConfigFile[]>(
      (found, one) => (found.length > 0 ? found : this.filesAt(one)),
      [],
    );
    const isEmptyFolder =
      isGlob(full) && disk?.list(resolve(full, "..") || ".").includes(full.split("/").at(-2) ?? "");
    if (files.length === 0 && !optional && !isEmptyFolder)
      this.gaps.push({ entry, reason: `${pattern} was not found, so its settings are missing` });
    this.open.push(resolve("", entry.file));
    const parsed = files.flatMap((file) => {
      if (this.open.includes(file.path) || this.open.length > MAX_DEPTH)
        throw syntaxError(entry, `includes must not form a cycle, got ${file.path} again`);
      if (this.paths.push(file.path) > MAX_FILES)
        throw syntaxError(entry, `a configuration must include at most ${MAX_FILES} files`);
      return parse(file);
    });
    this.open.pop();
    return parsed;
  }

  private filesAt(pattern: string): ConfigFile[] {
    const { disk } = this;
    if (disk === undefined) return [];
    return expand(pattern, disk).flatMap((path) => {
      const text = disk.read(path);
      return text === null ? [] : [{ path, text }];
    });
  }
}
