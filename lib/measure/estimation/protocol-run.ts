/** Resolves a task's protocol, and turns exceptions from user-defined protocols into error outcomes. */
import type { SystemSpec } from "../../core/spec/system.ts";
import { filesOfCode, thrownByHandler } from "../../protocols/handler-error.ts";
import { protocolIndex, protocolNamed } from "../../protocols/index.ts";
import { ownProtocol } from "../../protocols/registry.ts";
import { enableSourceMaps } from "../../runs/builtin.ts";
import { loadProtocol } from "../../runs/code/load-protocol.ts";
import { type Outcome, outcomeOf, type Task } from "../../runs/task.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";

/** A task that simulates a system. */
export interface SystemTask extends Task {
  readonly system: SystemSpec;
  /** Source code of the system's protocol, if it is user-defined. */
  readonly code?: string;
}

/** Returns a task's protocol, which is either built in or defined by the task's code. */
export function protocolOf({
  code,
  system,
}: {
  readonly system: SystemSpec;
  readonly code?: string | undefined;
}): AnyProtocol {
  if (code === undefined) return protocolNamed(system.protocol);
  enableSourceMaps();
  return loadProtocol(code).protocol;
}

/**
 * Calls `run` and returns its outcome. An unexpected exception from a user-defined protocol becomes an error
 * outcome. An unexpected exception from a built-in protocol indicates a bug in Protolab and is rethrown.
 */
export function outcomeOfTask<Value>(task: SystemTask, run: () => Value): Outcome<Value> {
  try {
    return outcomeOf(run);
  } catch (error) {
    const { protocol } = task.system;
    if (protocolIndex.has(protocol)) throw error;
    const files =
      task.code === undefined ? [ownProtocol(protocol)?.place?.file ?? "?"] : filesOfCode(task.code);
    return { is: "error", name: "DomainError", message: thrownByHandler(protocolOf(task), error, files) };
  }
}
