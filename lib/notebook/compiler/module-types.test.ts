/** Checks that stripping a module preserves its exported types. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codePath } from "../../files/package-paths.ts";
import { loadCompiler } from "../../runs/code/compiler.ts";
import { typesOfLibrary } from "./library-types.ts";
import { moduleTypes } from "./module-types.ts";

const compiler = loadCompiler();
const folder = mkdtempSync(join(tmpdir(), "protolab-types-"));
after(() => rmSync(folder, { recursive: true }));

test("keeps exported types and the code that unannotated types are inferred from", () => {
  const types = moduleTypes(
    compiler,
    "x.ts",
    `import { needed, Shape } from "./a.ts";
import { hidden } from "./b.ts";
import "./c.ts";
/** Twice. */
export function twice(x: number, by: Shape = hidden()): number { return hidden(x, by); }
export function inferred(x: number) { return needed(x); }
export const arrow = (x: number): string => { return hidden(x); };
const table = { a: 1 };
export const all = { twice, arrow } as const;
const unseen = hidden();
export type Key = keyof typeof table;
function over(x: string): string;
function over(x: number): number;
function over(x: unknown): unknown { return hidden(x); }
export { over as both };
export class Box<T> {
  readonly #inner: T = hidden();
  private secret(): void { hidden(); }
  open: boolean = hidden();
  constructor(inner: T) { this.#inner = inner; }
  get inner(): T { return this.#inner; }
}
hidden();
`,
  );
  assert.equal(
    types,
    `import { needed, Shape } from "./a.ts";
/** Twice. */
export function twice(x: number, by: Shape = null!): number {}
export function inferred(x: number) { return needed(x); }
export const arrow = (x: number): string => {};
const table = { a: 1 };
export const all = null! as { readonly twice: typeof twice, readonly arrow: typeof arrow };
export type Key = keyof typeof table;
function over(x: string): string;
function over(x: number): number;
function over(x: unknown): unknown {}
export { over as both };
export class Box<T> {
  readonly #inner;
  private secret;
  open: boolean = null!;
  constructor(inner: T) {}
  get inner(): T {}
}
export {};
`,
  );
});

test("strips each version of a library source once, and passes other files through", async () => {
  const file = join(folder, "kept", "types.json");
  const inside = codePath("lib/notebook/made-up.ts").replaceAll("\\", "/");
  const source = "export function f(): number { return 1; }\n";
  let made = 0;
  const reader = () =>
    typesOfLibrary(() => {
      made++;
      return compiler;
    }, file);
  const types = reader()(inside, () => source);
  assert.match(types ?? "", /^export function f\(\): number \{\}\n/);
  while (!existsSync(file)) await new Promise((saved) => setTimeout(saved, 5));
  assert.equal(
    reader()(inside, () => source),
    types,
  );
  assert.equal(made, 1);
  assert.match(reader()(inside, () => source.replace("number", "1")) ?? "", /f\(\): 1 \{\}/);
  assert.equal(made, 2);
  for (const path of ["/elsewhere/made-up.ts", inside.replace(".ts", ".d.ts")])
    assert.equal(
      reader()(path, () => source),
      source,
    );
});
