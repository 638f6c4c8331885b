/**
 * Checks every MCP tool argument before it reaches a command line.
 *
 * Importing a protocol file runs it, so an assistant may name only built-in systems, descriptions in
 * JSON, and the files that the user listed at startup. No argument may look like a flag.
 */
import { resolve } from "node:path";
import { DataError, show, UsageError, unknownName } from "../../../lib/core/errors.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { isDescriptionFile } from "../../../lib/scenario/deployment.ts";
import { joinDesign, splitDesign } from "../../../lib/scenario/designs.ts";
import { protocolArgument } from "../commands/protocol-argument.ts";
import type { Argument, Signature } from "./schema.ts";

export type Arguments = Readonly<Record<string, unknown>>;

/** Absolute paths of the protocol files that the user listed, by protocol name. */
export type AllowedFiles = ReadonlyMap<string, string>;

/** Matches an explicit path or the name of a module, but not a topic such as "M/M/1". */
const FILE = /^\.{0,2}[\\/]|\.[cm]?[jt]sx?$/;

/** Imports the protocol files that the user listed. */
export async function loadAllowed(paths: readonly string[]): Promise<AllowedFiles> {
  const files = new Map<string, string>();
  for (const path of new Set(paths.map((given) => resolve(given)))) {
    const name = await protocolArgument(path);
    if (files.has(name))
      throw new UsageError(`mcp: ${files.get(name)} and ${path} both define the protocol ${show(name)}`);
    files.set(name, path);
  }
  return files;
}

/**
 * Checks the arguments of a tool call and returns them in the form that the command line needs.
 *
 * @param given arguments that match the tool's schema
 * @throws UsageError or DataError for an argument that is not allowed
 */
export function admit(
  tool: string,
  { properties }: Signature,
  given: Arguments,
  files: AllowedFiles,
): Arguments {
  const admitted = Object.fromEntries(
    Object.entries(given).map(([name, value]) => [
      name,
      admitValue(`${tool}: ${name}`, properties[name], value, files),
    ]),
  );
  rejectProductFile(tool, admitted);
  return admitted;
}

function admitValue(where: string, { kind }: Argument, value: unknown, files: AllowedFiles): unknown {
  switch (kind) {
    case "text":
    case "textOrNumber":
      return word(where, value);
    case "texts":
      return words(where, value);
    case "values":
      // Check only the keys for a leading "-". A value may be negative, but it is passed as `key=value`, so
      // it cannot be mistaken for a flag.
      words(where, Object.keys(value as object));
      return value;
    case "system":
      return system(word(where, value), files);
    case "systems":
      return word(where, value)
        .split(",")
        .map((name) => systemInList(name.trim(), files))
        .join();
    case "topic": {
      const topic = word(where, value);
      return FILE.test(topic) || files.has(topic) ? system(topic, files) : topic;
    }
    case "designs":
      return words(where, value).map((text) => design(text, files));
  }
}

function word(where: string, value: unknown): string {
  const text = String(value).trim();
  if (text.startsWith("-")) throw new DataError(`${where} must not start with "-", got ${show(text)}`);
  return text;
}

const words = (where: string, value: unknown): string[] =>
  (value as string[]).map((item) => word(where, item));

/** Rejects the `config` setting in a call that names a product, because the command would read that file. */
function rejectProductFile(tool: string, given: Arguments): void {
  const designs = ((given["designs"] ?? []) as string[]).map(splitDesign);
  const systems = [
    ...String(given["system"])
      .split(",")
      .map((name) => name.trim()),
    ...designs.flatMap(({ system = "", settings }) => [
      system,
      ...settings.map((one) => one.replace(/^system\s*=\s*/, "")),
    ]),
  ];
  if (!systems.some((name) => productIndex.has(name))) return;
  const settings = [
    ...Object.keys({
      ...(given["settings"] as object),
      ...(given["vary"] as object),
      ...(given["over"] as object),
    }),
    ...((given["find"] ?? []) as string[]),
    ...designs.flatMap((one) => one.settings),
  ];
  if (settings.some((text) => text.split("=")[0].trim() === "config"))
    throw new UsageError(
      `${tool}: the config setting is not available, because it reads a file; pass the file's contents as configText`,
    );
}

/** Returns the name of a built-in system or the path of an allowed file. Throws for anything else. */
function system(name: string, files: AllowedFiles): string {
  // A description of services is data, which is parsed and never run. Its path must not read as a design.
  if (protocolIndex.has(name) || (isDescriptionFile(name) && splitDesign(name).system === name)) return name;
  const listed = files.get(name) ?? [...files.values()].find((path) => path === resolve(name));
  if (listed !== undefined) return listed;
  if (productIndex.has(name)) return name;
  if (FILE.test(name))
    throw new UsageError(
      `mcp: unknown system ${show(name)}; the user must list a file with --allow at startup`,
    );
  throw unknownName("mcp", "system", name, [
    ...protocolIndex.keys(),
    ...productIndex.keys(),
    ...files.keys(),
  ]);
}

/** Like `system`, but rejects a path with a comma, which the command would split into other paths. */
function systemInList(name: string, files: AllowedFiles): string {
  const admitted = system(name, files);
  if (admitted.includes(",")) throw new UsageError(`mcp: the path of ${name} must not contain a comma`);
  return admitted;
}

/** Checks the description of a design, which may name a system, as in `Five: zab nodes=5`. */
function design(text: string, files: AllowedFiles): string {
  const parts = splitDesign(text);
  if (parts.system === undefined) return text;
  const admitted = system(parts.system, files);
  // The command splits a design at spaces. If the protocol file's path contains a space, keep the protocol's
  // name instead of substituting the path.
  return /\s/.test(admitted) ? text : joinDesign({ ...parts, system: admitted });
}
