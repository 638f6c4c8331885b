/** The effect of a fairly shared link on the messages of one handler. */
import { bytesOf, type FlowCosts, sendTime } from "./flow-load.ts";
import type { Action } from "./message-flow.ts";
import { isSplit, sharedEnds, type Transfer } from "./tcp-delays.ts";

/**
 * Returns, for each action of a handler, how much later its message leaves a shared link than a FIFO link. The
 * large messages between two disk writes share the link.
 */
export function sharingDelays(actions: readonly Action[], costs: FlowCosts): number[] {
  const groups: (Transfer & { readonly index: number; readonly fifo: number })[][] = [[]];
  let start = 0;
  let fifo = 0;
  for (const [index, action] of actions.entries()) {
    if ("persist" in action && costs.durable) {
      groups.push([]);
      start = 0;
      fifo = 0;
    }
    // The branches of a `oneOf` are taken to send messages of the same sizes.
    for (const one of "oneOf" in action ? action.oneOf[0] : [action]) {
      const bytes = "send" in one ? bytesOf(one.send, costs) : 0;
      if (!isSplit(bytes, costs.splitBytes ?? 0)) continue;
      const seconds = bytes * costs.egressPerByte;
      start += sendTime(bytes, costs);
      fifo = Math.max(fifo, start) + seconds;
      groups[groups.length - 1].push({ index, start, seconds, fifo });
    }
  }
  const delays = actions.map(() => 0);
  for (const group of groups)
    for (const [i, end] of sharedEnds(group).entries()) delays[group[i].index] = end - group[i].fifo;
  return delays;
}
