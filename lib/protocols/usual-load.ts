/** The default clients and keys of the systems that one node or one key would put at a disadvantage. */
import { LOAD_SETTINGS, NEAR_EVERY_NODE } from "../core/settings/shared/load.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import type { UsualSettings } from "../simulation/shared-settings.ts";
import { stalenessMeasures } from "./measure-shapes.ts";

/** For a system without a single leader. */
export const LEADERLESS = { clients: NEAR_EVERY_NODE } as const satisfies UsualSettings;

/** For a system that orders or places requests by key. */
export const BY_KEY = { keys: LOAD_SETTINGS.keys.max } as const satisfies UsualSettings;

/** Values with which some systems spread their clients or keys. A sweep of such a setting does so at every point. */
export const SPREADING: Readonly<Record<string, string>> = { chains: "2", readShare: "0.5" };

/** Whether the setting `measure` names a metric of stale reads. */
export const measuresStaleness = (measure: unknown = ""): boolean =>
  String(measure)
    .split(",")
    .some((name) => Object.hasOwn(stalenessMeasures, name.trim().split(".")[0]));

/** Lists the nodes that have clients with `near every node`: those with the role of the first one, apart from masters. */
export const serversOf = (
  { role, masters = 0 }: AnyProtocol,
  settings: SystemSpec["settings"],
  nodes: number,
): number[] =>
  Array.from({ length: nodes - masters }, (_, node) => node).filter(
    (node) => role?.(node, settings) === role?.(0, settings),
  );
