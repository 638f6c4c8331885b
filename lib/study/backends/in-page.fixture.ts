/** Bundles a study for a Web Worker, without any Node APIs. */
import { createRequire } from "node:module";
import { codePath } from "../../files/package-paths.ts";

interface Esbuild {
  build(options: Readonly<Record<string, unknown>>): Promise<{
    readonly outputFiles: readonly { readonly text: string }[];
  }>;
}

/** Bundles `page-study.fixture.ts` into a script that sets the global `page`. */
export async function pageScript(): Promise<string> {
  const tsx = createRequire(import.meta.url).resolve("tsx");
  const esbuild = createRequire(tsx)("esbuild") as Esbuild;
  const { outputFiles } = await esbuild.build({
    entryPoints: [codePath("lib/study/backends/page-study.fixture.ts")],
    bundle: true,
    platform: "browser",
    format: "iife",
    globalName: "page",
    write: false,
    logLevel: "silent",
  });
  return outputFiles[0].text;
}
