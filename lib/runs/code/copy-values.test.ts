/** Checks that the copy of a function returns what the original does, whatever it has captured. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { AliasTable } from "../../core/random/alias-table.ts";
import { makeProtocol } from "../../protocols/define-protocol.ts";
import { slow } from "../../slow.fixture.ts";
import { loadProtocol } from "./load-protocol.ts";
import { protocolCode } from "./protocol-code.ts";

const codeOf = (read: () => unknown): ReturnType<typeof protocolCode> =>
  protocolCode(
    makeProtocol({ name: "copy", boot: () => ({}), request() {}, messages: {}, rules: { read } } as never),
  );

/** Returns a function that calls `read` as each run on a worker would. */
function copyOf(read: () => unknown): () => unknown {
  const code = codeOf(read);
  assert.ok("text" in code, JSON.stringify(code));
  return () => (loadProtocol(code.text).protocol.rules as { read(): unknown }).read();
}

slow("data keeps its types, cycles, and shared parts", () => {
  const bytes = new Float64Array([0.1, 0.2, 0.3]);
  const ring: { next?: object } = {};
  ring.next = ring;
  const data = {
    numbers: [Number.NaN, -0, 0, Number.NEGATIVE_INFINITY, 2n ** 70n, undefined, null, "\u2028\n// values: "],
    graph: new Map([[[1], new Set([ring])]]),
    views: [bytes, bytes.subarray(1), Buffer.from("ab"), new DataView(bytes.buffer)],
    others: [new Date(5), /a/giu, Object.assign(Object.create(null), { a: 1 }), Object.assign([], { 3: 1 })],
    symbols: [Symbol.for("shared"), Symbol.iterator],
    frozen: Object.freeze([1]),
  };
  const weak = new WeakMap([[ring, { weight: 3 }]]);
  const copy = copyOf(() => data)() as typeof data;
  assert.deepEqual(copy, data);
  assert.notEqual(copy, data);
  assert.equal(copy.views[0].buffer, copy.views[1].buffer);
  assert.ok(Object.isFrozen(copy.frozen));
  assert.equal(copyOf(() => weak.get(ring.next as object)?.weight)(), 3);
  let chain: { next: object } | null = null;
  for (let i = 0; i < 20_000; i++) chain = { next: chain as never };
  assert.equal(copyOf(() => chain !== null)(), true);
});

slow(
  "classes keep their methods, parents, and static values, and their initializers do not run again",
  () => {
    const effects: string[] = [];
    class Link {
      static scale = effects.push("static");
      delay: number;
      constructor(delay: number) {
        this.delay = delay;
      }
      get cost(): number {
        return this.delay * Link.scale;
      }
      *[Symbol.iterator](): Generator<number> {
        yield this.cost;
      }
    }
    class Slow extends (effects.push("parent") ? Link : Link) {
      override get cost(): number {
        return super.cost + 1;
      }
    }
    class Counter {
      #count = 5;
      next = (): number => ++this.#count;
    }
    Link.scale = 10;
    const link = new Slow(2);
    const table = new AliasTable([1, 2]);
    const read = () => [
      ...link,
      ...new Slow(3),
      link instanceof Link,
      table instanceof AliasTable,
      new Counter().next(),
    ];
    assert.deepEqual(copyOf(read)(), [21, 31, true, true, 6]);
    assert.deepEqual(effects, ["static", "parent"]);
  },
);

test("functions see the arguments of their own factory call, and ignore variables that they shadow", () => {
  const times = (factor: number) => (x: number) => x * factor;
  const double = times(2);
  const triple = times(3);
  const pending = Promise.resolve();
  const key = "half";
  const { max } = Math;
  const methods = {
    [key](x: number) {
      return x / 2;
    },
  };
  const read = (): unknown => [double(1), triple(1), [4].map((pending) => max(pending, 1)), methods[key](1)];
  assert.deepEqual(copyOf(read)(), [2, 3, [4], 0.5]);
  assert.deepEqual(
    codeOf(() => pending),
    { reason: "pending uses a Promise" },
  );
});

test("a function gets the environment variables and globals that it names, and no others", (t) => {
  t.after(() => ["COPY_DELAY", "COPY_OTHER"].map((name) => delete process.env[name]));
  Object.assign(process.env, { COPY_DELAY: "5", COPY_OTHER: "unrelated" });
  const read = (): unknown => [process.env["COPY_DELAY"], process.argv.length];
  const copy = copyOf(read);
  assert.doesNotMatch(JSON.stringify(codeOf(read)), /unrelated/);
  process.env["COPY_DELAY"] = "6";
  assert.deepEqual(copy(), ["5", process.argv.length]);
  assert.ok("reason" in codeOf(() => Object.keys(process.env)));
});

test("every run starts from the copied values, however it modifies them", () => {
  let count = 3;
  const step = () => ++count;
  const seen = { lists: [[0]], typed: new Int8Array(1), map: new Map() };
  const change = <T>(value: T, by: (value: T) => unknown): unknown => by(value);
  for (const [read, expected] of [
    [() => step() + count, 8],
    [() => change(seen.lists[0], (list) => list.push(1)), 2],
    [() => change(seen.typed, (typed) => ++typed[0]), 1],
    [() => change(seen.map, (map) => map.set(map.size, 0).size), 1],
  ] as const) {
    const copy = copyOf(read);
    assert.deepEqual([copy(), copy()], [expected, expected]);
  }
  assert.equal(count, 3);
});

test("values that would change their meaning are not copied", () => {
  const counter =
    (count = 0) =>
    () =>
      ++count;
  class Secret {
    #value = 1;
    read(): number {
      return this.#value;
    }
    reader(): () => unknown {
      return () => this;
    }
  }
  const a = counter();
  const b = counter();
  const values = [
    new Secret(),
    new Secret().reader(),
    () => a() + b(),
    new URL("file:///"),
    a.bind(null),
    [1].keys(),
  ];
  for (const value of values) assert.ok("reason" in codeOf(() => value), String(value));
});

test("private methods, and variables that two calls of a factory made, are not copied", () => {
  class Cost {
    #unit(): number {
      return 1;
    }
    read(): number {
      return this.#unit();
    }
  }
  const cost = new (class extends Cost {})();
  const cell = (first: number) => {
    let value = first;
    return { add: () => value++, get: () => value };
  };
  const { add } = cell(1);
  const { get } = cell(1);
  const one = cell(1);
  assert.match(JSON.stringify(codeOf(() => cost.read())), /cost uses an object with private/);
  assert.match(JSON.stringify(codeOf(() => add() + get())), /several variables named value/);
  assert.equal(copyOf(() => one.add() + one.get())(), 3);
});

test("a table is built once, and only its changed rows are built again", () => {
  let next = 0;
  const rows: Record<string, number>[] = [{ at: 0 }, { at: Number.NaN }, Object.freeze({ at: 2 })];
  const byKey = new Map(rows.map((row, i) => [i, row]));
  const copy = copyOf(() => [rows, byKey, next++]) as () => [typeof rows, typeof byKey, number];
  const [first] = copy();
  assert.equal(copy()[0], first);
  for (const change of [{ at: 5 }, { added: 1 }]) {
    Object.assign(copy()[0][0], change);
    const [again, index, cursor] = copy();
    assert.deepEqual([again, cursor, Object.isFrozen(again[2])], [rows, 0, true]);
    assert.deepEqual([again[1] === first[1], index.get(0) === again[0]], [true, true]);
  }
});
