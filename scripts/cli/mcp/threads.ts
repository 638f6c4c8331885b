/**
 * Runs the command lines of MCP tool calls on worker threads.
 *
 * A simulation run never yields to the event loop, and one run can take minutes. On the server's thread, it
 * would block cancellations and the time limit. A worker thread can be terminated at any point.
 */
import { type MessagePort, parentPort, Worker, workerData } from "node:worker_threads";
import { runCli } from "../cli.ts";
import { PROGRAM } from "../commands/program-path.ts";
import { withOnlyFiles } from "../commands/protocol-argument.ts";
import { recordingTerminal } from "../commands/recording-terminal.ts";
import { loadAllowed } from "./gate.ts";

export interface CommandOutput {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** A thread sends its progress lines as strings, and then the output. */
type ThreadMessage = string | CommandOutput;

/** Whether `CommandThreads` started this thread. */
export const isCommandThread = (): boolean => workerData?.mcpCommands === true;

/** Imports the listed protocol files, and then runs each command line that the server sends. */
export async function serveCommands(paths: readonly string[]): Promise<number> {
  const port = parentPort as MessagePort;
  await loadAllowed(paths);
  port.on("message", async (words: readonly string[]) => {
    const recording = recordingTerminal();
    const status = (text: string): void => {
      // The `size` command does not know its total amount of work and always reports 0% progress.
      if (text !== "") port.postMessage(text.replace(/^ *0%/, "").trim());
    };
    const code = await withOnlyFiles(paths, () => runCli(words, { ...recording, status }));
    port.postMessage({ code, ...recording.written } satisfies ThreadMessage);
  });
  return 0;
}

/** Gives each running command its own thread. Keeps one idle thread, because starting one is slow. */
export class CommandThreads {
  readonly #paths: readonly string[];
  #idle: Worker | undefined;

  /** @param paths absolute paths of the protocol files that commands may import */
  constructor(paths: readonly string[]) {
    this.#paths = paths;
  }

  /** Runs a command line. If `signal` aborts, terminates the thread and rejects with the signal's reason. */
  async run(
    words: readonly string[],
    signal: AbortSignal,
    onProgress: (line: string) => void,
  ): Promise<CommandOutput> {
    signal.throwIfAborted();
    const thread = this.#idle ?? this.#start();
    this.#idle = undefined;
    let removeListeners = (): void => {};
    try {
      const output = await new Promise<CommandOutput>((resolve, reject) => {
        const onMessage = (message: ThreadMessage): void =>
          typeof message === "string" ? onProgress(message) : resolve(message);
        const onExit = (code: number): void =>
          reject(new Error(`mcp: the command exited early with code ${code}; see the server's log`));
        const onAbort = (): void => reject(signal.reason);
        thread.on("message", onMessage).on("error", reject).on("exit", onExit);
        signal.addEventListener("abort", onAbort);
        removeListeners = () => {
          thread.off("message", onMessage).off("error", reject).off("exit", onExit);
          signal.removeEventListener("abort", onAbort);
        };
        thread.postMessage(words);
      });
      this.close();
      this.#idle = thread;
      return output;
    } catch (error) {
      void thread.terminate();
      throw error;
    } finally {
      removeListeners();
    }
  }

  /** Terminates the idle thread. A running command stops through its signal. */
  close(): void {
    void this.#idle?.terminate();
    this.#idle = undefined;
  }

  #start(): Worker {
    const argv = ["mcp", ...this.#paths.flatMap((path) => ["--allow", path])];
    const thread = new Worker(PROGRAM, {
      argv,
      execArgv: [],
      workerData: { mcpCommands: true },
      stdout: true,
    });
    // Standard output carries only MCP messages, even if a user's protocol calls `console.log`.
    thread.stdout.on("data", (chunk) => process.stderr.write(chunk));
    const discard = (): void => {
      if (this.#idle === thread) this.#idle = undefined;
    };
    return thread.on("error", discard).on("exit", discard);
  }
}
