import { measuredNotes, networkNotes } from "../../core/spec/file-notes.ts";
import type { ConfigAccount } from "../../core/spec/origin.ts";
import { packagePath } from "../../files/package-paths.ts";
import { configurationsOf } from "../../protocols/given-settings.ts";
import type { RunFacts } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { runGit } from "./git-commit.ts";
import { protolabVersion } from "./version.ts";

/** The software versions, platform, seed, and timing of a study. */
export interface ResultProvenance {
  readonly protolab: string;
  readonly node: string;
  readonly platform: string;
  /** HEAD of the Git repository that contains this copy of Protolab, or null if there is none. */
  readonly commit: string | null;
  readonly seed: number;
  readonly workers: number;
  readonly complete: boolean;
  readonly started: string;
  readonly ended: string;
  readonly seconds: number;
  /**
   * Assumptions made while parsing input files for networks, latencies, and arrivals. Absent if there were
   * none.
   */
  readonly notes?: readonly string[];
  /** The settings that were read from a product's configuration files, and the directives that were ignored. */
  readonly configurations?: readonly ConfigAccount[];
}

/** Collects the provenance of a study. */
export const resultProvenance = (
  facts: RunFacts,
  rows: readonly Pick<StudyRow, "system" | "workload">[],
): ResultProvenance =>
  (facts.provenance as ResultProvenance | undefined) ??
  provenanceOf({ ...facts, seed: facts.settings.seed }, rows);

/** Collects the provenance of any job, given the systems and workloads that it simulated. */
export function provenanceOf(
  {
    seed,
    workers,
    complete,
    started,
    ended,
  }: Pick<RunFacts, "workers" | "complete" | "started" | "ended"> & { readonly seed: number },
  of: Parameters<typeof networkNotes>[0],
): ResultProvenance {
  const notes = [...networkNotes(of), ...measuredNotes(of)];
  return {
    protolab: protolabVersion(),
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    commit: runGit(packagePath(), "rev-parse", "HEAD") ?? null,
    seed,
    workers,
    complete,
    started: started.toISOString(),
    ended: ended.toISOString(),
    seconds: (ended.getTime() - started.getTime()) / 1000,
    ...(notes.length === 0 ? {} : { notes }),
    ...configurationsOf(of),
  };
}
