/** Flags and types that several commands share. */
import type { Command } from "commander";
import type { Terminal } from "./terminal.ts";

/** Runs a command and returns its exit code. */
export type Action = (terminal: Terminal) => Promise<number>;
export type Choose = (action: Action) => void;
export type Add = (name: string, summary: string, example: string) => Command;

export const collect = (text: string, before: readonly string[]): string[] => [...before, text];
export const JSON_OPTION = ["--json", "print JSON with the field names below, for programs"] as const;
export const QUIET_OPTION = ["--quiet", "no progress"] as const;
export const ON_OPTION = [
  "--on <place>",
  "where to simulate: threads of this machine, or redis://HOST:PORT for its workers (default: threads)",
] as const;
export const WORKERS_OPTION = [
  "--workers <count>",
  "number of threads (default: as many as make it faster)",
] as const;
export const CONTROL_VARIATE_OPTION = [
  "--control-variate",
  "remove known noise (arrivals, service, disks) from mean latencies where that saves operations",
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
}
