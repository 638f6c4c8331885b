import assert from "node:assert/strict";
import { test } from "node:test";
import { SourceHints } from "./source.ts";

const mentioned = (source: string): string[] =>
  new SourceHints(source)
    .mentions(false)
    .map(({ name, info, isCertain }) => `${name} ${info.kind} ${info.dimension}${isCertain ? "" : "?"}`);

test("quantities come from calls, and never from comments, strings, or patterns", () => {
  const source = `function (sim) {
    // sim.count("comment")
    const text = \`a
      sim.count("text")\`, slashes = /\\/\\//; sim.count(pick(1, 2) ? 'hits' : \`misses\`);
    this.sim.record(
      "wait", sim.now - start(a, b));
    sim.record("isLate", sim.now - start > 1);
    console.count("printed");
  }`;
  assert.deepEqual(mentioned(source), [
    "hits count one",
    "misses count one",
    "wait sample time",
    "isLate sample one",
    "printed count one?",
  ]);
});

test("a call is uncertain if the user's code has a method of that name", () => {
  for (const own of [
    "class A { count(x) {} }",
    "a = { count: (x) => 1 }",
    'a = { count: __name(() => 1, "count") }',
  ])
    assert.deepEqual(mentioned(`${own}; s.count("n")`), ["n count one?"], own);
  assert.deepEqual(mentioned('a = { count: 3 }; s.count("n")'), ["n count one"]);
});

test("a generator's call is rejected only if it is a whole statement", () => {
  const check = (body: string) =>
    new SourceHints(`function* job(x) {}\nfunction* all() { ${body} }`).rejectBareCalls("m");
  for (const body of ["job(f(g(h(i(1)))))", "a = 1\njob()\nb = 2", "if (a) job(); else b()"])
    assert.throws(() => check(body), /job\(…\) has no effect/, body);
  for (const body of [
    "yield* job();",
    "spawn(job());",
    "a.job();",
    "each((job) => { job(); });",
    "`;job();`",
  ])
    check(body);
});

test("failures and abilities need a call", () => {
  const hints = new SourceHints('(s) => { s.sleep(1); test.fail(); log(".send(") }');
  assert.deepEqual([hints.mayFail(), hints.mayNeed("hasNodes")], [false, false]);
  const failing = new SourceHints("(s) => { s.sleep(1); s?.fail(); s.send(1) }");
  assert.deepEqual([failing.mayFail(), failing.mayNeed("hasNodes")], [true, true]);
});
