/** Detects changes that a script makes to the input of a chart after the chart was drawn. */

/** Appends the keys and values within plain data. A function or an instance gives a value that equals no other. */
function flatten(value: unknown, parts: unknown[], seen: Set<unknown>): unknown[] {
  parts.push(value);
  if (Object(value) !== value || seen.has(value)) return parts;
  seen.add(value);
  if (Array.isArray(value) || value instanceof Float64Array)
    for (const item of value) flatten(item, parts, seen);
  else if (Object.getPrototypeOf(value) === Object.prototype)
    for (const item of Object.entries(value as object).flat()) flatten(item, parts, seen);
  else parts.push(Symbol());
  return parts;
}

/** Returns a function that tells whether the input may have changed since this call. */
export function watchInput(input: unknown): () => boolean {
  const before = flatten(input, [], new Set());
  return () => {
    const now = flatten(input, [], new Set());
    return now.length !== before.length || now.some((part, i) => !Object.is(part, before[i]));
  };
}
