import { codePath } from "../../files/package-paths.ts";
import { loadEsbuild } from "../../runs/code/esbuild.ts";

/** Bundles `page-study.fixture.ts` into a script that sets the global `page`. */
export async function pageScript(): Promise<string> {
  const { outputFiles } = await loadEsbuild().build({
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
