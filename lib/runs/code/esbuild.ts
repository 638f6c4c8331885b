/** The part of esbuild's API that is needed to bundle a user's module. esbuild is installed with tsx. */
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { codePath } from "../../files/package-paths.ts";

export interface Esbuild {
  build(options: Readonly<Record<string, unknown>>): Promise<{
    readonly outputFiles: readonly { readonly path: string; readonly text: string }[];
  }>;
}

interface ResolveArgs {
  readonly path: string;
  readonly resolveDir: string;
  readonly pluginData?: unknown;
}

export interface PluginBuild {
  onResolve(
    options: { readonly filter: RegExp },
    resolve: (args: ResolveArgs) => object | undefined | Promise<object | undefined>,
  ): void;
  /** Resolves an import with esbuild's default rules. */
  resolve(path: string, args: Omit<ResolveArgs, "path">): Promise<{ readonly path: string }>;
  onLoad(
    options: { readonly filter: RegExp; readonly namespace?: string },
    load: (args: { readonly path: string }) => object | undefined,
  ): void;
}

const LIBRARY = codePath("lib/");

export function loadEsbuild(): Esbuild {
  const require = createRequire(import.meta.url);
  return createRequire(require.resolve("tsx"))("esbuild") as Esbuild;
}

/** Marks Protolab as external, so that every import of it becomes `import … from "protolab"`. */
export function leaveLibraryOut(build: PluginBuild): void {
  const library = { path: "protolab", external: true };
  build.onResolve({ filter: /^protolab$/ }, () => library);
  build.onResolve({ filter: /^(\.\.?\/|file:)/ }, ({ path, resolveDir }) => {
    const file = path.startsWith("file:") ? fileURLToPath(path) : resolve(resolveDir, path);
    if (file.startsWith(LIBRARY)) return library;
    return path.startsWith("file:") ? { path: file } : undefined;
  });
}
