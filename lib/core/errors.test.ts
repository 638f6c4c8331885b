import assert from "node:assert/strict";
import { test } from "node:test";
import {
  checkNames,
  DataError,
  DomainError,
  EngineError,
  nearest,
  orElse,
  problemOf,
  REJECTIONS,
  show,
  succeeds,
  UnstableError,
  UsageError,
  unknownName,
  ViolationError,
} from "./errors.ts";

test("nearest tolerates case, a typo, or a transposition, but not an unrelated name", () => {
  assert.equal(nearest("lamda", ["lambda", "mu"]), "lambda");
  assert.equal(nearest("Raft", ["raft", "paxos"]), "raft");
  assert.equal(nearest("papyload", ["payload", "rate"]), "payload");
  assert.equal(nearest("ndoes", ["nodes", "modes"]), "nodes");
  assert.equal(nearest("zzzzzz", ["raft", "paxos"]), undefined);
  assert.equal(nearest("x", []), undefined);
});

test("the error for an unknown name lists the known ones", () => {
  assert.throws(() => checkNames("mm1", "parameter", ["lamda"], ["lambda", "mu"]), {
    name: "UsageError",
    message: 'mm1: unknown parameter "lamda" (known: lambda, mu; did you mean lambda?)',
  });
  assert.throws(() => checkNames("mm1", "parameter", ["__proto__"], ["lambda"]), {
    message: 'mm1: unknown parameter "__proto__" (known: lambda)',
  });
  checkNames("mm1", "parameter", ["lambda"], ["lambda"]);
});

test("show formats values as a user would write them", () => {
  assert.equal(show("a"), '"a"');
  assert.equal(show(-0), "-0");
  assert.equal(show(5n), "5n");
  assert.equal(show(undefined), "undefined");
  assert.equal(show(null), "null");
  assert.equal(show({ a: 1 }), '{"a":1}');
  assert.equal(show([1, 2]), "[1,2]");
  assert.ok(show("x".repeat(1000)).length < 70);
});

test("a name that is not a string is reported like any other unknown name", () => {
  const many = Array.from({ length: 40 }, (_, i) => `name${i}`);
  for (const known of [["raft"], many])
    for (const name of [5, null, undefined])
      assert.match(
        unknownName("study", "protocol", name as never, known).message,
        new RegExp(`^study: unknown protocol ${name} \\(known: `),
      );
});

test("an error's stack reaches a caller that is 30 frames away", () => {
  const deep = (frames: number, make: () => Error): Error => (frames === 0 ? make() : deep(frames - 1, make));
  const outermost = (make: () => Error): string => deep(30, make).stack ?? "";
  const domain = () => new DomainError("no");
  const usage = () => new UsageError("no");
  const limit = Error.stackTraceLimit;
  for (const make of [domain, usage]) assert.match(outermost(make), /outermost/);
  assert.equal(Error.stackTraceLimit, limit);
});

test("an error has its location and its problem as fields", () => {
  const fieldsOf = ({ where, line, problem }: DataError | DomainError | UsageError) => [where, line, problem];
  assert.deepEqual(fieldsOf(new DomainError("mm1: rate must be > 0: got 0.15000000000000002")), [
    "mm1",
    undefined,
    "rate must be > 0: got 0.15",
  ]);
  assert.deepEqual(fieldsOf(new DataError("C:\\a.csv:12: no rows")), ["C:\\a.csv", 12, "no rows"]);
  assert.deepEqual(fieldsOf(new UsageError('got "a: b"')), ["", undefined, 'got "a: b"']);
  assert.equal(unknownName("mm1", "input", "z", []).problem, 'unknown input "z" (known: none)');
  assert.deepEqual(Object.keys(new DomainError("a: b")), ["name"]);
});

test("a location that is given separately starts the message, whatever it contains", () => {
  const cause = new Error("first");
  const error = new DataError("no cells", { where: "Lesson 1: queues.ipynb", line: 3, cause });
  assert.equal(error.message, "Lesson 1: queues.ipynb:3: no cells");
  assert.deepEqual([error.where, error.line, error.cause], ["Lesson 1: queues.ipynb", 3, cause]);
  assert.equal(new UsageError("no seed", { where: "run" }).message, "run: no seed");
  assert.deepEqual([error, new Error("a: b"), 5].map(problemOf), ["no cells", "a: b", "5"]);
});

test("a violation names its invariant or claim", () => {
  const error = new ViolationError("locks", { kind: "claim", name: "holder of lock 3" }, "must stay 1");
  assert.equal(error.message, "locks: claim holder of lock 3 must stay 1");
  assert.deepEqual([error.name, error.broken.name], ["DomainError", "holder of lock 3"]);
});

test("only an error of an expected class gives the fallback", () => {
  const reject = (): number => {
    throw new UnstableError("mm1: unstable");
  };
  assert.deepEqual([orElse([DomainError], null, () => 1), orElse([DomainError], null, reject)], [1, null]);
  assert.throws(() => orElse([UsageError], null, reject), UnstableError);
  assert.deepEqual([succeeds(REJECTIONS, () => null), succeeds(REJECTIONS, reject)], [true, false]);
});

test("a user's subclass may have its own fields of the same names", () => {
  class ParseError extends DataError {
    override readonly line = 7;
  }
  assert.equal(new ParseError("a.csv: no rows").line, 7);
});

test("no fallback replaces an error of the engine", () => {
  const fail = (error: Error) => (): never => {
    throw error;
  };
  assert.equal(orElse([Error], 1, fail(new DomainError("a: b"))), 1);
  assert.throws(() => orElse([Error], 1, fail(new EngineError("a: b"))), { name: "EngineError" });
});
