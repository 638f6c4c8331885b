/** Runs a child process to completion and captures its output. */
import { spawn } from "node:child_process";

export interface ProgramOptions {
  readonly cwd: string;
  /** Kills the program when aborted. */
  readonly signal?: AbortSignal;
  /** Time in milliseconds after which the program is killed. Defaults to no limit. */
  readonly timeout?: number;
}

export interface ProgramResult {
  /** The exit code, or null if the program was killed by a signal or could not start. */
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/**
 * Runs a program, with the reuse of stored results turned off. If it cannot start, the result has a null `code`
 * and the reason in `err`.
 *
 * @throws the signal's reason, if the signal is aborted
 */
export function runProgram(
  file: string,
  args: readonly string[],
  options: ProgramOptions,
): Promise<ProgramResult> {
  const { cwd, signal, timeout } = options;
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason);
      return;
    }
    const env = { ...process.env, PROTOLAB_REUSE: "off" };
    const child = spawn(file, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"], timeout });
    const stop = (): void => void child.kill();
    signal?.addEventListener("abort", stop, { once: true });
    let out = "";
    let err = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      out += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      err += text;
    });
    const end = (result: ProgramResult): void => {
      signal?.removeEventListener("abort", stop);
      if (signal?.aborted) reject(signal.reason);
      else resolve(result);
    };
    child.on("error", (error) => end({ code: null, out, err: error.message }));
    child.on("close", (code, ended) =>
      end({ code, out, err: ended === null ? err : `${err}\nkilled by ${ended}` }),
    );
  });
}
