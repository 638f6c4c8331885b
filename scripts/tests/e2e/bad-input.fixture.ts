/**
 * Helpers for checking the exact message and exit code for invalid input.
 *
 * The CLI prints one line, `protolab: <message>`. It exits with 1 for an invalid value or file or a failed
 * run, and with 2 for an unknown name or option or a malformed call. The library throws the same errors.
 */
import assert from "node:assert/strict";
import { network, raft, study, workload } from "../../../lib/index.ts";
import { runCli } from "../../cli/cli.ts";
import { describeError } from "../../cli/commands/describe-error.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";

/**
 * A test case: command-line arguments or a library call, the expected exit code, and the expected message.
 */
export type Case = readonly [readonly string[] | (() => unknown), 1 | 2, string];

/**
 * Asserts that each case fails with exactly the expected code and message, and writes nothing to standard
 * output.
 */
export async function refused(list: readonly Case[]): Promise<void> {
  for (const [input, code, message] of list) {
    if (typeof input === "function") {
      const thrown = await outcomeOf(input);
      assert.deepEqual(thrown, { code, message });
      continue;
    }
    const terminal = recordingTerminal();
    const given = await runCli(input, terminal);
    const shown = { code: given, err: terminal.written.err, out: terminal.written.out };
    assert.deepEqual(shown, { code, err: `protolab: ${message}\n`, out: "" }, input.join(" "));
  }
}

async function outcomeOf(call: () => unknown): Promise<object> {
  try {
    await call();
  } catch (error) {
    return describeError(error);
  }
  return { code: 0, message: "no error" };
}

export const set = (...settings: readonly string[]): string[] =>
  settings.flatMap((setting) => ["--set", setting]);
export const model = (name: string, ...settings: readonly string[]): string[] => [
  "model",
  name,
  ...set(...settings),
];
export const simulate = (name: string, ...settings: readonly string[]): string[] => [
  "simulate",
  name,
  ...set("seed=1", ...settings),
];
export const seedRule = "seed must be an integer >= 0 and <= 9007199254740991";
export const group = raft({ network: network.lan({ nodes: 3, rtt: "1 ms" }) });
export const load = study({ system: group, workload: (p) => workload.poisson(p.rate) });
