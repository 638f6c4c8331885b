/** Parses the notation that `--help` uses for JSON fields, and checks a value for missing fields. */

/**
 * The expected structure of a JSON value. `leaf` is a number, string, boolean, or null. `any` is not checked
 * further.
 */
export type Shape = "leaf" | "any" | readonly [Shape] | ReadonlyMap<string, Shape>;

/** Whether a field name is a placeholder for arbitrary keys. Placeholders are uppercase, like `MEASURE`. */
export const isAnyName = (name: string): boolean => /^[A-Z]+$/.test(name);

/**
 * Returns the path of the first field that the value lacks, such as `rows[2].state`. Null matches any shape.
 */
export function missingField(value: unknown, shape: Shape, path = ""): string | undefined {
  if (typeof shape === "string") return value === undefined ? path : undefined;
  if (value === null) return undefined;
  if (typeof value !== "object") return path;
  if (!(shape instanceof Map)) {
    if (!Array.isArray(value)) return path;
    return firstDefined(value.entries(), ([i, item]) =>
      missingField(item, (shape as readonly [Shape])[0], `${path}[${i}]`),
    );
  }
  const given = value as Readonly<Record<string, unknown>>;
  return firstDefined(shape, ([name, inner]) => {
    const names = isAnyName(name) ? Object.keys(given) : [name];
    return firstDefined(names, (one) => {
      const at = path === "" ? one : `${path}.${one}`;
      return Object.hasOwn(given, one) ? missingField(given[one], inner, at) : at;
    });
  });
}

function firstDefined<T>(items: Iterable<T>, find: (item: T) => string | undefined): string | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Parses a shape such as `{ seed, rows: [{ state }] }`. */
export function readShape(text: string): Shape {
  const tokens = text.match(/\{…\}|[{}[\],:]|[\w?]+/g) ?? [];
  let at = 0;
  const accept = (wanted: string): boolean => tokens[at] === wanted && at++ >= 0;
  const expect = (wanted: string): void => {
    if (!accept(wanted))
      throw new Error(`${wanted} must follow ${tokens[at - 1]}, got ${tokens[at]} in ${text}`);
  };
  const value = (): Shape => {
    if (accept("{…}")) return "any";
    if (accept("[")) {
      if (accept("]")) return ["leaf"];
      const inner = value();
      expect("]");
      return [inner];
    }
    expect("{");
    const fields = new Map<string, Shape>();
    do {
      const name = tokens[at++];
      fields.set(name, accept(":") ? value() : "leaf");
    } while (accept(","));
    expect("}");
    return fields;
  };
  const whole = value();
  if (at !== tokens.length)
    throw new Error(`shape must end after ${tokens[at - 1]}, got ${tokens[at]} in ${text}`);
  return whole;
}
