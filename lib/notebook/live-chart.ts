/** Shows a chart in a notebook while a sweep runs. The chart disappears at the end, so no file stores it. */
import { isRejection } from "../core/errors.ts";
import type { PlannedSweep, Preview } from "../results/preview.ts";
import type { StudyRow } from "../results/row.ts";
import { partialPlotter } from "../views/plots/partial-plot.ts";
import { inNotebook, updatableDisplay } from "./display.ts";
import { figureBundle, type MimeBundle, PLOTLY_MIME, PROGRESS_MIME } from "./mime.ts";

/** A sweep with more points takes too long to redraw. */
const MAX_POINTS = 500;
/** Minimum time between two drawings, in milliseconds. */
const MIN_PAUSE = 300;
/** A pause is at least this many times as long as the drawing before it, so that drawing hardly slows the sweep. */
const PAUSE_FACTOR = 10;

/** Draws the models at once, and redraws as points finish. */
export function liveChart(sweep: PlannedSweep, display: (data: MimeBundle) => void): Preview {
  const plot = partialPlotter(sweep);
  const finished = new Map<string, StudyRow>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let due = 0;
  const clear = (): void => display({ "text/plain": "", [PROGRESS_MIME]: {} });
  const draw = (): void => {
    const begun = performance.now();
    timer = undefined;
    try {
      // An image replaces its predecessor without flicker, and needs no Plotly extension.
      const { [PLOTLY_MIME]: _, ...image } = figureBundle(plot(finished));
      display({ ...image, [PROGRESS_MIME]: {} });
    } catch (error) {
      // There may be no value yet, or too many lines for one chart.
      if (!isRejection(error)) throw error;
    }
    const now = performance.now();
    // Only the first drawing evaluates the models, so its duration says nothing about the next one.
    due = finished.size === 0 ? now : now + Math.max(MIN_PAUSE, PAUSE_FACTOR * (now - begun));
  };
  // Reserve the output, so that the order of a cell's outputs does not depend on timing.
  clear();
  draw();
  return {
    add(row) {
      finished.set(row.key, row);
      timer ??= setTimeout(draw, Math.max(0, due - performance.now()));
    },
    end() {
      clearTimeout(timer);
      clear();
    },
  };
}

/** Starts a live chart if someone may be watching the notebook. */
export function notebookPreview(sweep: PlannedSweep): Preview | undefined {
  const { length } = sweep.plans;
  const isOff = globalThis.process?.env?.["PROTOLAB_LIVE_CHARTS"] === "off";
  return length > 1 && length <= MAX_POINTS && !isOff && inNotebook()
    ? liveChart(sweep, updatableDisplay())
    : undefined;
}
