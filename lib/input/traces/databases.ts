/** Tells apart databases of the same kind by their addresses. */

import type { Facts } from "./facts.ts";
import { LOCAL_HOST, type Span } from "./spans.ts";

const hostOf = ({ address }: Span): string =>
  address.replace(/:[^:]*$/, "").replace(/^(?:localhost|::1)$/, "127.0.0.1");
const portOf = ({ address }: Span): string => address.replace(/^.*:/, "");

/** Groups calls by the server that they reach. A port counts only if its host has several. */
function byServer(calls: readonly Span[]): Span[][] {
  const addressed = calls.filter(({ address }) => address !== "");
  return [...Map.groupBy(addressed, hostOf)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, own]) => {
      const ports = [...Map.groupBy(own, portOf)].sort(([a], [b]) => Number(a) - Number(b));
      return ports.filter(([port]) => port !== "").length > 1 ? ports.map(([, same]) => same) : [own];
    });
}

/**
 * Names each database after its host if there are several of its kind, or if the facts use that name. A
 * database without a host name of its own gets a number, as in `postgres-2`. Returns the kinds whose
 * databases stay merged because the facts name the kind.
 *
 * @param named converts a host to a valid name of a service
 */
export function nameDatabases(
  calls: readonly Span[],
  facts: Facts,
  named: (host: string) => string,
): string[] {
  const stated = new Set(
    [...facts].flatMap(([name, { pool, sockets }]) => [
      name,
      ...Object.keys({ ...(typeof pool === "object" ? pool : {}), ...sockets }),
    ]),
  );
  const queries = calls.filter(({ database }) => database !== null);
  const kinds = [...Map.groupBy(queries, ({ peer }) => peer)].map(([kind, all]) => ({
    kind,
    all,
    servers: byServer(all),
  }));
  const hosts = Map.groupBy(
    kinds.flatMap(({ servers }) => servers),
    ([first]) => hostOf(first),
  );
  const merged: string[] = [];
  for (const { kind, all, servers } of kinds) {
    const names = servers.map(([first], i) => {
      const host = hostOf(first);
      return LOCAL_HOST.test(host) || hosts.get(host)?.length !== 1 ? `${kind}-${i + 1}` : named(host);
    });
    if (stated.has(kind) && !names.includes(kind)) {
      if (servers.length > 1) merged.push(kind);
      continue;
    }
    if (servers.length < 2 && !stated.has(names[0])) continue;
    for (const [i, own] of servers.entries()) for (const call of own) call.peer = names[i];
    // A span without an address belongs to its service's database, if the service uses only one.
    for (const own of Map.groupBy(all, ({ service }) => service).values()) {
      const [only, other] = new Set(own.flatMap(({ address, peer }) => (address === "" ? [] : peer)));
      if (only !== undefined && other === undefined) for (const call of own) call.peer = only;
    }
  }
  return merged;
}
