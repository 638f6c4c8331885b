import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../cases.fixture.ts";
import { randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { Freshness } from "./freshness.ts";
import type { WrittenCode } from "./messages.ts";

const notebook = (...sources: readonly string[]): WrittenCode[] =>
  sources.map((source, i) => ({ id: `c${i}`, source }));
const opened = (cells: readonly WrittenCode[], old: readonly string[] = []): Freshness =>
  new Freshness(cells.map((cell) => ({ ...cell, outOfDate: old.includes(cell.id) })));

test("a kernel's earlier runs confirm only the outputs that the page shows", () => {
  const cells = notebook("const a = 1", "const b = 2", "const c = 3");
  const known = opened(cells, ["c0", "c1"]);
  known.caughtUp(cells, [cells[0], cells[1], { id: "c2", source: "const c = 4" }], (id) => id === "c0");
  assert.deepEqual([...known.outOfDate(cells)], ["c1"]);
});

test("an output depends on a cell whose count was cleared, but not on one that has never run", () => {
  const open = (cells: readonly WrittenCode[], unrun: readonly number[]): Freshness =>
    new Freshness(cells.map((cell, i) => ({ ...cell, hasRun: !unrun.includes(i) })));
  const cleared = notebook("let m = 1", "let n = 3 * m", "n * 2");
  assert.deepEqual([...open(cleared, [0, 1]).outOfDate(cleared)], []);
  assert.ok(
    open(cleared, [0, 1])
      .outOfDate(notebook("let m = 9", "let n = 3 * m", "n * 2"))
      .has("c2"),
  );
  for (const added of ["n = 50", "let n = 50"]) {
    const cells = notebook("let n = 3", added, "n * 2");
    const known = open(cells, [1]);
    known.ran(cells, cells[1]);
    assert.ok(known.outOfDate(cells).has("c2"), added);
  }
});

test("editing a parameter invalidates dependent cells until they rerun in order or the edit is undone", () => {
  const before = notebook("let nodes = 5", "const r = run(nodes)", "r.plot()");
  const after = notebook("let nodes = 21", "const r = run(nodes)", "r.plot()");
  const known = opened(before);
  const old = (): string[] => [...known.outOfDate(after)];
  assert.deepEqual([...known.outOfDate(before)], []);
  assert.deepEqual(old(), ["c0", "c1", "c2"]);
  // A common mistake: rerunning only the parameters cell.
  known.ran(after, after[0]);
  assert.deepEqual(old(), ["c1", "c2"]);
  // Rerunning only the chart still plots the old result.
  known.ran(after, after[2]);
  assert.deepEqual(old(), ["c1", "c2"]);
  known.ran(after, after[1]);
  assert.deepEqual(old(), ["c2"]);
  known.ran(after, after[2]);
  assert.deepEqual(old(), []);
  assert.deepEqual([...known.outOfDate(before)], ["c0", "c1", "c2"]);
});

test("rerunning an unchanged cell invalidates nothing, nor does a new cell until it runs", () => {
  const cells = notebook("let a = 1", "a + 1", "2");
  const known = opened(cells);
  known.ran(cells, cells[0]);
  assert.deepEqual([...known.outOfDate(cells)], []);
  const more = [cells[0], { id: "new", source: "a = 7" }, cells[1], cells[2]];
  assert.deepEqual([...known.outOfDate(more)], []);
  known.ran(more, more[1]);
  assert.deepEqual([...known.outOfDate(more)], ["c1"]);
  assert.deepEqual([...known.outOfDate(cells)], [], "after the new cell is removed");
  assert.deepEqual([...known.outOfDate([cells[1], cells[0], cells[2]])], ["c1"]);
});

test("a cell stays out of date if it was saved that way or was edited while it ran", () => {
  const cells = notebook("const a = 1", "const b = a", "b");
  const known = opened(cells, ["c1"]);
  assert.deepEqual([...known.outOfDate(cells)], ["c1"]);
  known.ran(cells, { id: "c1", source: "before" });
  assert.deepEqual([...known.outOfDate(cells)], ["c1"]);
  known.ran(cells, cells[1]);
  assert.deepEqual([...known.outOfDate(cells)], []);
});

/** A cell of a random notebook: its statements and the expression that it displays. */
interface RandomCell {
  readonly code: string;
  readonly shown: string;
}

/**
 * Generates cells that define, capture, shadow, and mutate variables. Each output changes if any of its
 * inputs does.
 */
function randomNotebook(seed: number): RandomCell[] {
  const random = randomStreams(seed).stream("notebook");
  const below = (n: number): number => Math.floor(random.uniform() * n);
  const numbers: string[] = [];
  const lists: string[] = [];
  const functions: string[] = [];
  const pick = (names: readonly string[]): string => names[below(names.length)];
  return Array.from({ length: 20 }, (_, i): RandomCell => {
    const name = `v${i}`;
    const value = numbers.length === 0 ? "1" : pick(numbers);
    const kind = i < 3 ? 0 : below(8);
    const define = (code: string, shown = name): RandomCell => {
      (kind === 3 ? functions : kind === 4 ? lists : numbers).push(name);
      return { code, shown };
    };
    if (kind === 0) return define(`const ${name} = ${i + 2};`);
    if (kind === 1) return define(`const ${name} = 3 * ${value} + ${i};`);
    if (kind === 2) return define(`let ${name} = 0; for (const i of [1, 2]) { ${name} += i * ${value}; }`);
    if (kind === 3)
      return define(`const ${name} = (x) => { const y = x + ${value}; return y; };`, `${name}(5)`);
    if (kind === 4) return define(`const ${name} = [${value}, ${i}];`, `${name}.join()`);
    if (kind === 5 && functions.length > 0) return { code: "", shown: `${pick(functions)}(${i})` };
    if (kind === 6 && lists.length > 0) {
      const list = pick(lists);
      return { code: `${list}.push(${value} * 1.5);`, shown: `${list}.join()` };
    }
    // The function's parameter shadows another cell's variable.
    return {
      code: "",
      shown: `((${value === "1" ? "z" : value}) => ${value === "1" ? "z" : value} + 1)(${i})`,
    };
  });
}

const shownBy = (cells: readonly RandomCell[]): unknown[] =>
  new Function(
    `const out = [];\n${cells.map(({ code, shown }) => `${code}\nout.push(${shown});`).join("\n")}\nreturn out;`,
  )() as unknown[];

/** Changes the value of one constant. */
function withOther(cells: readonly RandomCell[], seed: number, value: number): RandomCell[] {
  const constants = cells.flatMap(({ code }, i) => (/^const v\d+ = [\d.]+;$/.test(code) ? [i] : []));
  const at = constants[seed % constants.length];
  return cells.map((cell, i) =>
    i === at ? { ...cell, code: cell.code.replace(/[\d.]+;/, `${value};`) } : cell,
  );
}

/** Merges every `each` random cells into one notebook cell, including their displayed expressions. */
const written = (cells: readonly RandomCell[], each: number): WrittenCode[] =>
  notebook(
    ...Array.from({ length: Math.ceil(cells.length / each) }, (_, i) =>
      cells
        .slice(i * each, (i + 1) * each)
        .map(({ code, shown }) => `${code}\n[${shown}]`)
        .join(";\n"),
    ),
  );

slow("changing a constant invalidates exactly the cells whose outputs would change", () => {
  let marked = 0;
  for (let seed = 0; seed < cases(200); seed++) {
    const each = 1 + (seed % 3);
    const cells = randomNotebook(seed);
    const changed = withOther(cells, seed, 1000.25);
    const before = shownBy(cells);
    const after = shownBy(changed);
    const others = before.flatMap((value, i) => (value === after[i] ? [] : [`c${Math.floor(i / each)}`]));
    const truth = [...new Set(others)];
    const known = opened(written(cells, each));
    assert.deepEqual([...known.outOfDate(written(changed, each))], truth, `seed ${seed}`);
    marked += truth.length;
  }
  assert.ok(marked > 2 * cases(200) && marked < 15 * cases(200), `${marked}`);
});

/** Runs a cell in a scope shared with earlier cells, and returns its displayed value. */
function runIn(scope: object, { code, shown }: RandomCell): unknown {
  const body = `with (scope) { ${code.replace(/^(?:const|let) /, "")}\nreturn ${shown}; }`;
  return new Function("scope", body)(scope);
}

slow("running out-of-date cells gives the same outputs as running all cells, even with mutation", () => {
  let ran = 0;
  for (let seed = 0; seed < cases(200); seed++) {
    let cells = randomNotebook(seed);
    const names = cells.map((_, i) => `v${i}`);
    const scope = Object.fromEntries([...names, "z"].map((name) => [name, undefined]));
    // The notebook has saved outputs, but the kernel has no variables yet.
    const known = opened(written(cells, 1));
    const shows = shownBy(cells);
    for (let step = 0; step < 3; step++) {
      cells = withOther(cells, seed + 7 * step, 10.5 + step);
      const now = written(cells, 1);
      for (const id of known.toRun(now)) {
        const at = Number(id.slice(1));
        shows[at] = runIn(scope, cells[at]);
        known.ran(now, now[at]);
        ran++;
      }
      assert.deepEqual(shows, shownBy(cells), `seed ${seed}, change ${step}`);
      assert.deepEqual(known.toRun(now), [], "nothing is left to run");
    }
  }
  assert.ok(ran < 3 * 12 * cases(200), `${ran} cells ran; unaffected cells must not rerun`);
});

test("a changed file invalidates the cells that read it and their dependents", () => {
  const cells = notebook('const rows = read("a.csv")', "rows.length", "const b = 2");
  const files = { "a.csv": "1" };
  const known = new Freshness(cells.map((cell, i) => (i === 0 ? { ...cell, files } : cell)));
  assert.deepEqual([...known.outOfDate(cells)], []);
  known.filesChanged({ "a.csv": "2" });
  assert.deepEqual([...known.outOfDate(cells)], ["c0", "c1"]);
  known.ran(cells, { ...cells[0], files: { "a.csv": "2" } });
  assert.deepEqual([...known.outOfDate(cells)], ["c1"]);
  known.filesChanged({ "a.csv": "1" });
  known.ran(cells, cells[1]);
  assert.deepEqual(
    [...known.outOfDate(cells)],
    ["c0", "c1"],
    "restoring the file's old contents counts as another change",
  );
});

test("editing one parameter does not invalidate cells that read only the others", () => {
  const before = notebook("let nodes = 5; // how many\nlet rate = 10;", "nodes", "rate");
  const after = notebook("let nodes = 5; // so many\nlet rate = 20;", "nodes", "rate");
  assert.deepEqual([...opened(before).outOfDate(after)], ["c0", "c2"]);
});

/** Returns the cells to run before the last one, each with the name for which it is needed. */
const neededByLast = (known: Freshness, cells: readonly WrittenCode[]): string[] =>
  [...known.needed(cells, new Set([`c${cells.length - 1}`]))].map((pair) => pair.join(" "));

test("a cell needs the cells that supply its names, until the kernel has run them", () => {
  const cells = notebook(
    "let n = 5",
    "const other = 1",
    "const list = [n]",
    "list.push(2); 0",
    "list.length",
  );
  const known = opened(cells);
  assert.deepEqual(neededByLast(known, cells), ["c0 n", "c2 list", "c3 list"]);
  known.ran(cells, cells[0]);
  assert.deepEqual(neededByLast(known, cells), ["c2 list", "c3 list"]);
  for (const cell of cells.slice(2)) known.ran(cells, cell);
  assert.deepEqual(neededByLast(known, cells), []);
  known.kernelStarted();
  assert.deepEqual(neededByLast(known, cells), ["c0 n", "c2 list", "c3 list"]);
});

test("an edited cell that has run is only marked, unless it now defines a missing name", () => {
  const cells = notebook("let n = 5", "n");
  const known = opened(cells);
  known.ran(cells, cells[0]);
  assert.deepEqual(neededByLast(known, notebook("let n = 6", "n")), []);
  assert.deepEqual(neededByLast(known, notebook("let n = 5; let m = 1", "n + m")), ["c0 m"]);
});

test("a cell that has run is needed again if a needed cell would overwrite its variable", () => {
  const cells = notebook("let a = 1; let b = 1", "let a = 2", "a + b");
  const known = opened(cells);
  known.ran(cells, cells[1]);
  assert.deepEqual(neededByLast(known, cells), ["c0 b", "c1 a"]);
});

test("a cell needs the types that it names, and a formula needs the systems above it", () => {
  const typed = notebook("type Id<T> = T", "interface Row { id: Id<1> }", "const rows: Row[] = []");
  assert.deepEqual(neededByLast(opened(typed), typed), ["c0 Id", "c1 Row"]);
  const cells = notebook('const pool = simulation("pool", { size: 1 }, f)', 'formula("a", "wait = size")');
  const known = opened(cells);
  assert.deepEqual(neededByLast(known, cells), ["c0 simulation"]);
  assert.deepEqual(neededByLast(known, [cells[0], { id: "c1", source: "1 + 1" }]), []);
  known.ran(cells, cells[0]);
  assert.deepEqual(neededByLast(known, cells), []);
});

test("a failed cell is out of date and still needed, until it succeeds", () => {
  const cells = notebook("const a = 1", "const b = a", "b");
  const known = opened(cells);
  known.ran(cells, { ...cells[1], ok: false });
  assert.deepEqual([...known.outOfDate(cells)], ["c1"]);
  assert.deepEqual(known.toRun(cells), ["c0", "c1"]);
  assert.deepEqual(neededByLast(known, cells), ["c0 a", "c1 b"]);
  for (const cell of cells.slice(0, 2)) known.ran(cells, cell);
  assert.deepEqual([...known.outOfDate(cells)], []);
  known.ran(cells, { ...cells[1], ok: false });
  assert.deepEqual(neededByLast(known, cells), [], "the kernel still has the variable of the earlier run");
});

test("a cell needs the cells that mutate its variables through a function or an alias", () => {
  const neededBy = (...sources: readonly string[]): string[] => {
    const cells = notebook(...sources);
    return [
      ...opened(cells)
        .needed(cells, new Set([`c${cells.length - 1}`]))
        .keys(),
    ];
  };
  const list = "const xs = [1]; function add(v: number) { xs.push(v); }";
  assert.deepEqual(neededBy(list, "add(7)", "xs.length", "xs"), ["c0", "c1"]);
  assert.deepEqual(neededBy(`${list}; const twice: F = () => [1, 2].map(add)`, "twice()", "xs"), [
    "c0",
    "c1",
  ]);
  assert.deepEqual(neededBy("const a = { b: {} }", "const c = a.b", "c.n = 9", "c", "a"), ["c0", "c1", "c2"]);
  assert.deepEqual(neededBy("const a = {}", "const b = a; b.n = 9", "a"), ["c0", "c1"]);
  assert.deepEqual(neededBy("let n = 1", "let m = n; m++", "n"), ["c0"]);
  assert.deepEqual(neededBy("const a = {}; function f() { print(a); }", "f()", "a"), ["c0"]);
});

test("calling a function that mutates a list outdates its readers, and a rerun recreates the list first", () => {
  const cells = notebook("const xs = [1]; const add = (v) => xs.push(v)", "add(7)", "xs.length");
  const known = new Freshness([]);
  for (const at of [0, 2, 1]) known.ran(cells, cells[at]);
  assert.deepEqual([...known.outOfDate(cells)], ["c2"]);
  assert.deepEqual(known.toRun(cells), ["c2"]);
  assert.deepEqual(known.toRun(cells, new Set(["c1"])), ["c0", "c1"]);
});

test("a system that is used by its name outdates its studies", () => {
  const cells = (n: number) =>
    notebook(`let n = ${n}`, 'simulation("mine", {}, () => n)', 'scenario("mine")', "1");
  assert.deepEqual([...opened(cells(3)).outOfDate(cells(7))], ["c0", "c1", "c2"]);
});

slow("after any single runs, an unmarked cell shows what it would after running all cells", () => {
  for (let seed = 0; seed < cases(200); seed++) {
    const cells = [...randomNotebook(seed), { code: "const v0 = 0.5;", shown: "v0" }];
    const scope = Object.fromEntries([...cells.map((_, i) => `v${i}`), "z"].map((name) => [name, undefined]));
    const now = written(cells, 1);
    const known = new Freshness([]);
    const random = randomStreams(seed).stream("runs");
    const shows: unknown[] = [];
    const run = (at: number): void => {
      shows[at] = runIn(scope, cells[at]);
      known.ran(now, now[at]);
    };
    for (const at of cells.keys()) run(at);
    assert.equal(known.outOfDate(now).size, 0);
    const right = [...shows];
    for (let step = 0; step < 8; step++) run(random.integer(cells.length));
    const old = known.outOfDate(now);
    assert.deepEqual(
      now.filter(({ id }, at) => shows[at] !== right[at] && !old.has(id)),
      [],
      `seed ${seed}`,
    );
    for (const id of known.toRun(now)) run(Number(id.slice(1)));
    assert.deepEqual([shows, known.toRun(now)], [right, []], `seed ${seed}`);
  }
});

test("a variable that no cell defines anymore marks its reader, unlike a repeated import or an export", () => {
  const cells = notebook(
    'import { f } from "a"; let r = 1',
    "f(r)",
    'import { f, g } from "a"; await r.export(); 1',
  );
  const known = new Freshness([]);
  for (const at of [0, 1, 2, 1, 2]) known.ran(cells, cells[at]);
  assert.deepEqual([...known.outOfDate(cells)], []);
  const renamed = notebook("let s = 1", "f(r)");
  for (const cell of renamed) known.ran(renamed, cell);
  assert.deepEqual([...known.outOfDate(renamed)], ["c1"]);
});
