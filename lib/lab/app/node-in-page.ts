/**
 * Browser stubs for the Node modules that notebook code imports. They support path manipulation and reading
 * the files embedded in the page. Any other function throws when called.
 */
import { needsNode } from "../../core/needs-node.ts";

/** The contents of files, keyed by path with forward slashes. A file that is not in UTF-8 is a list of bytes. */
export type EmbeddedFiles = Readonly<Record<string, string | readonly number[]>>;
declare const PAGE_FILES: EmbeddedFiles;

function normalizePath(path: unknown): string {
  const parts: string[] = [];
  for (const part of String(path)
    .replace(/^file:/, "")
    .split("/"))
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  return parts.join("/");
}

const isFile = (path: unknown): boolean => Object.hasOwn(PAGE_FILES, normalizePath(path));

function bytesOf(path: unknown): Uint8Array {
  if (!isFile(path))
    throw Object.assign(new Error(`${normalizePath(path)}: this file is not embedded in the page`), {
      code: "ENOENT",
    });
  const content = PAGE_FILES[normalizePath(path)];
  return typeof content === "string" ? new TextEncoder().encode(content) : Uint8Array.from(content);
}

/** Returns text, or bytes that turn into text as a `Buffer` does. */
function readFileSync(path: unknown, how?: string | { readonly encoding?: string }): string | Uint8Array {
  const bytes = bytesOf(path);
  const decode = (encoding = "utf8"): string =>
    encoding === "latin1"
      ? Array.from(bytes, (byte) => String.fromCharCode(byte)).join("")
      : new TextDecoder(encoding.replace("utf16", "utf-16"), { ignoreBOM: true }).decode(bytes);
  const encoding = typeof how === "string" ? how : how?.encoding;
  return encoding === undefined ? Object.assign(bytes, { toString: decode }) : decode(encoding);
}

function readdirSync(folder: unknown): string[] {
  const start = `${normalizePath(folder)}/`.replace(/^\//, "");
  const below = Object.keys(PAGE_FILES).filter((path) => path.startsWith(start));
  return [...new Set(below.map((path) => path.slice(start.length).split("/")[0]))].sort((a, b) =>
    a < b ? -1 : 1,
  );
}

const joined = (...parts: readonly string[]): string => parts.filter((part) => part !== "").join("/");
const STUBS: Readonly<Record<string, object>> = {
  fs: {
    readFileSync,
    readdirSync,
    existsSync: (path: unknown) => isFile(path) || readdirSync(path).length > 0,
    statSync: (path: unknown) => ({
      size: isFile(path) ? bytesOf(path).length : 0,
      isFile: () => isFile(path),
      isDirectory: () => readdirSync(path).length > 0,
    }),
  },
  "fs/promises": { readFile: async (...given: Parameters<typeof readFileSync>) => readFileSync(...given) },
  path: {
    join: joined,
    resolve: joined,
    isAbsolute: (path: string) => path.startsWith("/"),
    dirname: (path: string) => path.replace(/\/?[^/]*$/, ""),
    basename: (path: string, end = "") => {
      const name = path.replace(/^.*\//, "");
      return name.slice(0, name.length - (name.endsWith(end) ? end.length : 0));
    },
    extname: (path: string) => /\.[^./]*$/.exec(path)?.[0] ?? "",
    sep: "/",
  },
  // biome-ignore lint/suspicious/noControlCharactersInRegex: a color code starts with an escape character
  util: { stripVTControlCharacters: (text: string) => text.replace(/\x1b\[[\d;]*[A-Za-z]/g, "") },
  url: { fileURLToPath: String },
  crypto: { randomUUID: () => `display-${displays++}` },
  module: {
    // Display code loads tslab through `require` to find the function that writes outputs.
    createRequire: () => () => ({
      get lastWriteDisplayData() {
        return (globalThis as unknown as { __tslab__: { display: unknown } }).__tslab__.display;
      },
    }),
  },
};
let displays = 0;

/** Returns true if the browser stub of a Node module implements `name`. */
export const hasStub = (module: string, name: string): boolean => name in (STUBS[module] ?? {});

/** Returns the browser stub for a Node module, or for a package that requires Node. */
export function nodeModule(name: string): object {
  const module: object = new Proxy(STUBS[name] ?? {}, {
    // Bundlers copy a module's own properties to a new object with the same prototype. The proxy reports
    // itself as its prototype, so lookups of properties that were not copied still reach the proxy.
    getPrototypeOf: () => module,
    get(own, key) {
      if (key in own) return Reflect.get(own, key);
      if (typeof key === "symbol" || key === "__esModule" || key === "then") return undefined;
      return function missing() {
        needsNode(`${name}.${key}`)();
      };
    },
  });
  return module;
}
