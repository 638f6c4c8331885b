/** Clips geometry to a panel. The static renderer cannot use clip paths, because notebook viewers strip them. */
import type { Box } from "./axes.ts";
import type { Point } from "./marks.ts";

/** Returns true if a point is in the box or within `slack` pixels of it. */
export function isInside({ left, top, width, height }: Box, [x, y]: Point, slack: number): boolean {
  return x >= left - slack && x <= left + width + slack && y >= top - slack && y <= top + height + slack;
}

/** Returns the point of the box that is nearest to the given point. */
export function clampTo({ left, top, width, height }: Box, [x, y]: Point): Point {
  return [Math.min(left + width, Math.max(left, x)), Math.min(top + height, Math.max(top, y))];
}

/** Returns the parts of a polyline that lie in the box. An undefined point separates two parts. */
export function clipLine(box: Box, points: readonly (Point | undefined)[]): (Point | undefined)[] {
  const parts: (Point | undefined)[] = [];
  for (let i = 1; i < points.length; i++) {
    const from = points[i - 1];
    const to = points[i];
    const segment = from && to && clipSegment(box, from, to);
    if (segment === undefined) continue;
    if (parts.at(-1) !== segment[0]) parts.push(undefined, segment[0]);
    parts.push(segment[1]);
  }
  return parts;
}

/** Tolerance in pixels, which keeps a line that runs along an edge. */
const SLACK = 0.001;

/** Whether both ends lie beyond the same edge. The search for a label's place meets this case most often. */
const isBeside = ({ left, top, width, height }: Box, from: Point, to: Point): boolean =>
  Math.max(from[0], to[0]) < left - SLACK ||
  Math.min(from[0], to[0]) > left + width + SLACK ||
  Math.max(from[1], to[1]) < top - SLACK ||
  Math.min(from[1], to[1]) > top + height + SLACK;

/** Clips one segment with the Liang–Barsky algorithm. An end that is inside keeps its identity. */
function clipSegment(box: Box, from: Point, to: Point): [Point, Point] | undefined {
  if (isBeside(box, from, to)) return undefined;
  let enter = 0;
  let leave = 1;
  const bounds = [
    [box.left - SLACK, box.left + box.width + SLACK],
    [box.top - SLACK, box.top + box.height + SLACK],
  ];
  for (const [axis, [low, high]] of bounds.entries()) {
    const change = to[axis] - from[axis];
    if (change === 0) continue;
    const crossings = [(low - from[axis]) / change, (high - from[axis]) / change];
    enter = Math.max(enter, Math.min(...crossings));
    leave = Math.min(leave, Math.max(...crossings));
  }
  if (enter > leave) return undefined;
  const at = (t: number): Point => [from[0] + t * (to[0] - from[0]), from[1] + t * (to[1] - from[1])];
  return [enter === 0 ? from : at(enter), leave === 1 ? to : at(leave)];
}
