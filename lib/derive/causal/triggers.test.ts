import assert from "node:assert/strict";
import { test } from "node:test";
import { isMet, learnTrigger, type Trigger } from "./triggers.ts";

const INPUTS = [0, 1, 2, 3, 4, 5];
const learned = (trigger: Trigger): Trigger => learnTrigger(INPUTS, (arrived) => isMet(trigger, arrived));

test("a nested trigger is met once enough of its parts are", () => {
  const trigger = { needed: 2, of: [0, 1, { needed: 2, of: [2, 3] }] };
  assert.deepEqual(
    [[0], [0, 1], [0, 2], [0, 2, 3]].map((arrived) => isMet(trigger, arrived)),
    [false, true, false, true],
  );
});

test("a trigger is learned in its shortest form, without the inputs that do not matter", () => {
  const triggers: Trigger[] = [
    3,
    { needed: 0, of: [] },
    { needed: 2, of: [1, 4] },
    { needed: 1, of: [1, 4] },
    { needed: 3, of: [0, 1, 2, 3, 4] },
    { needed: 2, of: [5, { needed: 2, of: [0, 1, 2] }] },
  ];
  assert.deepEqual(triggers.map(learned), triggers);
});

test("weighted votes are learned exactly", () => {
  const fires = (arrived: readonly Trigger[]) =>
    arrived.reduce((all: number, input) => all + Number(input) + 1, 0) > 10;
  const trigger = learnTrigger(INPUTS, fires);
  for (let bits = 0; bits < 64; bits++) {
    const arrived = INPUTS.filter((input) => (bits >> input) & 1);
    assert.equal(isMet(trigger, arrived), fires(arrived), String(arrived));
  }
});

test("a condition that gives other results for the same arrivals has no trigger", () => {
  let calls = 0;
  const fires = ({ length }: readonly Trigger[]) => length >= 3 + (++calls % 2);
  assert.throws(() => learnTrigger(INPUTS, fires), /depends on the order/);
});
