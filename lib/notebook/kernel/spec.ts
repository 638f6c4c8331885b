/**
 * Registers the kernel with Jupyter and VS Code by writing a `kernel.json`. Python is not required.
 *
 * The file goes in `JUPYTER_DATA_DIR` or the platform's user data folder. If `JUPYTER_PLATFORM_DIRS` is set,
 * the folder follows Python's platformdirs. Source: Jupyter documentation, "Kernel specs" and "Common
 * directories".
 */
import { existsSync, lstatSync, readFileSync, realpathSync, rmdirSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, isAbsolute, join } from "node:path";
import { DataError } from "../../core/errors.ts";
import { saveDocument } from "../../files/output-folder.ts";
import { attempt } from "../../files/written-files.ts";
import { KERNEL_LAUNCHER, rejectPlugAndPlay } from "./client.ts";

/** The kernel's name in a notebook's `metadata.kernelspec.name`. */
export const KERNEL_NAME = "protolab";

export interface KernelSpec {
  readonly argv: readonly string[];
  readonly display_name: string;
  readonly language: "typescript";
  readonly interrupt_mode: "signal" | "message";
  readonly metadata: { readonly debugger: false };
}

/** The environment that determines the kernelspec's location. Tests override it. */
export interface KernelEnvironment {
  readonly platform?: NodeJS.Platform;
  readonly home?: string;
  readonly environment?: Readonly<Record<string, string | undefined>>;
}

/**
 * Returns the contents of the kernel's `kernel.json`. Paths are absolute, because Jupyter may start the
 * kernel from any folder and with any PATH.
 *
 * @param _platform ignored
 */
export function kernelSpec(): KernelSpec {
  rejectPlugAndPlay();
  return {
    argv: [lastingPath(process.execPath), KERNEL_LAUNCHER, "{connection_file}"],
    display_name: "Protolab (TypeScript)",
    language: "typescript",
    // A signal cannot interrupt a cell that loops after its first `await`, and Windows has no signals.
    interrupt_mode: "message",
    metadata: { debugger: false },
  };
}

/**
 * Returns a path to `program` that survives upgrades: a symlink on the PATH, if there is one. Package
 * managers install each version in its own folder and link to the current one.
 */
export function lastingPath(program: string, path = process.env["PATH"] ?? ""): string {
  const isLink = (candidate: string): boolean =>
    attempt(() => lstatSync(candidate).isSymbolicLink() && realpathSync(candidate) === program) === true;
  const folders = path.split(delimiter).filter((folder) => isAbsolute(folder));
  return folders.map((folder) => join(folder, basename(program))).find(isLink) ?? program;
}

/** Returns the kernelspec's folder within the user's Jupyter data folder. */
export function kernelFolder(place: KernelEnvironment = {}): string {
  const { platform = process.platform, home = homedir(), environment = process.env } = place;
  return join(dataFolder(platform, home, environment), "kernels", KERNEL_NAME);
}

function dataFolder(
  platform: NodeJS.Platform,
  home: string,
  environment: NonNullable<KernelEnvironment["environment"]>,
): string {
  const chosen = environment["JUPYTER_DATA_DIR"];
  if (chosen !== undefined && chosen !== "") return chosen;
  if (isSet(environment["JUPYTER_PLATFORM_DIRS"])) {
    if (platform === "darwin") return join(home, "Library", "Application Support", "Jupyter");
    if (platform === "win32")
      return join(environment["LOCALAPPDATA"] ?? join(home, "AppData", "Local"), "Jupyter");
  }
  if (platform === "darwin") return join(home, "Library", "Jupyter");
  if (platform === "win32")
    return join(environment["APPDATA"] ?? join(home, "AppData", "Roaming"), "jupyter");
  const data = environment["XDG_DATA_HOME"];
  return join(data !== undefined && data !== "" ? data : join(home, ".local", "share"), "jupyter");
}

/** Returns true if Jupyter would treat this environment variable's value as true. */
const isSet = (value: string | undefined): boolean =>
  value !== undefined && !["no", "n", "false", "off", "0", "0.0"].includes(value.toLowerCase());

/**
 * Installs the Protolab kernelspec, so that Jupyter and VS Code can find the kernel.
 *
 * @param options.folder where to write `kernel.json`; defaults to the user's Jupyter data folder
 * @returns the path of the `kernel.json`
 * @throws DataError if the folder contains another kernel's kernelspec
 */
export function installKernel(options: { readonly folder?: string } = {}): string {
  const path = join(options.folder ?? kernelFolder(), "kernel.json");
  rejectForeignSpec(path, "overwritten");
  saveDocument(path, `${JSON.stringify(kernelSpec(), null, 2)}\n`, null);
  return path;
}

/**
 * Removes the Protolab kernelspec.
 *
 * @returns the path of the removed `kernel.json`, or `undefined` if there was none
 * @throws DataError if the folder contains another kernel's kernelspec
 */
export function uninstallKernel(options: { readonly folder?: string } = {}): string | undefined {
  const folder = options.folder ?? kernelFolder();
  const path = join(folder, "kernel.json");
  if (!existsSync(path)) return undefined;
  rejectForeignSpec(path, "removed");
  rmSync(path);
  try {
    rmdirSync(folder);
  } catch {
    // The folder contains other files, such as a logo, so leave it in place.
  }
  return path;
}

function rejectForeignSpec(path: string, done: string): void {
  if (!existsSync(path) || readFileSync(path, "utf8").includes("kernel-launcher.cjs")) return;
  throw new DataError(`${path}:1: this kernelspec belongs to another kernel, so it was not ${done}`);
}
