/** Reads the notation in which `--help` lists JSON fields, and finds the fields that a value lacks. */

/** `any` is a description as it was stated; `leaf` a number, a text, true, false or null. */
export type Shape = "leaf" | "any" | readonly [Shape] | ReadonlyMap<string, Shape>;

/** Whether a name stands for any names: `MEASURE`. */
export const isAnyName = (name: string): boolean => /^[A-Z]+$/.test(name);

/** The first field that a shape has always and a value has not, `rows[2].state`; null may stand for anything. */
export function missingField(value: unknown, shape: Shape, path = ""): string | undefined {
  if (typeof shape === "string") return value === undefined ? path : undefined;
  if (value === null) return undefined;
  if (typeof value !== "object") return path;
  if (!(shape instanceof Map)) {
    if (!Array.isArray(value)) return path;
    return firstOf(value.entries(), ([i, item]) =>
      missingField(item, (shape as readonly [Shape])[0], `${path}[${i}]`),
    );
  }
  const given = value as Readonly<Record<string, unknown>>;
  return firstOf(shape, ([name, inner]) => {
    const names = isAnyName(name) ? Object.keys(given) : [name];
    return firstOf(names, (one) => {
      const at = path === "" ? one : `${path}.${one}`;
      return Object.hasOwn(given, one) ? missingField(given[one], inner, at) : at;
    });
  });
}

function firstOf<T>(items: Iterable<T>, find: (item: T) => string | undefined): string | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Reads a shape as the help prints it. */
export function readShape(text: string): Shape {
  const tokens = text.match(/\{…\}|[{}[\],:]|[\w?]+/g) ?? [];
  let at = 0;
  const take = (wanted: string): boolean => tokens[at] === wanted && at++ >= 0;
  const expect = (wanted: string): void => {
    if (!take(wanted))
      throw new Error(`${wanted} must follow ${tokens[at - 1]}, got ${tokens[at]} in ${text}`);
  };
  const value = (): Shape => {
    if (take("{…}")) return "any";
    if (take("[")) {
      if (take("]")) return ["leaf"];
      const inner = value();
      expect("]");
      return [inner];
    }
    expect("{");
    const fields = new Map<string, Shape>();
    do {
      const name = tokens[at++];
      fields.set(name, take(":") ? value() : "leaf");
    } while (take(","));
    expect("}");
    return fields;
  };
  const whole = value();
  if (at !== tokens.length)
    throw new Error(`shape must end after ${tokens[at - 1]}, got ${tokens[at]} in ${text}`);
  return whole;
}
