/** Worker entry point for one batch of a fuzzing run. The input and the result are plain data. */
import { protocolNamed } from "../protocols/index.ts";
import { mutantNamed } from "../protocols/mutants.ts";
import { enableSourceMaps } from "../runs/builtin.ts";
import { asCallWorker, type CallTask } from "../runs/call-task.ts";
import { loadProtocol } from "../runs/code/load-protocol.ts";
import type { Work } from "../runs/task.ts";
import { type CampaignOptions, type CampaignResult, campaign } from "./campaign.ts";

/** A batch of seeds to run on a protocol or on one of its mutants. */
export interface Part {
  readonly protocol: string;
  /** The bundled source code of the protocol, if it is user-defined. */
  readonly code?: string;
  readonly mutant: string | null;
  readonly nodes: number;
  readonly settings: Readonly<Record<string, number | boolean | string>>;
  readonly from: number;
  readonly walks: number;
  readonly schedules: number;
  /** The kind of calls that clients make, such as `counter` or `lock`. Defaults to reads and writes. */
  readonly semantics?: CampaignOptions["semantics"];
  /** Whether to stop at the first violation. Random walks and fault schedules stop independently. */
  readonly stopAtFirst?: boolean;
}

/** Runs one batch. */
export function runPart(part: Part): CampaignResult {
  if (part.code !== undefined) enableSourceMaps();
  const own = part.code === undefined ? undefined : loadProtocol(part.code);
  const known = own?.mutants.find(({ id }) => id === part.mutant);
  const mutant = part.mutant === null ? null : (known ?? mutantNamed(part.protocol, part.mutant));
  const { nodes, from, walks, schedules, semantics = mutant?.semantics, stopAtFirst = false } = part;
  return campaign(mutant?.protocol ?? own?.protocol ?? protocolNamed(part.protocol), {
    nodes: mutant?.nodes ?? nodes,
    settings: { ...mutant?.settings, ...part.settings },
    from,
    walks,
    schedules,
    stopAtFirst,
    semantics,
  });
}

/** `runPart`, wrapped as a worker task. */
export const runPartPiece = asCallWorker(runPart);

/** Describes the task that workers run for each fuzzing batch. Pass this description to an executor. */
export const campaignParts: Work<CallTask<Part>, CampaignResult> = {
  module: "lib/fuzzing/campaign-part",
  name: "runPartPiece",
  where: "check",
  run: runPartPiece,
};
