/** Bundles a study file and its local imports into one file that runs wherever Protolab is installed. */
import { dirname } from "node:path";
import { DataError } from "../../core/errors.ts";
import { leaveLibraryOut, loadEsbuild } from "../../runs/code/esbuild.ts";

/**
 * Returns the bundle as JavaScript source. Imports of packages, including Protolab, stay external.
 *
 * @throws DataError if the file has a syntax error or imports a missing file
 */
export async function copyOfStudy(file: string): Promise<string> {
  const build = loadEsbuild().build({
    entryPoints: [file],
    absWorkingDir: dirname(file),
    bundle: true,
    write: false,
    format: "esm",
    platform: "node",
    packages: "external",
    target: "node26",
    tsconfigRaw: {},
    logLevel: "silent",
    plugins: [{ name: "library", setup: leaveLibraryOut }],
  });
  const { outputFiles } = await build.catch((error: Error) => {
    throw new DataError(`${file}: cannot be loaded (${error.message.split("\n")[1] ?? error.message})`, {
      cause: error,
    });
  });
  return outputFiles[0].text;
}
