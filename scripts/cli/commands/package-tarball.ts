/**
 * Packs Protolab into a tarball that package managers can install.
 *
 * It does not call `npm pack`, whose output depends on the npm version. Before version 11, npm also runs the
 * `prepare` script despite `--ignore-scripts` (npm/cli#7211), and an installed package lacks that script.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "fflate";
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
/** Sizes in the ustar format, in bytes: a block, and the two fields that hold a path. */
const BLOCK = 512;
const NAME_BYTES = 100;
const PREFIX_BYTES = 155;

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

/** Returns the ustar header of a regular file (POSIX.1-2001, `pax`). Its owner and time are zero. */
function tarHeader(path: string, size: number, mode: number): Buffer {
  const bytes = Buffer.from(path);
  // A long path is split at a slash into a prefix and a name.
  const slash = bytes.length <= NAME_BYTES ? -1 : bytes.indexOf("/", bytes.length - NAME_BYTES - 1);
  if (slash > PREFIX_BYTES || bytes.length - slash - 1 > NAME_BYTES)
    throw new DataError(`archive: ${path} is too long a path for a tar file`);
  const header = Buffer.alloc(BLOCK);
  const octal = (offset: number, digits: number, value: number): number =>
    header.write(`${value.toString(8).padStart(digits, "0")}\0`, offset);
  bytes.copy(header, 0, slash + 1);
  bytes.copy(header, 345, 0, Math.max(slash, 0));
  octal(100, 7, mode);
  for (const owner of [108, 116]) octal(owner, 7, 0);
  octal(124, 11, size);
  octal(136, 11, 0);
  // The checksum is computed with spaces in its own field. The type "0", a regular file, follows it.
  header.write(`${" ".repeat(8)}0`, 148);
  header.write("ustar\u000000", 257);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  octal(148, 6, checksum);
  return header;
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
  const blocks = [...paths]
    .sort((a, b) => (a < b ? -1 : 1))
    .flatMap((path) => {
      const content = readFileSync(join(root, path));
      const header = tarHeader(`package/${path}`, content.length, programs.includes(path) ? 0o755 : 0o644);
      return [header, content, Buffer.alloc((BLOCK - (content.length % BLOCK)) % BLOCK)];
    });
  const tar = Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK)]);
  // Node's zlib is faster, but its output differs between Node versions.
  return [`${manifest.name}-${manifest.version}.tgz`, gzipSync(tar, { mtime: 0 })];
}
