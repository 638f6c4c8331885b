/**
 * Checks every MCP tool argument before it reaches a command line.
 *
 * Importing a protocol file runs it, so an assistant may name only shipped systems and the files that the user
 * listed at startup. No argument may look like a flag.
 */
import { resolve } from "node:path";
import { DataError, show, UsageError, unknownName } from "../../lib/core/errors.ts";
import { protocolIndex } from "../../lib/protocols/index.ts";
import { protocolArgument } from "./protocol-argument.ts";

export type Arguments = Readonly<Record<string, unknown>>;

/** Absolute paths of the protocol files that the user listed, by protocol name. */
export type AllowedFiles = ReadonlyMap<string, string>;

const STRING = { type: "string" };
const STRINGS = { type: "array", items: STRING };

/** JSON schema of each kind of argument. */
const SCHEMAS = {
  text: STRING,
  texts: STRINGS,
  values: { type: "object", additionalProperties: { type: ["string", "number", "boolean"] } },
  /** The name of a system. */
  system: STRING,
  /** Search words, or the name of a system. */
  topic: STRING,
  /** Texts of settings, each of which may start with the name of a system. */
  designs: STRINGS,
} as const;

export interface Argument {
  readonly kind: keyof typeof SCHEMAS;
  readonly description: string;
}

interface Signature {
  readonly properties: Readonly<Record<string, Argument>>;
  readonly required?: readonly string[];
}

export const argumentOfKind =
  (kind: Argument["kind"]) =>
  (description: string): Argument => ({ kind, description });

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

/** Builds a tool's input schema. The description of a system includes the user's own protocols. */
export function schemaOf(
  { properties, required = [] }: Signature,
  files: AllowedFiles,
): { type: "object"; properties: Record<string, object>; required: string[] } {
  const own = files.size === 0 ? "" : `; or one of the user's protocols: ${[...files.keys()].join(", ")}`;
  const schemas = Object.entries(properties).map(([name, { kind, description }]) => [
    name,
    { ...SCHEMAS[kind], description: kind === "system" ? description + own : description },
  ]);
  return { type: "object", properties: Object.fromEntries(schemas), required: [...required] };
}

/**
 * Checks the arguments of a tool call and returns them in the form that the command line needs.
 *
 * @throws UsageError or DataError for an argument that is unknown, missing, or not allowed
 */
export function admit(tool: string, signature: Signature, given: Arguments, files: AllowedFiles): Arguments {
  const { properties, required = [] } = signature;
  for (const name of Object.keys(given))
    if (!Object.hasOwn(properties, name)) throw unknownName(tool, "argument", name, Object.keys(properties));
  const present = Object.entries(given).filter(([, value]) => value !== undefined && value !== null);
  const missing = required.find((name) => !present.some(([key]) => key === name));
  if (missing !== undefined) throw new DataError(`${tool}: ${missing} must be given`);
  return Object.fromEntries(
    present.map(([name, value]) => [name, admitValue(`${tool}: ${name}`, properties[name], value, files)]),
  );
}

function admitValue(where: string, { kind }: Argument, value: unknown, files: AllowedFiles): unknown {
  switch (kind) {
    case "text":
      return word(where, value);
    case "texts":
      return words(where, value);
    case "values":
      if (typeof value !== "object" || Array.isArray(value))
        throw new DataError(`${where} must be an object, got ${show(value)}`);
      // A value may be negative. It follows its key and "=", so it cannot become a flag.
      words(where, Object.keys(value as object));
      return value;
    case "system":
      return system(word(where, value), files);
    case "topic": {
      const topic = word(where, value);
      return FILE.test(topic) || files.has(topic) ? system(topic, files) : topic;
    }
    case "designs":
      return words(where, value).map((text) => design(text, files));
  }
}

function word(where: string, value: unknown): string {
  if (typeof value === "object") throw new DataError(`${where} must be a string, got ${show(value)}`);
  const text = String(value).trim();
  if (text.startsWith("-")) throw new DataError(`${where} must not start with "-", got ${show(text)}`);
  return text;
}

function words(where: string, value: unknown): string[] {
  if (!Array.isArray(value)) throw new DataError(`${where} must be an array of strings, got ${show(value)}`);
  return value.map((item) => word(where, item));
}

/** Returns the name of a shipped system or the path of a listed file. */
function system(name: string, files: AllowedFiles): string {
  if (protocolIndex.has(name)) return name;
  const listed = files.get(name) ?? [...files.values()].find((path) => path === resolve(name));
  if (listed !== undefined) return listed;
  if (FILE.test(name))
    throw new UsageError(
      `mcp: unknown system ${show(name)}; the user must list a file with --allow at startup`,
    );
  throw unknownName("mcp", "system", name, [...protocolIndex.keys(), ...files.keys()]);
}

/** Checks the system that a design may start with, as in `zab nodes=5`. */
function design(text: string, files: AllowedFiles): string {
  const [first] = text.split(/\s/);
  if (first === "" || first.includes("=")) return text;
  const admitted = system(first, files);
  // A design is split at spaces, so a path that has one cannot replace the protocol's name.
  return /\s/.test(admitted) ? text : admitted + text.slice(first.length);
}
