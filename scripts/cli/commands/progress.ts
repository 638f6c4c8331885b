/**
 * Reports progress on standard error. A terminal gets one line that is redrawn, and a log gets a line every
 * 10%.
 */
import type { Terminal } from "./terminal.ts";

export interface Progress {
  /** Reports the fraction completed, from 0 to 1, and a single-line status. */
  update(fraction: number, text: string): void;
  /** Prints a permanent line. */
  note(text: string): void;
  /** Prints a part of the result in a terminal, if the command takes long. */
  partial(text: string): void;
  /** Clears the progress line. */
  end(): void;
}

const SILENT: Progress = { update: () => {}, note: () => {}, partial: () => {}, end: () => {} };
/** Minimum time between redraws, in milliseconds. */
const REDRAW_INTERVAL_MS = 80;
/** Progress lines are not logged until the command has run for this many milliseconds. */
const LOG_DELAY_MS = 1000;

/** A command that ends within this many milliseconds shows no partial results. */
const PARTIAL_DELAY_MS = 3000;

/** Returns a progress reporter for the terminal, or a silent one with `--quiet`. */
export function progressOf(terminal: Terminal, quiet: boolean): Progress {
  if (quiet) return SILENT;
  return terminal.status ? interactiveProgress(terminal, terminal.status) : loggedProgress(terminal);
}

function interactiveProgress(terminal: Terminal, status: (text: string) => void): Progress {
  let drawn = Number.NEGATIVE_INFINITY;
  let shown = false;
  const clear = (): void => {
    if (shown) status("");
    shown = false;
  };
  const begun = performance.now();
  const waiting: string[] = [];
  return {
    partial: (text) => void waiting.push(text),
    update(fraction, text) {
      const now = performance.now();
      if (now - begun >= PARTIAL_DELAY_MS) for (const line of waiting.splice(0)) this.note(line);
      if (fraction < 1 && now - drawn < REDRAW_INTERVAL_MS) return;
      drawn = now;
      status(`${percent(fraction)} ${text}`);
      shown = true;
    },
    note(text) {
      clear();
      terminal.err(`${text}\n`);
    },
    end: clear,
  };
}

function loggedProgress(terminal: Terminal): Progress {
  let tenths = 0;
  const startTime = performance.now();
  return {
    update(fraction, text) {
      const reached = Math.floor(fraction * 10 + 1e-9);
      if (reached <= tenths) return;
      tenths = reached;
      if (performance.now() - startTime < LOG_DELAY_MS) return;
      terminal.err(`${percent(fraction)} ${text}\n`);
    },
    note: (text) => terminal.err(`${text}\n`),
    partial: () => {},
    end: () => {},
  };
}

function percent(fraction: number): string {
  return `${String(Math.floor(100 * Math.min(1, Math.max(0, fraction)) + 1e-9)).padStart(3)}%`;
}
