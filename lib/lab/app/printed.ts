/** Formats values like Node's console, for use in a browser. */

const MAX_DEPTH = 3;
const MAX_ITEMS = 100;

function inspect(value: unknown, depth: number): string {
  if (typeof value === "string") return JSON.stringify(value).replace(/^"([^'\\]*)"$/, "'$1'");
  if (typeof value === "function") return `[Function: ${value.name || "(anonymous)"}]`;
  if (value === null || typeof value !== "object")
    return typeof value === "bigint" ? `${value}n` : String(value);
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  const inner = (one: unknown): string => inspect(one, depth + 1);
  const isList = Array.isArray(value) || ArrayBuffer.isView(value) || value instanceof Set;
  const name = value.constructor?.name ?? "Object";
  if (depth >= MAX_DEPTH) return `[${name}]`;
  const parts = isList
    ? [...(value as Iterable<unknown>)].slice(0, MAX_ITEMS).map(inner)
    : value instanceof Map
      ? [...value].map(([key, one]) => `${inner(key)} => ${inner(one)}`)
      : Object.entries(value).map(
          ([key, one]) => `${/^[\w$]+$/.test(key) ? key : `'${key}'`}: ${inner(one)}`,
        );
  const [open, close] = isList && !(value instanceof Set) ? ["[", "]"] : ["{", "}"];
  const before = name === "Object" || name === "Array" ? "" : `${name} `;
  return parts.length === 0 ? `${before}${open}${close}` : `${before}${open} ${parts.join(", ")} ${close}`;
}

/** Formats the arguments of one `console.log` call. */
export const formatLogLine = (values: readonly unknown[]): string =>
  values.map((value) => (typeof value === "string" ? value : inspect(value, 0))).join(" ");
