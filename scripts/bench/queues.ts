/**
 * Alternatives to `lib/core/collections/event-queue.ts`, kept for comparison. All of them break ties in insertion order.
 */

/** The queue interface that the hold benchmark uses. Payloads are integers below 2^20. */
export interface BareQueue {
  time: number;
  push(time: number, payload: number): void;
  pop(): number;
}

/** Number of distinct payloads. A tag is `sequence * PAYLOADS + payload`, so tags sort in insertion order. */
const PAYLOADS = 1 << 20;
const CAPACITY = 1 << 15;

/** A binary heap with separate arrays for times and tags. */
export class BinaryHeap implements BareQueue {
  time = 0;
  private size = 0;
  private sequence = 0;
  private readonly times = new Float64Array(CAPACITY);
  private readonly tags = new Float64Array(CAPACITY);

  push(time: number, payload: number): void {
    const { times, tags } = this;
    let hole = this.size++;
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      if (times[parent] <= time) break;
      times[hole] = times[parent];
      tags[hole] = tags[parent];
      hole = parent;
    }
    times[hole] = time;
    tags[hole] = this.sequence++ * PAYLOADS + payload;
  }

  pop(): number {
    const { times, tags } = this;
    const first = tags[0];
    this.time = times[0];
    const size = --this.size;
    const time = times[size];
    const tag = tags[size];
    let hole = 0;
    for (let child = 1; child < size; child = 2 * hole + 1) {
      const right = child + 1;
      if (right < size) {
        const a = times[child];
        const b = times[right];
        if (b < a || (b === a && tags[right] < tags[child])) child = right;
      }
      const least = times[child];
      if (least > time || (least === time && tags[child] > tag)) break;
      times[hole] = least;
      tags[hole] = tags[child];
      hole = child;
    }
    times[hole] = time;
    tags[hole] = tag;
    return first % PAYLOADS;
  }
}

/** A binary heap that stores each time next to its tag in one array. */
export class InterleavedHeap implements BareQueue {
  time = 0;
  private size = 0;
  private sequence = 0;
  private readonly cells = new Float64Array(2 * CAPACITY);

  push(time: number, payload: number): void {
    const { cells } = this;
    let hole = this.size++;
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      if (cells[2 * parent] <= time) break;
      cells[2 * hole] = cells[2 * parent];
      cells[2 * hole + 1] = cells[2 * parent + 1];
      hole = parent;
    }
    cells[2 * hole] = time;
    cells[2 * hole + 1] = this.sequence++ * PAYLOADS + payload;
  }

  pop(): number {
    const { cells } = this;
    const first = cells[1];
    this.time = cells[0];
    const size = --this.size;
    const time = cells[2 * size];
    const tag = cells[2 * size + 1];
    let hole = 0;
    for (let child = 1; child < size; child = 2 * hole + 1) {
      if (child + 1 < size) {
        const a = cells[2 * child];
        const b = cells[2 * child + 2];
        if (b < a || (b === a && cells[2 * child + 3] < cells[2 * child + 1])) child++;
      }
      const least = cells[2 * child];
      if (least > time || (least === time && cells[2 * child + 1] > tag)) break;
      cells[2 * hole] = least;
      cells[2 * hole + 1] = cells[2 * child + 1];
      hole = child;
    }
    cells[2 * hole] = time;
    cells[2 * hole + 1] = tag;
    return first % PAYLOADS;
  }
}

/** A binary heap that leaves the root empty after a pop. The next push fills it, which saves one sift. */
export class OpenRootHeap implements BareQueue {
  time = 0;
  private size = 0;
  private sequence = 0;
  private open = false;
  private readonly times = new Float64Array(CAPACITY);
  private readonly tags = new Float64Array(CAPACITY);

  push(time: number, payload: number): void {
    const tag = this.sequence++ * PAYLOADS + payload;
    if (this.open) {
      this.open = false;
      this.size++;
      this.siftDown(time, tag);
      return;
    }
    const { times, tags } = this;
    let hole = this.size++;
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      if (times[parent] <= time) break;
      times[hole] = times[parent];
      tags[hole] = tags[parent];
      hole = parent;
    }
    times[hole] = time;
    tags[hole] = tag;
  }

  pop(): number {
    if (this.open) this.siftDown(this.times[this.size], this.tags[this.size]);
    this.open = true;
    this.size--;
    this.time = this.times[0];
    return this.tags[0] % PAYLOADS;
  }

  private siftDown(time: number, tag: number): void {
    const { times, tags, size } = this;
    let hole = 0;
    for (let child = 1; child < size; child = 2 * hole + 1) {
      const right = child + 1;
      if (right < size) {
        const a = times[child];
        const b = times[right];
        if (b < a || (b === a && tags[right] < tags[child])) child = right;
      }
      const least = times[child];
      if (least > time || (least === time && tags[child] > tag)) break;
      times[hole] = least;
      tags[hole] = tags[child];
      hole = child;
    }
    times[hole] = time;
    tags[hole] = tag;
  }
}

/** A 4-ary heap. */
export class FourAryHeap implements BareQueue {
  time = 0;
  private size = 0;
  private sequence = 0;
  private readonly times = new Float64Array(CAPACITY);
  private readonly tags = new Float64Array(CAPACITY);

  push(time: number, payload: number): void {
    const { times, tags } = this;
    let hole = this.size++;
    while (hole > 0) {
      const parent = (hole - 1) >> 2;
      if (times[parent] <= time) break;
      times[hole] = times[parent];
      tags[hole] = tags[parent];
      hole = parent;
    }
    times[hole] = time;
    tags[hole] = this.sequence++ * PAYLOADS + payload;
  }

  pop(): number {
    const { times, tags } = this;
    const first = tags[0];
    this.time = times[0];
    const size = --this.size;
    const time = times[size];
    const tag = tags[size];
    let hole = 0;
    for (let child = 1; child < size; child = 4 * hole + 1) {
      const end = child + 4 < size ? child + 4 : size;
      let at = child;
      let least = times[child];
      for (let k = child + 1; k < end; k++) {
        const candidate = times[k];
        if (candidate < least || (candidate === least && tags[k] < tags[at])) {
          least = candidate;
          at = k;
        }
      }
      if (least > time || (least === time && tags[at] > tag)) break;
      times[hole] = least;
      tags[hole] = tags[at];
      hole = at;
    }
    times[hole] = time;
    tags[hole] = tag;
    return first % PAYLOADS;
  }
}

/** An array sorted with the latest event first. A push shifts all earlier events by one position. */
export class SortedArray implements BareQueue {
  time = 0;
  private size = 0;
  private readonly times = new Float64Array(CAPACITY);
  private readonly payloads = new Int32Array(CAPACITY);

  push(time: number, payload: number): void {
    const { times, payloads } = this;
    let i = this.size++;
    while (i > 0 && times[i - 1] <= time) {
      times[i] = times[i - 1];
      payloads[i] = payloads[i - 1];
      i--;
    }
    times[i] = time;
    payloads[i] = payload;
  }

  pop(): number {
    const i = --this.size;
    this.time = this.times[i];
    return this.payloads[i];
  }
}
