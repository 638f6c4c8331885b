/**
 * Mutants of the Dynamo store. Each one breaks a single rule.
 *
 * Sources: DeCandia et al., "Dynamo", SOSP 2007; Preguiça et al., "Dotted version vectors", 2010.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import type { DynamoRules } from "./coordinator.ts";
import { dynamoRules, dynamoStore } from "./dynamo-store.ts";
import { type Siblings, siblings } from "./versions.ts";

const DYNAMO = "DeCandia et al., Dynamo, SOSP 2007";
/** Offset that makes a version number look more recent. */
const TIMESTAMP_OFFSET = 1e7;

const mutant = (
  id: string,
  name: string,
  source: string,
  patch: Partial<DynamoRules>,
  settings: Mutant["settings"] = {},
): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  protocol: erased({ ...dynamoStore, rules: { ...dynamoRules, ...patch } }),
  settings,
  nodes: 5,
});

/** Gives every version in a cell a later timestamp, as if it had just been written. */
const restamped = (cell: Siblings): Siblings =>
  siblings(
    cell.key,
    cell.versions.map((version) => ({ ...version, number: version.number + TIMESTAMP_OFFSET })),
    cell,
  );

export const dynamoStoreMutants: readonly Mutant[] = [
  mutant(
    "Y1",
    "sloppy-counted-as-quorum",
    `${DYNAMO}, §4.6`,
    { countsFor: (home) => home },
    { sloppy: false },
  ),
  mutant(
    "Y2",
    "hint-counted-beside-its-home",
    `${DYNAMO}, §4.6`,
    { countsFor: (_home, from) => from },
    { coordinator: "any" },
  ),
  mutant(
    "Y3",
    "repair-with-new-time-stamp",
    `${DYNAMO}, §5`,
    { repairOf: (newest) => restamped(newest as Siblings) },
    { readRepair: true },
  ),
  mutant("Y4", "sibling-dropped", `${DYNAMO}, §4.4`, {
    joined: (cell, held) => (!held || cell.version > held.version ? cell : held),
  }),
];
