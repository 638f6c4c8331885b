import assert from "node:assert/strict";
import { test } from "node:test";
import { Semantics } from "./semantics.ts";
import { StateMachine } from "./state-machine.ts";

test("a duplicate write does not overwrite a later one, and copies are independent", () => {
  const machine = new StateMachine(true);
  const [first, second] = [0, 1].map((id) => ({ id, key: 7, bytes: 100 * (id + 1) }));
  for (const write of [first, second, first]) machine.writeOnce(write);
  assert.deepEqual([machine.values.get(7), machine.bytes], [1, 200]);
  const copy = machine.copy();
  copy.writeOnce({ id: 2, key: 7, bytes: 50 });
  copy.writeOnce(first);
  assert.deepEqual([copy.values.get(7), copy.bytes, machine.values.get(7), machine.bytes], [2, 50, 1, 200]);
});

test("a write too old to deduplicate is not applied", () => {
  const machine = new StateMachine();
  machine.writeOnce({ id: 2 ** 21, key: 0, bytes: 0 });
  machine.writeOnce({ id: 3, key: 0, bytes: 0 });
  assert.equal(machine.values.get(0), 2 ** 21);
});

test("a call with answerFrom is not cached, and a retry gets a result from the current state", () => {
  const apply = (count: number, more: number) => [count + more, count + more] as const;
  const tallies = (told: object) =>
    new Semantics({ name: "tally", initial: 0, calls: { add: { apply, ...told } } } as never, "tally");
  for (const [told, remembered, again] of [
    [{}, 2, 1],
    [{ answerFrom: (count: number) => count }, 0, 3],
  ] as const) {
    const machine = new StateMachine();
    const writes = [1, 2].map((id) => {
      const call = tallies(told).call("add", id);
      return { id, key: 0, bytes: 0, client: 0, handle: -1, kind: "write" as const, call };
    });
    for (const write of writes) machine.writeOnce(write);
    assert.equal(machine.calls?.answers.size, remembered);
    machine.answer(writes[0], { reply: (_operation, _value, _seen, answer) => assert.equal(answer, again) });
  }
});
