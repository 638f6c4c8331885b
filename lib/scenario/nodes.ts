/** How many nodes a simulation has where the command line does not say: as many as its settings ask for. */
import { DomainError } from "../core/errors.ts";
import { networks } from "../core/networks.ts";
import type { Settings } from "../core/setting-texts.ts";
import { buildSystem } from "../protocols/system.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";

/** Settings that count nodes, of any protocol. */
const COUNTS = [
  "servers",
  "dispatchers",
  "routers",
  "startServers",
  "scaleFrom",
  "fastServers",
  "fanOut",
  "choices",
  "replicas",
  "groups",
  "members",
  "masters",
  "services",
  "participants",
  "toleratedFaults",
  "acks",
];

/** Why a protocol refuses these settings on a given number of nodes; null where it takes them. */
function refusal(protocol: AnyProtocol, own: Settings, nodes: number): string | null {
  try {
    buildSystem(protocol, { network: networks.lan({ nodes, rtt: 0 }), ...own }, true);
    return null;
  } catch (error) {
    if (error instanceof DomainError) return error.message;
    throw error;
  }
}

/**
 * The usual number where the settings allow it, else the next one that they do: 12 servers and a dispatcher are 13 nodes. Protocols check
 * their settings against the number of nodes, and so decide which of the sums and products of the given counts is right.
 */
export function nodesFor(protocol: AnyProtocol, own: Settings, usual: number): number {
  const given = COUNTS.filter((name) => Object.hasOwn(own, name)).map((name) => Number(own[name]));
  if (given.length === 0 || refusal(protocol, own, usual) === null) return usual;
  const all = COUNTS.flatMap((name) => {
    const parameter = protocol.parameters[name];
    return parameter === undefined ? [] : [Number(own[name] ?? parameter.default)];
  });
  const sums = given.flatMap((a) => [
    a,
    a + 1,
    ...all.flatMap((b) => [a + b, a + b + 1, a * b, a * b + 1, a + 2 * b + 1, b + 2 * a + 1]),
  ]);
  const counts = [...new Set(sums)].filter((n) => Number.isInteger(n) && n >= 1 && n <= 1e6);
  const distance = (n: number): number => (n >= usual ? n - usual : 1e6 + usual - n);
  const tried = counts
    .sort((a, b) => distance(a) - distance(b))
    .map((nodes) => ({ nodes, refused: refusal(protocol, own, nodes) }));
  // Where no number fits, the protocol refuses one that is not what is wrong.
  const found =
    tried.find(({ refused }) => refused === null) ??
    tried.find(({ refused }) => !/nodes/.test(refused ?? ""));
  return found?.nodes ?? usual;
}
