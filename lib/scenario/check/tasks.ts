/**
 * Turns the settings of `protolab check` into fuzzing tasks. Invalid settings are rejected before any thread
 * starts.
 */

import { checkNames, UsageError } from "../../core/errors.ts";
import { readParameter } from "../../core/settings/parameters.ts";
import { readSettings } from "../../core/settings/setting-texts.ts";
import { campaignSystem } from "../../fuzzing/campaign.ts";
import type { CampaignTask } from "../../fuzzing/run-campaigns.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { mutantNamed, mutantsOf } from "../../protocols/mutants.ts";
import { requireCalls } from "../../protocols/require-calls.ts";

/** The flags of `check` that say which system to fuzz and for how many runs, still unparsed. */
export interface CheckSettings {
  readonly walks: string;
  readonly schedules: string;
  readonly from: string;
  readonly nodes: string;
  readonly hasDefaultNodes?: boolean;
  readonly set: readonly string[];
  readonly mutants?: boolean;
  readonly mutant?: string;
}

export const readInteger = (name: string, text: string, min: number): number => {
  const rule = { dimension: "one", integer: true, min, meaning: name } as const;
  return readParameter("check", name, text, rule, true) as number;
};

/**
 * Returns the cluster size. For a BFT protocol, the default size is raised until the cluster tolerates one
 * Byzantine node.
 */
function nodesOf(name: string, flags: CheckSettings): number {
  const nodes = readInteger("nodes", flags.nodes, 1);
  const protocol = protocolNamed(name);
  const { maxByzantine } = protocol;
  if (!flags.hasDefaultNodes || maxByzantine === undefined) return nodes;
  const given = settingsOf(name, flags);
  const toleratesOne = (size: number): boolean =>
    maxByzantine(size, campaignSystem(protocol, size, given).settings) > 0;
  return [0, 1, 2, 3].map((more) => nodes + more).find(toleratesOne) ?? nodes;
}

export function tasksOf(protocol: string, flags: CheckSettings): CampaignTask[] {
  const counts = ["walks", "schedules"] as const;
  if (counts.every((name) => readInteger(name, flags[name], 0) === 0))
    throw new UsageError("check: walks or schedules must be > 0, got 0 for both");
  const base = {
    protocol,
    nodes: nodesOf(protocol, flags),
    settings: settingsOf(protocol, flags),
    ...semanticsIn(flags),
    walks: readInteger("walks", flags.walks, 0),
    schedules: readInteger("schedules", flags.schedules, 0),
    from: readInteger("from", flags.from, 0),
  };
  const mutants = flags.mutant !== undefined ? [mutantNamed(protocol, flags.mutant)] : mutantsOf(protocol);
  // Validate the settings here, because an error thrown on a worker thread loses its class.
  if (flags.mutant !== undefined || flags.mutants) {
    for (const { nodes, settings, semantics } of mutants)
      validateSystem(
        protocol,
        nodes ?? base.nodes,
        { ...settings, ...base.settings },
        base.semantics ?? semantics,
      );
    return mutants.map(({ id, semantics }) => ({
      ...(semantics === undefined ? {} : { semantics }),
      ...base,
      mutant: id,
    }));
  }
  validateSystem(protocol, base.nodes, base.settings, base.semantics);
  return [{ ...base, mutant: null }];
}

function validateSystem(
  name: string,
  nodes: number,
  given: CampaignTask["settings"],
  semantics: CampaignTask["semantics"],
): void {
  const protocol = protocolNamed(name);
  const { settings } = campaignSystem(protocol, nodes, given);
  requireCalls("check", protocol, settings, { semantics });
}

/** Parses the protocol's settings from the `--set` flags. */
function settingsOf(protocol: string, flags: CheckSettings): CampaignTask["settings"] {
  const { parameters } = protocolNamed(protocol);
  const { semantics: _, ...texts } = readSettings("check", "--set", flags.set);
  checkNames(`check ${protocol}`, "setting", Object.keys(texts), [...Object.keys(parameters), "semantics"]);
  return Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [
      key,
      readParameter(protocol, key, text, parameters[key], true),
    ]),
  );
}

/** Extracts `semantics`, which selects the clients' operations and is not a protocol setting. */
function semanticsIn(flags: CheckSettings): Pick<CampaignTask, "semantics"> {
  const { semantics } = readSettings("check", "--set", flags.set);
  return semantics === undefined ? {} : { semantics };
}
