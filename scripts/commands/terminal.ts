/**
 * What a command sees of the world: two streams to write to, a signal that says stop, and how wide the screen is.
 *
 * Commands never touch `process`: tests call them with a terminal that keeps what was written.
 */

import { setMaxListeners } from "node:events";

/** Where a command writes and what tells it to stop. */
export interface Terminal {
  /** Results: standard output. Adds no newline. */
  out(text: string): void;
  /** Errors, notes and progress: standard error. Adds no newline. */
  err(text: string): void;
  /** Whether standard error is a screen on which a line can be written over. */
  readonly interactive: boolean;
  /** Columns of the screen. */
  readonly width: number;
  /** Aborted by Ctrl-C or SIGTERM with an `Interrupted` as its reason. */
  readonly signal: AbortSignal;
  /**
   * Work that leaves nothing to be kept, such as loading a user's file: a signal ends the process on the spot, even where that
   * work never rests. Absent: it is heard as ever.
   */
  readonly endingAtOnce?: (<Result>(work: () => Promise<Result>) => Promise<Result>) | undefined;
  /** Whether an error shows where it came from. */
  readonly debug: boolean;
}

/** Signals that end a command after it has left what is finished, with their exit codes. */
const CODES = { SIGINT: 130, SIGTERM: 143 } as const;

/** Why a command was told to stop. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
  readonly code: number;

  constructor(signal: keyof typeof CODES) {
    super(`interrupted by ${signal}`);
    this.code = CODES[signal];
  }
}

/** The exit code of an aborted signal: 130 after Ctrl-C, 143 after SIGTERM. */
export function interruptionCode(signal: AbortSignal): number {
  return signal.reason instanceof Interrupted ? signal.reason.code : CODES.SIGINT;
}

/** The terminal of this process. The first signal asks the command to stop, a second one ends it on the spot. */
export function processTerminal(): Terminal {
  const controller = new AbortController();
  // Every task on a worker thread listens; hundreds of them are no leak.
  setMaxListeners(0, controller.signal);
  const names = ["SIGINT", "SIGTERM"] as const;
  const hear = (name: (typeof names)[number]): void => {
    if (controller.signal.aborted) process.exit(CODES[name]);
    controller.abort(new Interrupted(name));
  };
  for (const name of names) process.on(name, hear);
  for (const stream of [process.stdout, process.stderr]) stream.on("error", leaveOnBrokenPipe);
  return {
    out: (text) => void process.stdout.write(text),
    err: (text) => void process.stderr.write(text),
    interactive: process.stderr.isTTY === true,
    width: process.stdout.columns || process.stderr.columns || 100,
    signal: controller.signal,
    endingAtOnce: async (work) => {
      // With nobody to hear it, the system itself ends the process.
      for (const name of names) process.off(name, hear);
      try {
        return await work();
      } finally {
        for (const name of names) process.on(name, hear);
      }
    },
    debug: (process.env["PROTOLAB_DEBUG"] ?? "") !== "",
  };
}

/** `protolab models | head -1`: the reader has seen enough, which is no error. A full disk is one. */
function leaveOnBrokenPipe(error: NodeJS.ErrnoException): void {
  if (error.code === "EPIPE") {
    // A command that still has files to write carries on without its output.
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
