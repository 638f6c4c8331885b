/**
 * Spanner mutants, each of which breaks one rule.
 *
 * Source: Corbett et al., "Spanner", OSDI 2012, §4.1.1 (leases), §4.1.2 (start and commit wait rules), §4.1.3
 * and §4.2.2 (snapshot reads), and §4.2.1 (two-phase commit).
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type SpannerRules, spannerRules } from "./rules.ts";
import { spannerBy } from "./spanner.ts";

/** Enough clock drift to affect a short run. */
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

/**
 * Settings that spread the timestamps widely and turn off commit wait. With commit wait on, the bug would
 * show only in a read that lasts longer than the wait.
 */
const SPREAD_TIMESTAMPS = { settings: { replicas: 1, wait: false, maxDrift: 0.5 } } as const;

/** A short lease and a long timeout, so that an isolated leader outlives its lease without noticing. */
const ISOLATED_LEADER = {
  nodes: 4,
  settings: { groups: 1, leaderLease: 0.05, rpcTimeout: 3, maxDrift: 200e-6 },
} as const;

export const spannerMutants: readonly Mutant[] = [
  mutant("SP1", "no-commit-wait", "§4.1.2", { hasPassed: () => true }),
  mutant(
    "SP2",
    "timestamp-before-an-earlier-read",
    "§4.1.3",
    { stamp: ({ latest }) => latest },
    SPREAD_TIMESTAMPS,
  ),
  mutant("SP3", "read-at-the-earliest-time", "§4.2.2", { readAt: ({ earliest }) => earliest }),
  mutant("SP4", "read-passes-promises", "§4.1.3", { mustWait: () => false }),
  mutant("SP5", "promise-without-locks", "§4.2.1", { mayPromise: () => true }),
  mutant("SP6", "commit-before-a-promise", "§4.2.1", { commitAt: (low) => low }, SPREAD_TIMESTAMPS),
  mutant("SP7", "timestamps-of-another-lease", "§4.1.1", { isLeased: () => true }, ISOLATED_LEADER),
  // A single replica re-elects itself right after a crash, so leader changes are frequent.
  mutant(
    "SP8",
    "promises-forgotten-by-the-next-leader",
    "§4.2.1",
    { recovers: () => false },
    { settings: { replicas: 1 } },
  ),
];
