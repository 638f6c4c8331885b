/** Infers the number of nodes from the other settings when `nodes` is not set, and adds the masters. */

import { DomainError, succeeds } from "../core/errors.ts";
import { LIMITS } from "../core/limits.ts";
import type { Settings } from "../core/settings/setting-texts.ts";
import { networks } from "../core/spec/networks.ts";
import type { NetworkSpec } from "../core/spec/system.ts";
import { hasFlag } from "../protocols/declarations.ts";
import { buildSystem } from "../protocols/system.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { sharedSettingsOf } from "../simulation/shared-settings.ts";

const MAX_TRIED_NODES = 200;

/** Whether the protocol accepts these settings with this node count. */
function accepts(protocol: AnyProtocol, own: Settings, nodes: number): boolean {
  // A scenario's defaults may follow the settings, as a store's key space follows its servers.
  const usual = Object.entries(sharedSettingsOf(protocol, own)).filter(([key]) => key in protocol.parameters);
  const texts = Object.fromEntries(usual.map(([key, value]) => [key, String(value)]));
  // A user's `check` often throws a plain `Error`.
  return succeeds([protocol.isUserDefined ? Error : DomainError], () =>
    buildSystem(protocol, { network: networks.lan({ nodes, rtt: 0 }), ...texts, ...own }, true),
  );
}

/**
 * Returns the default node count if the protocol accepts that count, and otherwise the next count that the
 * protocol accepts. For example, 12 servers and a dispatcher need 13 nodes.
 *
 * The candidates are sums and products of the counts in the settings. Each candidate is checked with the
 * protocol's own validation. Counts below the default are tried last.
 */
export function nodesFor(protocol: AnyProtocol, own: Settings, defaultCount: number): number {
  const keys = Object.keys(protocol.parameters).filter((key) => hasFlag(protocol, key, "countsNodes"));
  const stated = keys.filter((name) => Object.hasOwn(own, name));
  const mayNeedMore = stated.length > 0 || protocol.isUserDefined;
  if (!mayNeedMore || accepts(protocol, own, defaultCount)) return defaultCount;
  const given = stated.map((name) => Number(own[name]));
  const all = keys.map((key) => Number(own[key] ?? protocol.parameters[key].default));
  const sums = given.flatMap((a) => [
    a,
    a + 1,
    ...all.flatMap((b) => [a + b, a + b + 1, a * b, a * b + 1, a + 2 * b + 1, b + 2 * a + 1]),
  ]);
  // The roles of a user's protocol may add up in any way.
  const small = Array.from({ length: protocol.isUserDefined ? MAX_TRIED_NODES : 0 }, (_, i) => i + 1);
  const counts = [...new Set([...sums, ...small])].filter((n) => Number.isInteger(n) && n >= 1 && n <= 1e6);
  const distance = (n: number): number => (n >= defaultCount ? n - defaultCount : 1e6 + defaultCount - n);
  counts.sort((a, b) => distance(a) - distance(b));
  // If no count is valid, take one that fits the first counts in the settings, or else one above the limit.
  // The error that the user then sees names the real problem.
  const fewer = stated.map((_, i) => stated.slice(0, stated.length - i).map((name) => [name, own[name]]));
  for (const settings of [own, ...fewer.map((entries) => Object.fromEntries(entries))]) {
    const found = counts.find((nodes) => accepts(protocol, settings, nodes));
    if (found !== undefined) return found;
  }
  const limit = LIMITS[protocol.nodeLimit ?? "nodes"];
  // A setting that can exceed the limit on nodes needs no more of them, and has a limit of its own.
  const capped = Object.fromEntries(stated.map((name, i) => [name, String(Math.min(given[i], limit + 1))]));
  if (accepts(protocol, { ...own, ...capped }, defaultCount)) return defaultCount;
  return counts.find((nodes) => nodes > limit) ?? defaultCount;
}

/** Adds the masters, which `nodes` and `place` do not count, at the site of the first node. */
export const withMasters = (network: NetworkSpec, masters: number): NetworkSpec =>
  masters === 0
    ? network
    : {
        ...network,
        placement: [...network.placement, ...new Array<number>(masters).fill(network.placement[0])],
      };

export const masterNotes = ({ name, masters }: AnyProtocol): string[] =>
  masters
    ? [`${name} has ${masters} more ${masters === 1 ? "node that stores" : "nodes that store"} no data`]
    : [];
