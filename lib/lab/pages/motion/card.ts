/** Draws a node as a card with its role, log, queue, and timers. */
import type { NodeSnapshot } from "../../messages.ts";
import { COLORS, type Point, type Scene } from "./scene.ts";

const PADDING = 7;
const ROW = 15.5;
const FONT = "12px system-ui, sans-serif";
/** The width of a log entry, in pixels. */
const CELL = 13;
const MAX_TIMERS = 2;
/** Matches the fact that lists the terms of the last log entries, as `factsOf` writes it. */
const LOG = /^log \((\d+) dropped\) (.*)/;
const COMMITTED = /^committed (\d+)$/;

export interface CardView {
  readonly process: number;
  readonly place: Point;
  readonly size: readonly [number, number];
  /** The number of messages that have arrived but have not been handled yet. */
  readonly waits: number;
}

/** The area of one row of a card. `y` is the row's vertical center. */
interface Row {
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

/** Draws text, squeezed by up to a fifth and otherwise cut off. */
function drawText(to: CanvasRenderingContext2D, text: string, { x, y, width }: Row): void {
  const fitting = Math.floor((text.length * 1.2 * width) / (to.measureText(text).width || 1));
  to.fillText(fitting >= text.length ? text : `${text.slice(0, fitting - 1)}…`, x, y, width);
}

/** Draws the end of a log, with each entry's term. Committed entries are filled. */
function drawLog(
  to: CanvasRenderingContext2D,
  [, dropped, list]: RegExpExecArray,
  committed: number,
  row: Row,
): void {
  const all = list.split(" ");
  const length = Number(dropped) + all.length;
  const label = `log ${length}`;
  const terms = all.slice(-Math.max(1, Math.floor((row.width - to.measureText("log 000 ").width) / CELL)));
  to.fillText(label, row.x, row.y);
  to.save();
  to.textAlign = "center";
  to.font = "10px system-ui, sans-serif";
  const ink = to.fillStyle;
  for (const [i, term] of terms.entries()) {
    const x = row.x + row.width - CELL * (terms.length - i);
    const isCommitted = length - terms.length + i < committed;
    to.fillStyle = to.strokeStyle = COLORS[(Number(term) + COLORS.length - 1) % COLORS.length];
    to.strokeRect(x + 0.5, row.y - 6.5, CELL - 2, 12);
    to.globalAlpha /= 2;
    if (isCommitted) to.fillRect(x + 0.5, row.y - 6.5, CELL - 2, 12);
    to.globalAlpha *= 2;
    to.fillStyle = ink;
    to.fillText(term, x + CELL / 2 - 0.5, row.y, CELL - 3);
  }
  to.restore();
}

/** Draws a timer as a bar that shrinks until the timer fires. */
function drawTimer(
  to: CanvasRenderingContext2D,
  timer: NodeSnapshot["timers"][number],
  time: number,
  row: Row,
): void {
  const remaining = Math.max(0, Math.min(1, (timer.to - time) / (timer.to - timer.from || 1)));
  const half = row.width / 2;
  drawText(to, timer.name, { ...row, width: half - 4 });
  to.save();
  to.fillStyle = to.strokeStyle = COLORS[5];
  to.strokeRect(row.x + half, row.y - 3.5, half, 7);
  to.fillRect(row.x + half, row.y - 3.5, half * remaining, 7);
  to.restore();
}

/** Returns a function for each row below the card's heading. The rows that fit are chosen by importance. */
function rowsOf(
  to: CanvasRenderingContext2D,
  { facts, timers, queued }: NodeSnapshot,
  { waits, time, room }: { readonly waits: number; readonly time: number; readonly room: number },
): ((row: Row) => void)[] {
  const committed = Number(facts.map((fact) => COMMITTED.exec(fact)?.[1]).find(Boolean) ?? 0);
  const shownTimers = timers.slice(0, Math.min(MAX_TIMERS, room - 3));
  const factRows = facts.slice(0, room - 1 - shownTimers.length).map((fact) => (row: Row) => {
    const log = LOG.exec(fact);
    if (log === null) drawText(to, fact, row);
    else drawLog(to, log, committed, row);
  });
  return [
    ...factRows.slice(0, facts.some((fact) => LOG.test(fact)) ? 3 : room),
    (row) => drawText(to, `queue ${waits + queued}`, row),
    ...shownTimers.map((timer) => (row: Row) => drawTimer(to, timer, time, row)),
  ];
}

export function drawCard(
  to: CanvasRenderingContext2D,
  scene: Scene,
  { process, place, size: [width, height], waits }: CardView,
  time: number,
  [foreground, background]: readonly [string, string],
): void {
  const state = scene.stateAt(process, time);
  const left = place.x - width / 2;
  const top = place.y - height / 2;
  const rowAt = (i: number): Row => ({
    x: left + PADDING,
    y: top + PADDING + ROW * (i + 0.5),
    width: width - 2 * PADDING,
  });
  to.save();
  to.fillStyle = background;
  to.strokeStyle = state === "down" ? COLORS[5] : foreground;
  to.lineWidth = state === "leads" ? 3.5 : 1;
  to.setLineDash(state === "down" ? [4, 4] : []);
  to.beginPath();
  to.roundRect(left, top, width, height, 6);
  to.fill();
  to.stroke();
  to.setLineDash([]);
  to.lineWidth = 1;
  to.fillStyle = foreground;
  to.textAlign = "left";
  to.textBaseline = "middle";
  to.font = `600 ${FONT}`;
  drawText(to, scene.trace.processes[process], rowAt(0));
  to.font = FONT;
  const snapshot = scene.snapshotAt(process, time);
  if (state === "down") drawText(to, "down", rowAt(1));
  else if (snapshot !== undefined) {
    const room = Math.floor((height - PADDING) / ROW) - 1;
    for (const [i, draw] of rowsOf(to, snapshot, { waits, time, room }).entries()) draw(rowAt(i + 1));
  }
  to.restore();
}
