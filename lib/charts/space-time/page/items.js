/** Hit testing for drawn items, and stepping through them in time order. */
import { firstWhere } from "./columns.js";

/** Returns an item's start time, in seconds. */
export function began({ what, thing }) {
  return what === "arrow" ? thing.sent : what === "mark" ? thing.time : thing.from;
}

export function same(a, b) {
  return a.what === b.what && (a.what === "arrow" ? a.thing.first === b.thing.first : a.thing === b.thing);
}

/** Returns the item at a position. Marks take precedence, then the nearest message, then bands. */
export function itemAt(drawn, x, y) {
  const inside = (item) => x >= item.left && x <= item.right && Math.abs(y - item.y) <= item.half;
  const mark = drawn.items.find((item) => item.what === "mark" && inside(item));
  if (mark !== undefined) return mark;
  let best;
  let least = 7;
  for (const item of drawn.items) {
    if (item.what !== "arrow") continue;
    for (let i = 1; i < item.path.length; i++) {
      const far = distance(item.path[i - 1], item.path[i], x, y);
      if (far < least) {
        best = item;
        least = far;
      }
    }
  }
  if (best !== undefined) return best;
  return drawn.items.filter((item) => item.what === "span" && inside(item)).pop();
}

function distance([x0, y0], [x1, y1], x, y) {
  const length = (x1 - x0) ** 2 + (y1 - y0) ** 2;
  const part =
    length === 0 ? 0 : Math.min(1, Math.max(0, ((x - x0) * (x1 - x0) + (y - y0) * (y1 - y0)) / length));
  return Math.hypot(x - x0 - part * (x1 - x0), y - y0 - part * (y1 - y0));
}

/** Returns the sorted times of all sends, marks, and span starts, for stepping. */
export function eventTimes(model) {
  const times = [
    ...model.columns.sent,
    ...model.marks.map((mark) => mark.time),
    ...model.spans.map(({ span }) => span.from),
  ];
  return Float64Array.from(times).sort();
}

/** Returns the next item that starts at the same time as the selected one, or undefined if none is left. */
export function twinOf(items, selected, direction) {
  const twins = items.filter((item) => began(item) === began(selected));
  const at = twins.findIndex((item) => same(item, selected));
  return at < 0 ? undefined : twins[at + direction];
}

/**
 * Returns the time of the first event after `now`, or of the last one before it if `direction` is negative.
 */
export function nextTime(times, now, direction) {
  return direction > 0
    ? times[firstWhere(times.length, (i) => times[i] > now)]
    : times[firstWhere(times.length, (i) => times[i] >= now) - 1];
}

/**
 * Returns the item that starts at `time`. If it is hidden or bundled, returns the nearest item beyond `now`.
 */
export function itemFrom(items, time, now, direction) {
  const found = items.filter((item) => began(item) === time);
  if (found.length > 0) return direction > 0 ? found[0] : found[found.length - 1];
  return items
    .filter((item) => direction * (began(item) - now) > 0)
    .sort((a, b) => direction * (began(a) - began(b)))[0];
}
