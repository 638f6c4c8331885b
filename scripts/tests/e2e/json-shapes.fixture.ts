/** Checks that a command's JSON output has exactly the fields that the manual documents. */

import assert from "node:assert/strict";
import { isAnyName, readShape, type Shape } from "../../../lib/core/json-shape.ts";
import { JSON_SHAPES } from "../../cli/commands/json-shapes.ts";

/** Asserts that a value matches a shape. Null matches any shape. */
function hold(value: unknown, shape: Shape, path: string): void {
  if (shape === "any" || value === null) return;
  if (shape === "leaf") {
    assert.ok(
      typeof value !== "object",
      `${path} must be documented with its fields, got ${JSON.stringify(value)}`,
    );
  } else if (!(shape instanceof Map)) {
    assert.ok(Array.isArray(value), `${path} must be a list`);
    for (const item of value) hold(item, (shape as readonly [Shape])[0], `${path}[]`);
  } else {
    assert.ok(typeof value === "object" && !Array.isArray(value), `${path} must have fields`);
    const given = value as Record<string, unknown>;
    const [only] = shape.keys();
    for (const [name, inner] of Object.entries(given)) {
      const said: string = isAnyName(only) ? only : shape.has(name) ? name : `${name}?`;
      assert.ok(shape.has(said), `${path}.${name} is printed but not documented in json-shapes.ts`);
      hold(inner, shape.get(said) as Shape, `${path}.${said}`);
    }
    for (const name of shape.keys())
      assert.ok(
        isAnyName(name) || name.endsWith("?") || Object.hasOwn(given, name),
        `${path}.${name} is documented in --help but not printed`,
      );
  }
}

/** Asserts that a value matches the `index`-th JSON shape in a command's help. */
export function holdJson(command: string, value: unknown, index = 0): void {
  hold(value, readShape(JSON_SHAPES[command][index][1]), command);
}
