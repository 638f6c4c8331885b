/** Formats values like Node's console, for use in a browser. */

const DEEPEST = 3;
const MOST = 100;

function inspected(value: unknown, depth: number): string {
  if (typeof value === "string") return JSON.stringify(value).replace(/^"([^'\\]*)"$/, "'$1'");
  if (typeof value === "function") return `[Function: ${value.name || "(anonymous)"}]`;
  if (value === null || typeof value !== "object")
    return typeof value === "bigint" ? `${value}n` : String(value);
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  const inner = (one: unknown): string => inspected(one, depth + 1);
  const isList = Array.isArray(value) || ArrayBuffer.isView(value) || value instanceof Set;
  const name = value.constructor?.name ?? "Object";
  if (depth >= DEEPEST) return `[${name}]`;
  const parts = isList
    ? [...(value as Iterable<unknown>)].slice(0, MOST).map(inner)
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
export const printed = (values: readonly unknown[]): string =>
  values.map((value) => (typeof value === "string" ? value : inspected(value, 0))).join(" ");
