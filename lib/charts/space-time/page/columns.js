/**
 * Decodes a packed trace (see `charts/space-time/pack.ts`) into typed arrays, and finds the messages in a time
 * window.
 *
 * @typedef {object} Columns one entry per message, sorted by send time; times are in seconds
 * @property {number} count
 * @property {Float64Array} sent
 * @property {Float64Array} left
 * @property {Float64Array} end actual or estimated arrival time
 * @property {Float64Array} last time of the message's last event
 * @property {Float64Array} reach running maximum of `last`, for binary search
 */

export const HANDLED = 1;
export const ARRIVED = 2;
export const QUORUM = 4;
/** Extracts the fate code, which is stored above the flag bits. */
export const fateOf = (flags) => flags >> 3;
/** Returns true for any fate other than normal delivery (0) or duplication (4). */
export const isLost = (flags) => fateOf(flags) !== 0 && fateOf(flags) !== 4;

/** Decodes base64. */
export function bytesOf(text) {
  const raw = atob(text);
  const bytes = new Uint8Array(raw.length);
  for (let i = 0; i < raw.length; i++) bytes[i] = raw.charCodeAt(i);
  return bytes;
}

/**
 * Returns a function that reads the next varint. It multiplies rather than shifts, because values may exceed
 * 2^32.
 */
export function reader(bytes) {
  let at = 0;
  return () => {
    let value = 0;
    let unit = 1;
    let byte = bytes[at++];
    while (byte >= 128) {
      value += (byte - 128) * unit;
      unit *= 128;
      byte = bytes[at++];
    }
    return value + byte * unit;
  };
}

/** Decodes the messages, spans, and marks. */
export function unpack(packed) {
  const next = reader(bytesOf(packed.data));
  const [count, spanCount, markCount] = packed.counts;
  const time = (step) => packed.origin + step * packed.quantum;
  const columns = {
    count,
    from: new Uint16Array(count),
    to: new Uint16Array(count),
    style: new Uint8Array(count),
    label: new Uint16Array(count),
    flags: new Uint8Array(count),
    bytes: new Float64Array(count),
    sent: new Float64Array(count),
    left: new Float64Array(count),
    end: new Float64Array(count),
    last: new Float64Array(count),
    reach: new Float64Array(count),
  };
  let sent = 0;
  let reach = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < count; i++) {
    sent += next();
    columns.from[i] = next();
    columns.to[i] = next();
    columns.style[i] = next();
    columns.label[i] = next();
    columns.flags[i] = next();
    columns.bytes[i] = next();
    const left = sent + next();
    const end = left + next();
    columns.sent[i] = time(sent);
    columns.left[i] = time(left);
    columns.end[i] = time(end);
    columns.last[i] = columns.flags[i] & HANDLED ? time(end + next()) : columns.end[i];
    reach = Math.max(reach, columns.last[i]);
    columns.reach[i] = reach;
  }
  const spans = Array.from({ length: spanCount }, () => {
    const process = next();
    const kind = next();
    const label = next();
    const from = next();
    const lasts = next();
    const word = packed.labels[label];
    return { process, kind: packed.spanKinds[kind], label: word, from: time(from), to: time(from + lasts) };
  });
  const marks = Array.from({ length: markCount }, () => {
    const process = next();
    const kind = next();
    const label = next();
    const at = next();
    return { process, kind: packed.markKinds[kind], label: packed.labels[label], time: time(at) };
  });
  return { columns, spans, marks };
}

/**
 * Returns the first index at which `holds` is true, by binary search. It must stay true for all later
 * indexes.
 */
export function firstWhere(count, holds) {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Returns an index range [first, end) that includes every message that overlaps the window. */
export function range(columns, from, to) {
  return [
    firstWhere(columns.count, (i) => columns.reach[i] >= from),
    firstWhere(columns.count, (i) => columns.sent[i] > to),
  ];
}
