/**
 * Pooled linked lists in which the event queue stores all but its next few events (see `event-queue.ts`).
 * Nodes are stored in parallel typed arrays.
 *
 * The queue inherits from this class, because reaching the nodes through a field would make it about 3%
 * slower.
 */

/** Marks the end of a list. */
const NIL = -1;
const FIRST_CAPACITY = 256;

/** Linked lists of events. Each list is identified by the index of its first node. */
export class EventLists {
  protected nodeTime = new Float64Array(0);
  protected nodePayload = new Int32Array(0);
  /** Index of each node's successor in its list. */
  protected nodeNext = new Int32Array(0);
  private freeNode = NIL;

  /** Allocates an unlinked node for an event and returns its index. */
  protected node(time: number, payload: number): number {
    if (this.freeNode === NIL) this.growNodes();
    const k = this.freeNode;
    this.freeNode = this.nodeNext[k];
    this.nodeTime[k] = time;
    this.nodePayload[k] = payload;
    return k;
  }

  /** Returns a whole list to the pool, given its first and last nodes. */
  protected releaseNodes(first: number, last: number): void {
    this.nodeNext[last] = this.freeNode;
    this.freeNode = first;
  }

  protected lengthOf(list: number): number {
    let length = 0;
    for (let k = list; k !== NIL; k = this.nodeNext[k]) length++;
    return length;
  }

  private growNodes(): void {
    const { nodeTime, nodePayload, nodeNext } = this;
    const first = nodeTime.length;
    const length = Math.max(FIRST_CAPACITY, 2 * nodeTime.length);
    this.nodeTime = new Float64Array(length);
    this.nodeTime.set(nodeTime);
    this.nodePayload = new Int32Array(length);
    this.nodePayload.set(nodePayload);
    this.nodeNext = new Int32Array(length);
    this.nodeNext.set(nodeNext);
    for (let k = first; k < length; k++) this.nodeNext[k] = k + 1 === length ? NIL : k + 1;
    this.freeNode = first;
  }
}
