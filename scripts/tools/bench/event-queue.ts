/** Runs the hold model (pop an event, push a later one) on Protolab's event queue. */
import { EventQueue } from "../../../lib/core/collections/event-queue.ts";
import { type RandomStream, randomStreams } from "../../../lib/core/random/random.ts";
import { childArguments, report } from "./child.ts";

function hold(queue: EventQueue, random: RandomStream, events: number): void {
  for (let i = 0; i < events; i++) {
    const payload = queue.pop();
    queue.push(queue.time + random.exponential(), payload);
  }
}

const { variant, size, operations, seed } = childArguments();
const queue = new EventQueue();
const random = randomStreams(seed).stream("bench");
for (let i = 0; i < size; i++) queue.push(random.exponential(), i);
hold(queue, random, Math.ceil(operations / 10));
const from = queue.time;
const begun = performance.now();
hold(queue, random, operations);
const elapsed = (performance.now() - begun) / 1e3;
report("event-queue", variant, operations, elapsed, (size * (queue.time - from)) / operations);
