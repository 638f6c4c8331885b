/** A progress line that updates in place, in a terminal or a notebook. */

/** A line of progress text that updates in place. */
export interface ProgressLine {
  /** Replaces the text. Updates are throttled to ten per second. */
  update(text: string): void;
  /** Shows the final text, which stays on screen. */
  done(text: string): void;
  /** Shows a notice that later updates do not replace. */
  note?(text: string): void;
}

/** Minimum time between updates, in milliseconds. */
const UPDATE_EVERY = 100;

let makeLine: () => ProgressLine = terminalLine;

/** Redirects progress lines from the terminal to another display, such as a notebook's. */
export function useProgressLines(make: () => ProgressLine): void {
  makeLine = make;
}

/** Creates a progress line on the current display. */
export const progressLine = (): ProgressLine => makeLine();

/**
 * Creates a throttled progress line that renders through `show`. The `last` argument of `show` is true for
 * the final text.
 */
export function throttledLine(show: (text: string, last: boolean) => void): ProgressLine {
  let shown = Number.NEGATIVE_INFINITY;
  return {
    update(text) {
      const now = performance.now();
      if (now - shown < UPDATE_EVERY) return;
      shown = now;
      show(text, false);
    },
    done: (text) => show(text, true),
  };
}

/**
 * Returns the output that replaces the cursor's line in a terminal. The text is cut so that it does not wrap. Lines that
 * a user's code has printed in the meantime stay.
 */
export const redrawn = (text = "", columns = Number.POSITIVE_INFINITY): string =>
  `\r${text.slice(0, Math.max(1, columns - 1))}\x1b[K`;

/** Creates a progress line on standard error. A pipe or a log file gets only the notices. */
export function terminalLine(): ProgressLine {
  return {
    ...throttledLine(onTerminal),
    note(text) {
      const stderr = globalThis.process?.stderr;
      stderr?.write(`${stderr.isTTY ? redrawn() : ""}${text}\n`);
    },
  };
}

/** Renders a progress line on standard error. Does nothing unless standard error is a terminal. */
function onTerminal(text: string, last: boolean): void {
  const stderr = globalThis.process?.stderr;
  if (stderr?.isTTY) stderr.write(redrawn(text, stderr.columns ?? 80) + (last ? "\n" : ""));
}
