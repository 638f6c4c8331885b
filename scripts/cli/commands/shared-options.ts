/** Flags and types that several commands share. */
import type { Command } from "commander";
import type { Terminal } from "./terminal.ts";

/** Runs a command and returns its exit code. */
export type Action = (terminal: Terminal) => Promise<number>;
export type Choose = (action: Action) => void;
export type Add = (name: string, summary: string, ...examples: readonly string[]) => Command;

/** Formats the examples with which a help text begins. */
export const examplesHelp = (examples: readonly string[]): string =>
  `Example${examples.length === 1 ? "" : "s"}:\n${examples.map((line) => `  npx protolab ${line}\n`).join("")}`;

export const collect = (text: string, before: readonly string[]): string[] => [...before, text];
export const JSON_OPTION = ["--json", "print JSON instead of text"] as const;
export const QUIET_OPTION = ["--quiet", "do not show progress"] as const;
export const ON_OPTION = [
  "--on <backend>",
  "where to simulate: threads on this machine, or redis://HOST:PORT for remote workers (default: threads)",
] as const;
export const JOURNAL_OPTION = [
  "--journal <file>",
  "record each finished run in this file, so that an interrupted study can resume",
] as const;
export const WORKERS_OPTION = ["--workers <count>", "number of threads (default: automatic)"] as const;
export const CONTROL_VARIATE_OPTION = [
  "--control-variate",
  "use control variates (arrival, service, and disk times) to estimate mean latencies with fewer operations",
] as const;

/** Flags of the commands that simulate, as parsed by Commander. */
export interface RunFlags {
  readonly workers?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/** Flags of the commands that take a scenario. */
export interface ScenarioFlags extends RunFlags {
  readonly set: readonly string[];
  readonly fault: readonly string[];
  readonly printScript?: true;
  readonly on?: string;
  readonly journal?: string;
}
