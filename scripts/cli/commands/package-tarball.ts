/**
 * Packs Protolab into a tarball that package managers can install.
 *
 * It does not call `npm pack`, whose output depends on the npm version.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "fflate";
import { createSync, WriteEntry } from "tar";
import { DataError } from "../../../lib/core/errors.ts";
import { packagePath } from "../../../lib/files/package-paths.ts";

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly files: readonly string[];
  readonly bin: Readonly<Record<string, string>>;
}

/** The files that npm packs even if `files` does not list them. */
const ALWAYS_PACKED = ["package.json", "README.md", "LICENSE"];

/** The time of every file. Some programs reject dates before 1980. */
const PACKED_AT = new Date("2000-01-01T00:00:00Z");

/** Builds the package if `root` is a checkout. An installed package is already built. */
function buildCheckout(root: string): void {
  const script = join(root, "scripts/tools/pack/prepare.mjs");
  if (!existsSync(script)) return;
  const { status, stderr, error } = spawnSync(process.execPath, [script, "--build"], {
    cwd: root,
    encoding: "utf8",
  });
  if (status === 0) return;
  const reason = error?.message ?? /^\w*Error\b.*/m.exec(stderr)?.[0] ?? `exit status ${status}`;
  throw new DataError(`archive: cannot build Protolab (${reason}); run npm pack in ${root} for details`);
}

/** Lists the files at or below `path`. Skips hidden files and folders, such as the caches in `.protolab`. */
function filesAt(root: string, path: string): string[] {
  const found = statSync(join(root, path), { throwIfNoEntry: false });
  if (found === undefined) return [];
  if (!found.isDirectory()) return [path];
  return readdirSync(join(root, path))
    .filter((name) => !name.startsWith("."))
    .flatMap((name) => filesAt(root, `${path}/${name}`));
}

/**
 * Returns the name and contents of Protolab's tarball. The bytes depend only on the files' paths and contents.
 *
 * @throws DataError if `root` is a checkout that does not build
 */
export function packProtolab(root = packagePath()): readonly [name: string, bytes: Uint8Array] {
  buildCheckout(root);
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as Manifest;
  const paths = new Set([...ALWAYS_PACKED, ...manifest.files].flatMap((path) => filesAt(root, path)));
  const programs = Object.values(manifest.bin);
  // Times, permissions, and hard links on disk depend on the package manager that installed the files.
  const entries = [...paths]
    .sort((a, b) => (a < b ? -1 : 1))
    .map((path) => {
      const header = {
        path: `package/${path}`,
        mode: programs.includes(path) ? 0o755 : 0o644,
        mtime: PACKED_AT,
      };
      return new WriteEntry(header, readFileSync(join(root, path)));
    });
  const tar = Buffer.concat([...createSync({ portable: true }, entries)]);
  // Node's zlib is faster, but its output differs between Node versions.
  return [`${manifest.name}-${manifest.version}.tgz`, gzipSync(tar, { mtime: 0 })];
}
