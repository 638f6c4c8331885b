import assert from "node:assert/strict";
import { test } from "node:test";
import { DomainError, UsageError } from "../../core/errors.ts";
import { STATION } from "./search.fixture.ts";
import { axisAt, fixedPoint, type Subject, specOf } from "./subject.ts";
import { MM1 } from "./validity.fixture.ts";

test("every parameter that is not searched must have one value", () => {
  const from = {
    ...STATION,
    points: [
      { a: 1, b: 2 },
      { a: 1, b: 3 },
    ],
  };
  assert.deepEqual(fixedPoint("test", from, ["b"]), { a: 1 });
  assert.throws(() => fixedPoint("test", from, ["a"]), /b must have one value/);
  assert.throws(() => fixedPoint("test", { ...from, points: [] }, []), /at least 1 point/);
});

test("a parameter is an integer if the system rejects a fraction, and must have an effect", () => {
  const grid = (from: Subject, name = "rate") =>
    axisAt(
      "test",
      from,
      [{}],
      { name, unit: undefined, values: [1, 2], isList: false },
      { grid: 3, refine: 4 },
    ).grid;
  const rejecting = (error: Error): Subject => ({
    ...STATION,
    systemAt: (point) => (Number.isInteger(point.rate) ? STATION.systemAt(point) : assert.fail(error)),
  });
  assert.deepEqual(grid(STATION), [1, 1.5, 2]);
  for (const error of [new DomainError("no"), new UsageError("no")])
    assert.deepEqual(grid(rejecting(error)), [1, 2]);
  assert.throws(() => grid(rejecting(new Error("a bug"))), /a bug/);
  assert.throws(() => grid(STATION, "color"), /color changes neither/);
});

test("a model must be able to read its inputs from a system", () => {
  assert.equal(specOf("test", "mm1").map[0].output, "responseTime");
  for (const given of [{ id: "x" }, { evaluate: MM1.evaluate }])
    assert.throws(() => specOf("test", given as never), /must be a model/);
  assert.throws(
    () => specOf("test", { id: "x", evaluate: MM1.evaluate } as never),
    /cannot derive its inputs/,
  );
});
