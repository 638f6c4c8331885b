/**
 * Verdict marks that do not rely on color: outlines for `differs` cells and hatching for `undecided` cells.
 */
import type { Data } from "plotly-types";
import { type Axis, coordinate } from "../axis.ts";
import { hatchLines } from "../svg/marks.ts";

/** Cell boundaries in increasing order. There are n + 1 boundaries for n cells. */
export interface CellEdges {
  readonly x: readonly number[];
  readonly y: readonly number[];
}

/** The verdict of the cell in column `i` and row `j`. */
export interface VerdictCell {
  readonly i: number;
  readonly j: number;
  readonly verdict: "agrees" | "differs" | "undecided";
}

/** The geometry needed to draw verdict marks. */
export interface MarkGeometry {
  readonly edges: CellEdges;
  readonly x: Axis;
  readonly y: Axis;
  /** Size of the plot, in pixels. */
  readonly plot: { readonly width: number; readonly height: number };
}

/**
 * Returns cell boundaries halfway between the centers (the geometric mean on a log axis). The first and last
 * cells are symmetric around their centers.
 */
export function bounds(centres: readonly number[], log: boolean): number[] {
  const to = log ? Math.log : (v: number) => v;
  const from = log ? Math.exp : (v: number) => v;
  const positions = centres.map(to);
  if (positions.length === 1) {
    const half = log ? Math.log(2) / 2 : Math.abs(centres[0]) / 10 || 0.5;
    return [positions[0] - half, positions[0] + half].map(from);
  }
  const inner = positions.slice(1).map((place, i) => (place + positions[i]) / 2);
  const last = positions.length - 1;
  const first = positions[0] - (inner[0] - positions[0]);
  return [first, ...inner, positions[last] + (positions[last] - inner[last - 1])].map(from);
}

type Segment = readonly [readonly [number, number], readonly [number, number]];

/**
 * Returns the verdict whose regions are outlined. If only inner cells agree, an outline of the differing region
 * would seem to mark them as differing, so they get the outline instead.
 */
export function outlinedVerdict(cells: readonly VerdictCell[], { x, y }: CellEdges): "agrees" | "differs" {
  const agreeing = cells.filter(({ verdict }) => verdict === "agrees");
  const isInner = ({ i, j }: VerdictCell): boolean => i > 0 && j > 0 && i < x.length - 2 && j < y.length - 2;
  return agreeing.length > 0 && agreeing.every(isInner) ? "agrees" : "differs";
}

/**
 * Outlines each region of cells that have that verdict. A black line is drawn over a white one, so that
 * the outline is visible on any color.
 */
export function outline(cells: readonly VerdictCell[], { edges }: MarkGeometry): Data[] {
  const marked = outlinedVerdict(cells, edges);
  const inside = new Set(cells.filter((cell) => cell.verdict === marked).map(({ i, j }) => `${i} ${j}`));
  const outside = (i: number, j: number) => !inside.has(`${i} ${j}`);
  const segments: Segment[] = [];
  for (const { i, j, verdict } of cells) {
    if (verdict !== marked) continue;
    const x0 = edges.x[i];
    const x1 = edges.x[i + 1];
    const y0 = edges.y[j];
    const y1 = edges.y[j + 1];
    if (outside(i - 1, j))
      segments.push([
        [x0, y0],
        [x0, y1],
      ]);
    if (outside(i + 1, j))
      segments.push([
        [x1, y0],
        [x1, y1],
      ]);
    if (outside(i, j - 1))
      segments.push([
        [x0, y0],
        [x1, y0],
      ]);
    if (outside(i, j + 1))
      segments.push([
        [x0, y1],
        [x1, y1],
      ]);
  }
  if (segments.length === 0) return [];
  return [lines(segments, marked, "#ffffff", 5), lines(segments, marked, "#000000", 2.5)];
}

/** Hatches only the bottom strip of each `undecided` cell, so that its label stays readable. */
export function strips(cells: readonly VerdictCell[], { edges, x, y, plot }: MarkGeometry): Data[] {
  const scaleOf = (axis: Axis, list: readonly number[], pixels: number) => {
    const from = coordinate(axis, list[0]);
    const unit = (coordinate(axis, list[list.length - 1]) - from) / pixels;
    return {
      toPixel: (v: number) => (coordinate(axis, v) - from) / unit,
      toValue: (pixel: number) => {
        const c = from + pixel * unit;
        return axis.log ? 10 ** c : c;
      },
    };
  };
  const sx = scaleOf(x, edges.x, plot.width);
  const sy = scaleOf(y, edges.y, plot.height);
  const segments = cells
    .filter((cell) => cell.verdict === "undecided")
    .flatMap(({ i, j }): Segment[] => {
      const left = sx.toPixel(edges.x[i]);
      const low = sy.toPixel(edges.y[j]);
      const tall = sy.toPixel(edges.y[j + 1]) - low;
      const box = {
        x: left + 1,
        y: low + 1,
        width: sx.toPixel(edges.x[i + 1]) - left - 2,
        height: Math.min(8, tall / 5),
      };
      return hatchLines(box, 6).map(([a, b]) => [
        [sx.toValue(a[0]), sy.toValue(a[1])],
        [sx.toValue(b[0]), sy.toValue(b[1])],
      ]);
    });
  return segments.length === 0 ? [] : [lines(segments, "undecided", "#222222", 1.2)];
}

function lines(segments: readonly Segment[], name: string, color: string, width: number): Data {
  return {
    type: "scatter",
    mode: "lines",
    name,
    x: segments.flatMap(([a, b]) => [a[0], b[0], null]),
    y: segments.flatMap(([a, b]) => [a[1], b[1], null]),
    xaxis: "x",
    yaxis: "y",
    cliponaxis: false,
    connectgaps: false,
    hoverinfo: "skip",
    showlegend: false,
    line: { color, width },
  } as Data;
}
