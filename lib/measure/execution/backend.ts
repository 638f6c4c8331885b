/** Opens the backend on which a study or an analysis simulates. */
import { type Backend, type BackendOptions, openBackend } from "../../runs/backends.ts";
import { type ProtocolCode, protocolCodes } from "../../runs/code/protocol-code.ts";
import { type Executor, inThisThread } from "../../runs/executor.ts";
import { type JobOptions, readJournal, readOn, readWorkers } from "../planning/job-options.ts";

/** An open backend, with the source code of the user's own protocols by name. */
export interface Runner extends Backend {
  readonly codes: ReadonlyMap<string, ProtocolCode>;
}

interface Job extends Pick<BackendOptions, "work" | "isShort"> {
  /** The names of the protocols to simulate. */
  readonly protocols: Iterable<string>;
  /** An executor to use instead of the one that the options select. */
  readonly executor?: Executor | null;
}

/** Opens the backend that the options select. A protocol that cannot be sent to workers runs on this thread. */
export async function openRunner(
  where: string,
  options: Pick<JobOptions, "workers" | "on" | "journal" | "warn">,
  job: Job,
): Promise<Runner> {
  const { warn } = options;
  const { work, isShort } = job;
  const workers = readWorkers(where, options.workers);
  const on = readOn(where, options);
  const { codes, portable, journal } = protocolCodes(work.where, job.protocols, {
    journal: readJournal(where, options),
    warn,
  });
  // A short study of the user's own protocol stays on this thread, where breakpoints work.
  const need = { work, on, workers, isShort, joinsPool: codes.size === 0, journal, warn };
  return { ...(await openBackend(need, job.executor ?? (portable ? null : inThisThread))), codes };
}
