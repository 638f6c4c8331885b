/** Tests that the cost of tracing does not grow with the length of a busy period. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Tracer } from "./tracer.ts";

/** Returns the mean number of steps visited per request on a server that is never idle. */
function looksPerRound(rounds: number): number {
  const tracer = new Tracer();
  const { has } = tracer as unknown as { has(id: number): boolean };
  let looks = 0;
  Object.defineProperty(tracer, "has", {
    value(this: Tracer, id: number): boolean {
      looks++;
      return has.call(this, id);
    },
  });
  let busy = tracer.handler(-1, 1, 0, 0, 0, 0);
  for (let time = 1; time <= rounds; time++) {
    tracer.local(busy, 1, time);
    busy = tracer.current;
    const answer = tracer.message(time, 0, 0, 0.1, false);
    tracer.handler(answer, 0, time + 0.1, time + 0.1, time + 0.1, time + 0.1);
  }
  return looks / rounds;
}

test("tracing a reply takes a constant number of steps, however long the server has been busy", () => {
  const short = looksPerRound(100);
  const long = looksPerRound(3000);
  assert.ok(long < 2 * short, `${short} steps per request, then ${long}`);
});
