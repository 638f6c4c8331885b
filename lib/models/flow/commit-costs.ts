/** The inputs and flow actions for what a log does after a commit: execute, sync, and announce it. */
import { executionTime } from "../../core/spec/setting-values.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { timeInput } from "./flow-inputs.ts";
import { type Action, type Carried, sendAll } from "./message-flow.ts";

const COMMIT_MESSAGES = ["piggybacked", "separate", "with-value"] as const;
const COMMIT_RECORDS = ["none", "synced"] as const;

export interface CommitCosts {
  readonly cpuExecute: number;
  readonly commitMessages: (typeof COMMIT_MESSAGES)[number];
  readonly commitRecord: (typeof COMMIT_RECORDS)[number];
}

export const FREE_COMMITS: CommitCosts = {
  cpuExecute: 0,
  commitMessages: "piggybacked",
  commitRecord: "none",
};

/** The input of a protocol whose only cost after a commit is the execution. */
export const EXECUTION = { cpuExecute: timeInput("t_e", "CPU time to execute a command at each replica") };

export type Execution = Pick<CommitCosts, "cpuExecute">;

export const readExecution = (system: SystemSpec): Execution => ({ cpuExecute: executionTime(system) });

/** Declares the inputs of `CommitCosts`, with a protocol's defaults. */
export const commitInputs = (
  messages: CommitCosts["commitMessages"],
  record: CommitCosts["commitRecord"] = "none",
) =>
  ({
    ...EXECUTION,
    commitMessages: {
      kind: "choice",
      tex: "c_m",
      choices: COMMIT_MESSAGES,
      default: messages,
      meaning: "whether commits travel with other messages, in their own, or in their own with the value",
    },
    commitRecord: {
      kind: "choice",
      tex: "c_r",
      choices: COMMIT_RECORDS,
      default: record,
      meaning: "whether a commit is synced before it is announced",
    },
  }) as const;

export const readCommitCosts = (system: SystemSpec): CommitCosts => ({
  ...readExecution(system),
  commitMessages: system.settings.commitMessages as CommitCosts["commitMessages"],
  commitRecord: system.settings.syncCommit === true ? "synced" : "none",
});

export const executing = ({ cpuExecute }: Execution, commands = 1): Action[] =>
  cpuExecute * commands > 0 ? [{ execute: cpuExecute * commands }] : [];

/** Returns what a follower executes after it has voted: as many commands as it received, if commits are piggybacked. */
export const executingEarlier = (costs: CommitCosts, commands = 1): Action[] =>
  costs.commitMessages === "piggybacked" ? executing(costs, commands) : [];

export const syncing = ({ commitRecord }: CommitCosts, record: Carried): Action[] =>
  commitRecord === "synced" ? [{ persist: record }] : [];

/**
 * Returns the commit messages to `peers`, each of which then executes the commands and runs `does`.
 *
 * @param message the size of a commit with its value. Only writes have one, and only they execute at the peers.
 */
export function announcing(
  costs: CommitCosts,
  peers: readonly number[],
  message: Carried,
  does: (peer: number) => readonly Action[] = () => [],
): Action[] {
  if (costs.commitMessages === "piggybacked") return [];
  const carried = costs.commitMessages === "with-value" ? message : { ...message, operations: 0 };
  return sendAll(peers, carried, (peer) => [...executing(costs, message.operations), ...does(peer)]);
}
