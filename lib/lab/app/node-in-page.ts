/**
 * Browser stubs for the Node modules that notebook code imports. They support path manipulation and reading
 * the files embedded in the page. Any other function throws when called.
 */
import { UsageError } from "../../core/errors.ts";

/** The contents of the embedded files, keyed by path with forward slashes. */
declare const PAGE_FILES: Readonly<Record<string, string>>;

const normalizePath = (path: unknown): string => String(path).replace(/^file:\/\/|^(?:\.?\/)+/g, "");
const embeddedFile = (path: unknown): string | undefined => PAGE_FILES[normalizePath(path)];

function readFileSync(path: unknown, how?: string | { readonly encoding?: string }): string | Uint8Array {
  const text = embeddedFile(path);
  if (text === undefined)
    throw new UsageError(`${normalizePath(path)}: this file is not embedded in the page`);
  return how === undefined ? new TextEncoder().encode(text) : text;
}

const joined = (...parts: readonly string[]): string => parts.filter((part) => part !== "").join("/");
const STUBS: Readonly<Record<string, object>> = {
  fs: {
    readFileSync,
    existsSync: (path: unknown) => embeddedFile(path) !== undefined,
    readdirSync: (folder: unknown) => {
      const start = `${normalizePath(folder)}/`;
      return Object.keys(PAGE_FILES).flatMap((path) =>
        path.startsWith(start) ? path.slice(start.length) : [],
      );
    },
    statSync: (path: unknown) => ({
      size: embeddedFile(path)?.length ?? 0,
      isFile: () => embeddedFile(path) !== undefined,
    }),
  },
  path: {
    join: joined,
    resolve: joined,
    isAbsolute: (path: string) => path.startsWith("/"),
    dirname: (path: string) => path.replace(/\/?[^/]*$/, ""),
    basename: (path: string) => path.replace(/^.*\//, ""),
    extname: (path: string) => /\.[^./]*$/.exec(path)?.[0] ?? "",
    sep: "/",
  },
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
        throw new UsageError(`${name}.${key}: not available in a browser; run it in Node`);
      };
    },
  });
  return module;
}
