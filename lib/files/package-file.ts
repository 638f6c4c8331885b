/** Locates the files of other packages that image export and new models need. */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { codePath } from "./package-paths.ts";

/** Files that Protolab's package includes, by their own package. Installing those packages would add 18 MB more. */
export const INCLUDED_FILES: Readonly<Record<string, readonly string[]>> = {
  "@expo-google-fonts/arimo": [
    "400Regular/Arimo_400Regular.ttf",
    "700Bold/Arimo_700Bold.ttf",
    "LICENSE_FONT",
  ],
  mathjs: ["lib/browser/math.js", "lib/browser/math.js.LICENSE.txt", "types/index.d.ts", "LICENSE", "NOTICE"],
  "svg-to-pdfkit": ["source.js", "LICENSE"],
};

/** Returns the path of an included file within the build folder. Scripts are marked as CommonJS. */
export const includedPath = (specifier: string): string => `included/${specifier.replace(/\.js$/, ".cjs")}`;

/** Returns the path of a package's file: the included copy in a built package, and otherwise the installed one. */
export function packageFile(specifier: string): string {
  const included = codePath(includedPath(specifier));
  return existsSync(included) ? included : createRequire(import.meta.url).resolve(specifier);
}
