/** `protolab collect FOLDER`: merges the parts of a sweep into one table and one set of result files. */
import { DataError } from "../../../lib/core/errors.ts";
import { journalOf, openParts } from "../../../lib/study/backends/parts-folder.ts";
import { Inventory } from "../../../lib/study/backends/parts-inventory.ts";
import { checkOutputFolder } from "./output-paths.ts";
import { progressOf } from "./progress.ts";
import { readWorkers } from "./run-flags.ts";
import { runStudy } from "./run-study.ts";
import type { Terminal } from "./terminal.ts";

export interface CollectFlags {
  readonly finish?: boolean;
  readonly out?: string;
  readonly workers?: string;
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/**
 * Replays the study from its parts' journals, so that the result is byte-identical to a run on one machine.
 */
export async function collect(terminal: Terminal, folder: string, flags: CollectFlags): Promise<number> {
  const workers = readWorkers("collect", flags.workers);
  checkOutputFolder(flags.out);
  const { endingAtOnce = (work) => work() } = terminal;
  const parts = await endingAtOnce(() => openParts(folder));
  const inventory = new Inventory(folder, parts);
  const { finish = false, quiet = false, json } = flags;
  await runStudy(terminal, progressOf(terminal, quiet), {
    file: folder,
    study: parts.study,
    options: {
      ...parts.options,
      ...(workers === undefined ? {} : { workers }),
      ...(finish ? { journal: journalOf(folder, "rest") } : {}),
    },
    over: (chosen) => inventory.over(finish ? chosen : null),
    onPlanned: inventory.planned,
    out: flags.out ?? folder,
    json,
    hint: "",
  });
  const { complaint } = inventory;
  if (complaint !== undefined && !terminal.signal.aborted) throw new DataError(complaint);
  return 0;
}
