/** Turns the shapes of an SVG into straight lines. */

/** Points that are joined in turn. */
export interface Outline {
  readonly points: DOMPoint[];
  isClosed: boolean;
}

/** The number of arguments of each command of a path. */
const ARGUMENTS: Readonly<Record<string, number>> = { m: 2, l: 2, h: 1, v: 1, c: 6, s: 4, q: 4, t: 2, a: 7 };
/** The number of lines that stand for a curve. */
const CURVE_STEPS = 32;

/** Returns points along a shape, after its start. */
function sampled(shape: SVGGeometryElement): DOMPoint[] {
  const length = shape.getTotalLength();
  return Array.from({ length: CURVE_STEPS }, (_, i) =>
    DOMPoint.fromPoint(shape.getPointAtLength((length * (i + 1)) / CURVE_STEPS)),
  );
}

/** Returns the points that one command adds. The browser computes those of a curve. */
function stepsOf(command: string, values: readonly number[], from: DOMPoint): DOMPoint[] {
  const kind = command.toLowerCase();
  const origin = kind === command ? from : new DOMPoint();
  if (kind === "h") return [new DOMPoint(origin.x + values[0], from.y)];
  if (kind === "v") return [new DOMPoint(from.x, origin.y + values[0])];
  if (kind === "m" || kind === "l") return [new DOMPoint(origin.x + values[0], origin.y + values[1])];
  const curve = document.createElementNS("http://www.w3.org/2000/svg", "path");
  curve.setAttribute("d", `M${from.x},${from.y}${command}${values.join(" ")}`);
  return sampled(curve);
}

function pathOutlines(data: string): Outline[] {
  const outlines: Outline[] = [];
  let at = new DOMPoint();
  for (const [, command, text] of data.matchAll(/([a-df-z])([^a-df-z]*)/gi)) {
    const kind = command.toLowerCase();
    const last = outlines.at(-1);
    if (kind === "z" && last !== undefined) {
      last.isClosed = true;
      [at] = last.points;
    }
    const values = (text.match(/[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?/gi) ?? []).map(Number);
    for (let i = 0; i + ARGUMENTS[kind] <= values.length; i += ARGUMENTS[kind]) {
      const points = stepsOf(command, values.slice(i, i + ARGUMENTS[kind]), at);
      if (kind === "m" && i === 0) outlines.push({ points: [], isClosed: false });
      else if (outlines.at(-1)?.isClosed !== false) outlines.push({ points: [at], isClosed: false });
      outlines[outlines.length - 1].points.push(...points);
      at = points[points.length - 1];
    }
  }
  return outlines;
}

/** Returns the outlines of a shape in its own coordinates. */
export function outlinesOf(shape: SVGGeometryElement): Outline[] {
  const [x, y, width, height, x1, y1, x2, y2] = ["x", "y", "width", "height", "x1", "y1", "x2", "y2"].map(
    (name) => (Reflect.get(shape, name) as SVGAnimatedLength | undefined)?.baseVal.value,
  );
  if (shape instanceof SVGPathElement) return pathOutlines(shape.getAttribute("d") ?? "");
  if (shape instanceof SVGRectElement)
    return width && height ? pathOutlines(`M${x},${y}h${width}v${height}H${x}Z`) : [];
  if (shape instanceof SVGLineElement) return pathOutlines(`M${x1},${y1}L${x2},${y2}`);
  return [{ points: sampled(shape), isClosed: true }];
}
