/** Builds the JSON schemas of the MCP tools and explains why arguments do not match them. */
import type { ErrorObject } from "ajv";
import { show, unknownName } from "../../../lib/core/errors.ts";

const STRING = { type: "string", maxLength: 1000 };
/**
 * Schema of a setting's value. The length limit is high because a setting may hold a whole table or JSON
 * document.
 */
const LONG_STRING = { type: "string", maxLength: 100_000 };
const LIST = { type: "array", maxItems: 100 };
const OBJECT = { type: "object", maxProperties: 200, propertyNames: { maxLength: 200 } } as const;

/** JSON schema of each kind of argument. */
const SCHEMAS = {
  text: STRING,
  textOrNumber: { ...STRING, type: ["string", "number"] },
  texts: { ...LIST, items: STRING },
  values: { ...OBJECT, additionalProperties: { ...LONG_STRING, type: ["string", "number", "boolean"] } },
  /** The name of a protocol or product. */
  system: STRING,
  /** One or more names of protocols or products, separated by commas. */
  systems: STRING,
  /** Search words, or the name of a system. */
  topic: STRING,
  /** Strings of settings, each of which may start with the name of a system. */
  designs: { ...LIST, items: LONG_STRING },
} as const;

export interface Argument {
  readonly kind: keyof typeof SCHEMAS;
  readonly description: string;
}

export interface Signature {
  readonly properties: Readonly<Record<string, Argument>>;
  readonly required?: readonly string[];
}

export const argumentOfKind =
  (kind: Argument["kind"]) =>
  (description: string): Argument => ({ kind, description });

/** Builds a tool's input schema. The description of a system includes the user's own protocols. */
export function schemaOf(
  { properties, required = [] }: Signature,
  ownProtocols: readonly string[],
): Record<string, unknown> {
  const own = ownProtocols.length === 0 ? "" : `; or one of the user's protocols: ${ownProtocols.join(", ")}`;
  const schemas = Object.entries(properties).map(([name, { kind, description }]) => [
    name,
    { ...SCHEMAS[kind], description: kind.startsWith("system") ? description + own : description },
  ]);
  return { ...OBJECT, properties: Object.fromEntries(schemas), required, additionalProperties: false };
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: "a string",
  array: "an array of strings",
  object: "an object",
  "string,number": "a string or number",
  "string,number,boolean": "a string, number, or boolean",
};

/**
 * Rewrites an Ajv error so that the message names the argument. Ajv must run with its `verbose` option, which
 * includes the invalid value in the error.
 */
export function explain(error: ErrorObject, { properties }: Signature): string {
  const { keyword, params, data } = error;
  const path = error.instancePath.slice(1).replace(/\/(\d+)$/, "[$1]") || "arguments";
  const name = `${error.propertyName === undefined ? "" : "a name in "}${path.replace("/", ".")}`;
  const tooMany = (unit: string, count: number): string =>
    `${name} must have at most ${params["limit"]} ${unit}, got ${count}`;
  switch (keyword) {
    case "type":
      return `${name} must be ${TYPE_NAMES[String(params["type"])]}, got ${show(data)}`;
    case "required":
      return `${params["missingProperty"]} must be given`;
    case "additionalProperties":
      return unknownName("mcp", "argument", params["additionalProperty"], Object.keys(properties)).problem;
    case "maxLength":
      return tooMany("characters", (data as string).length);
    case "maxItems":
      return tooMany("items", (data as unknown[]).length);
    case "maxProperties":
      return tooMany("entries", Object.keys(data as object).length);
    default:
      return `${name} ${error.message}`;
  }
}
