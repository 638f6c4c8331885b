/** Mutants of primary-backup replication. Each one breaks a single rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { primaryBackup } from "./primary-backup.ts";
import { primaryBackupRules } from "./rules.ts";
import type { PrimaryBackupRules } from "./state.ts";

const APPROACH = "Budhiraja et al., The Primary-Backup Approach, 1993, §8.2";
const LEASES = "Gray, Cheriton, Leases, SOSP 1989, §2";
const SENTINEL = "Redis, High availability with Sentinel, replica selection";

const mutant = (id: string, name: string, source: string, patch: Partial<PrimaryBackupRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  // In synchronous mode, every backup has every write, so promoting the wrong one would be harmless.
  settings: { mode: "semi-synchronous" },
  protocol: erased({ ...primaryBackup, rules: { ...primaryBackupRules, ...patch } }),
});

export const primaryBackupMutants: readonly Mutant[] = [
  mutant("B1", "old-primary-goes-on-serving", LEASES, { mayAnswer: () => true }),
  mutant("B2", "lagging-backup-promoted", SENTINEL, { hasAll: () => true }),
  mutant("B3", "answered-before-the-copies", APPROACH, { copiesNeeded: () => 0 }),
  mutant("B4", "promoted-while-the-primary-is-heard", LEASES, { isSilent: () => true }),
  mutant("B5", "old-primary-keeps-its-own-writes", "Redis, Replication, partial resynchronization", {
    isPrefix: () => true,
  }),
  mutant("B6", "promise-not-durable", "Lamport, The Part-Time Parliament, 1998, §2.2", {
    savePromise: () => {},
  }),
];
