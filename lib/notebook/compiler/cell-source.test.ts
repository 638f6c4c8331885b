import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { prepareCell } from "./cell-source.ts";

slow("expands shorthand properties and changes nothing else", () => {
  const same = (code: string): void => assert.equal(prepareCell(code).code, code);
  assert.equal(prepareCell("f({ a, b: 1, c })").code, "f({ a: a, b: 1, c: c })");
  assert.equal(prepareCell("({ a } = { a })").code, "({ a: a } = { a: a })");
  assert.equal(prepareCell("x = [{ ñ }]; // { a }").code, "x = [{ ñ: ñ }]; // { a }");
  assert.equal(prepareCell("f(() => ({ a,\n  b }))").code, "f(() => ({ a: a,\n  b: b }))");
  same("const { a, b = 1 } = f(); function g({ c }) {} import { d } from 'e';");
  // tslab also skips shorthand with a default, so the assignment would be lost.
  assert.equal(prepareCell("({ a = 1 } = f())").code, "({ a: a = 1 } = f())");
  same("const s = '{ a }'; /* { a } */ type T = { a };");
  same("const = ;;; {{{");
  same("");
});

test("quotes the keys in destructuring patterns", () => {
  assert.equal(prepareCell("({ a: { b }, c: d }) => b").code, '({ "a": { b }, "c": d }) => b');
});

test("blanks out import attributes but not `with` statements", () => {
  const blanked = prepareCell(
    'import a from "a" with { type: "json" };\nexport * from "b" with\n{ c: "d" }\nf({ g })',
  );
  assert.equal(
    blanked.code,
    `import a from "a"${" ".repeat(22)};\nexport * from "b"     \n          \nf({ g: g })`,
  );
  assert.equal(prepareCell("f();\nwith ({ a: 1 }) g()").code, "f();\nwith ({ a: 1 }) g()");
  assert.deepEqual(
    ["for await (const a of b) ;", "async () => { for await (const a of b) ; }"].map(
      (code) => prepareCell(code).awaitsAtTop,
    ),
    [true, false],
  );
});

test("`using` becomes a constant that is disposed of at the end of its block", () => {
  const cell = prepareCell("using a = f();\n{ using b = g(a); h({ b }); }\nusing;\nc = 1");
  assert.equal(
    cell.code,
    "const a = f();\n{ const b = g(a); try { h({ b: b }); } finally { b?.[Symbol.dispose](); }}\nusing;\nc = 1",
  );
  assert.deepEqual(cell.disposables, ["a"]);
});

test("maps columns back to the original source", () => {
  const cell = prepareCell("a;\nf({ ab, c }, d); e\n{ }");
  assert.equal(cell.code, "a;\nf({ ab: ab, c: c }, d); e\n{ }");
  const line = cell.code.split("\n")[1]!;
  const written = "f({ ab, c }, d); e";
  for (const word of ["f", "ab", "c", "d", "e"]) {
    const at = word === "e" ? line.lastIndexOf("e") : line.indexOf(word);
    const expected = word === "e" ? written.lastIndexOf("e") : written.indexOf(word);
    assert.equal(cell.column(2, at + 1), expected + 1, word);
  }
  // A position inside inserted text maps to the end of the original name.
  assert.equal(cell.column(2, line.indexOf(": ab") + 3), written.indexOf("ab") + 3);
  assert.equal(cell.column(1, 1), 1);
  assert.equal(cell.column(3, 3), 3);
});

test("detects a trailing assignment", () => {
  const ends = (code: string): boolean => prepareCell(code).endsInAssignment;
  assert.deepEqual(["a = 1", "f(); a += 1;", "[a, b] = [b, a]", "a ??= 1 // c"].map(ends), [
    true,
    true,
    true,
    true,
  ]);
  assert.deepEqual(["a == 1", "a = 1; a", "let a = 1", "f(a = 1)", "a++", ""].map(ends), [
    false,
    false,
    false,
    false,
    false,
    false,
  ]);
});

test("blanks out `export` before declarations and preserves positions", () => {
  const { code } = prepareCell("export const a = 1; const b = 2;\n/** c */ export async function c() {}\n");
  assert.equal(code, "       const a = 1; const b = 2;\n/** c */        async function c() {}\n");
  const others = 'export default 1;\nexport { d } from "e";\n"export const f";\n';
  assert.equal(prepareCell(others).code, others);
});
