import assert from "node:assert/strict";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { checkUnderKernelCompiler, withoutTypedBodies } from "./check.fixture.ts";
import { loadKernelTypeScript } from "./typescript.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "protolab-check-")));
after(() => rmSync(folder, { recursive: true }));

test("reports features that the kernel's compiler lacks, and strict-mode errors", () => {
  const path = join(folder, "newer.ts");
  writeFileSync(
    path,
    'export const a = [3, 1].values().toArray();\nexport const f = (x) => x;\nexport const b: number = "x";\nimport "./other.ts";\n',
  );
  writeFileSync(join(folder, "other.ts"), "export const group = Promise.try((x) => x, 1);\n");
  const found = checkUnderKernelCompiler(path);
  assert.deepEqual(
    found
      .map(({ file, line, code }) => `${file.endsWith("other.ts") ? "other" : "newer"}:${line} ${code}`)
      .sort((a, b) => (a < b ? -1 : 1)),
    ["newer:1 2339", "newer:2 7006", "newer:3 2322", "other:1 2339", "other:1 7006"],
  );
});

test("only bodies that determine no type are left out, and a syntax error is kept", () => {
  const checked = (text: string): string => withoutTypedBodies(loadKernelTypeScript(), "one.ts", text);
  const inferred = "const g = () => [2].toSorted();";
  assert.equal(
    checked(`function f(): number {\n  return 1;\n}\n${inferred}`),
    `function f(): number { throw 0; \n\n}\n${inferred}`,
  );
  const newerSyntax = "function f(): void { using file = open(); }";
  assert.equal(checked(newerSyntax), newerSyntax);
});
