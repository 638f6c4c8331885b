/** Lets Node load a package that is installed after an attempt to load it has failed. */
import { existsSync } from "node:fs";
import { Module } from "node:module";
import { isAbsolute, join } from "node:path";

/** The internals of Node's CommonJS loader that are used here. */
interface Loader {
  _findPath(
    request: string,
    folders: readonly string[] | null | undefined,
    ...rest: unknown[]
  ): string | false;
  readonly _extensions: object;
}

/** Matches the package's name at the start of a bare specifier. */
const PACKAGE_NAME = /^(?:@[^/]+\/)?[^./][^/]*/;

/**
 * Keeps Node from searching for a package in folders that lack it. Node remembers that it found no `package.json` in
 * such a folder, and would ignore the `main` and `exports` of a package that is installed there later.
 */
export function searchOnlyInstalledPackages(): void {
  const loader = Module as unknown as Loader;
  const findPath = loader._findPath.bind(loader);
  loader._findPath = (request, folders, ...rest) => {
    const name = isAbsolute(request) ? undefined : PACKAGE_NAME.exec(request)?.[0];
    if (name === undefined) return findPath(request, folders, ...rest);
    const endings = ["", ...Object.keys(loader._extensions)];
    const hasPackage = (folder: string): boolean =>
      endings.some((ending) => existsSync(join(folder, name + ending)));
    return findPath(request, folders?.filter(hasPackage), ...rest);
  };
}
