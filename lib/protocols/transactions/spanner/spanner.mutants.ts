/**
 * Spanner with one rule broken at a time.
 *
 * Source: Corbett et al., "Spanner", OSDI 2012: §4.1.1 for leases, §4.1.2 for the start and commit wait rules, §4.1.3 and §4.2.2 for reads
 * at a timestamp, §4.2.1 for two-phase commit.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type SpannerRules, spannerRules } from "./rules.ts";
import { spannerBy } from "./spanner.ts";

/** Clocks that drift so much that short runs show it. */
const DRIFTING = { maxDrift: 0.1, pollInterval: 1 } as const;

const mutant = (
  id: string,
  name: string,
  section: string,
  patch: Partial<SpannerRules>,
  more: Pick<Mutant, "nodes" | "settings"> = {},
): Mutant => ({
  id,
  name,
  source: `Corbett et al., Spanner, OSDI 2012, ${section}`,
  kind: "safety",
  semantics: "transaction",
  ...more,
  settings: { ...DRIFTING, ...more.settings },
  protocol: erased(spannerBy({ ...spannerRules, ...patch })),
});

/** Timestamps far apart, of commits that do not wait for theirs: else a read would have to be under way for as long as that. */
const APART = { settings: { replicas: 1, wait: false, maxDrift: 0.5 } } as const;

/** Leaders that are alone for long, and do not notice. */
const ALONE = {
  nodes: 4,
  settings: { groups: 1, leaderLease: 0.05, patience: 3, maxDrift: 200e-6 },
} as const;

export const spannerMutants: readonly Mutant[] = [
  mutant("SP1", "no-commit-wait", "§4.1.2", { hasPassed: () => true }),
  mutant("SP2", "timestamp-before-an-earlier-read", "§4.1.3", { stamp: ({ latest }) => latest }, APART),
  mutant("SP3", "read-at-the-earliest-time", "§4.2.2", { readAt: ({ earliest }) => earliest }),
  mutant("SP4", "read-passes-promises", "§4.1.3", { mustWait: () => false }),
  mutant("SP5", "promise-without-locks", "§4.2.1", { mayPromise: () => true }),
  mutant("SP6", "commit-before-a-promise", "§4.2.1", { commitAt: (low) => low }, APART),
  mutant("SP7", "timestamps-of-another-lease", "§4.1.1", { isLeased: () => true }, ALONE),
  // A group of one soon has its next leader: itself, after a crash.
  mutant(
    "SP8",
    "promises-forgotten-by-the-next-leader",
    "§4.2.1",
    { recovers: () => false },
    { settings: { replicas: 1 } },
  ),
];
