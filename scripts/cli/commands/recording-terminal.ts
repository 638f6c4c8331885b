/** A terminal that captures output, for tests and the MCP server. */
import { setMaxListeners } from "node:events";
import type { Terminal } from "./terminal.ts";

/** A terminal with its captured output and the controller that interrupts the command. */
export interface RecordingTerminal extends Terminal {
  readonly written: { out: string; err: string };
  readonly controller: AbortController;
}

/** Creates a non-interactive terminal that is 100 columns wide. */
export function recordingTerminal(): RecordingTerminal {
  const written = { out: "", err: "" };
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return {
    written,
    controller,
    out: (text) => {
      written.out += text;
    },
    err: (text) => {
      written.err += text;
    },
    width: 100,
    signal: controller.signal,
    debug: false,
  };
}
