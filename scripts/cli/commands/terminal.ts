/**
 * A command's interface to its process: the output streams, the abort signal, and the screen width.
 *
 * Commands write through a `Terminal` instead of `process`, so that tests can capture their output.
 */

import { setMaxListeners } from "node:events";
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { redrawn } from "../../../lib/measure/progress/progress-line.ts";

/** The output streams and abort signal of a command. */
export interface Terminal {
  /** Writes results to standard output. Adds no newline. */
  out(text: string): void;
  /** Writes errors, notes, and progress to standard error. Adds no newline. */
  err(text: string): void;
  /** Replaces the line of progress, or removes it if the text is empty. Absent if standard error is a pipe or a file. */
  readonly status?: ((text: string) => void) | undefined;
  /** Screen width in columns. */
  readonly width: number;
  /** Aborts on Ctrl-C or SIGTERM, with an `Interrupted` error as the reason. */
  readonly signal: AbortSignal;
  /**
   * Runs `work` with the signal handlers removed, so that Ctrl-C kills the process even if `work` never
   * yields. Use it for work with no partial results, such as loading a user's file. If absent, call `work`
   * directly.
   */
  readonly endingAtOnce?: (<Result>(work: () => Promise<Result>) => Promise<Result>) | undefined;
  /** Whether to print stack traces with errors. */
  readonly debug: boolean;
}

/** Signals that stop a command gracefully, and their exit codes. */
const SIGNAL_EXIT_CODES = { SIGINT: 130, SIGTERM: 143 } as const;

/** The abort reason after SIGINT or SIGTERM. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
  readonly code: number;

  constructor(signal: keyof typeof SIGNAL_EXIT_CODES) {
    super(`interrupted by ${signal}`);
    this.code = SIGNAL_EXIT_CODES[signal];
  }
}

/** Returns the exit code for an aborted signal: 130 after Ctrl-C, or 143 after SIGTERM. */
export function interruptionCode(signal: AbortSignal): number {
  return signal.reason instanceof Interrupted ? signal.reason.code : SIGNAL_EXIT_CODES.SIGINT;
}

/**
 * Creates the terminal for this process. The first signal stops the command gracefully, and a second exits at
 * once.
 */
export function processTerminal(): Terminal {
  const controller = new AbortController();
  // Each worker task adds a listener, so hundreds of listeners do not indicate a leak.
  setMaxListeners(0, controller.signal);
  const names = ["SIGINT", "SIGTERM"] as const;
  const onSignal = (name: (typeof names)[number]): void => {
    if (controller.signal.aborted) process.exit(SIGNAL_EXIT_CODES[name]);
    controller.abort(new Interrupted(name));
  };
  for (const name of names) process.on(name, onSignal);
  /** Number of calls of `endingAtOnce` in progress. */
  let depth = 0;
  for (const stream of [process.stdout, process.stderr]) stream.on("error", exitOnWriteError);
  return {
    out: (text) => void process.stdout.write(text),
    err: (text) => void process.stderr.write(text),
    status: process.stderr.isTTY
      ? (text) => void process.stderr.write(redrawn(text, process.stderr.columns || 100))
      : undefined,
    width: process.stdout.columns || process.stderr.columns || 100,
    signal: controller.signal,
    endingAtOnce: async (work) => {
      // Removing the handlers would drop a signal that has arrived but has not been handled yet. Signals are
      // handled between two turns of the event loop.
      await yieldToEventLoop();
      await yieldToEventLoop();
      // With no handler installed, a signal takes its default action and kills the process.
      if (depth++ === 0) for (const name of names) process.off(name, onSignal);
      try {
        return await work();
      } finally {
        if (--depth === 0) for (const name of names) process.on(name, onSignal);
      }
    },
    debug: (process.env["PROTOLAB_DEBUG"] ?? "") !== "",
  };
}

/** Runs work that has no partial results, so that a signal kills the process even if the work never yields. */
export function killable<Result>(terminal: Terminal, work: () => Result | Promise<Result>): Promise<Result> {
  const { endingAtOnce = (given) => given() } = terminal;
  return endingAtOnce(async () => {
    terminal.signal.throwIfAborted();
    return work();
  });
}

/** Exits with 0 on a closed pipe, as in `protolab models | head -1`, and with 1 on other write errors. */
function exitOnWriteError(error: NodeJS.ErrnoException): void {
  if (error.code === "EPIPE") {
    // If the command still has files to write, let it continue although its standard output is gone.
    if (process.argv.some((word) => /^(--out|--journal|--in-place)(=|$)|^out=/.test(word))) return;
    process.exit(0);
  }
  try {
    process.stderr.write(`protolab: output cannot be written (${error.message})\n`);
  } finally {
    process.exit(1);
  }
}

/** Prints data as JSON if `--json` was given, and otherwise the lines. Returns exit code 0. */
export function print(
  terminal: Terminal,
  { json }: { readonly json?: boolean },
  data: unknown,
  lines: () => readonly string[],
): number {
  terminal.out(`${json ? JSON.stringify(data, null, 2) : lines().join("\n")}\n`);
  return 0;
}
