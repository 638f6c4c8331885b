/** Identifies the events that happen at a node, which are dropped if the node is down. */
import * as slotColumns from "./event-slots.ts";

const { CORE_FREE, EXECUTE, MESSAGE, PASSED, REQUEST, REQUEST_PASSED, TAKEN_IN, TIMER, WRITTEN } =
  slotColumns;

// A bit set keeps the test cheap, because it runs for every event in a run with faults.
let NODE_EVENTS = 0;
for (const type of [MESSAGE, PASSED, REQUEST, REQUEST_PASSED, TAKEN_IN, CORE_FREE, TIMER, WRITTEN, EXECUTE])
  NODE_EVENTS |= 1 << type;

/** Returns whether an event of this type needs its node to be up and running. */
export const isNodeEvent = (type: number): boolean => ((NODE_EVENTS >> type) & 1) === 1;
