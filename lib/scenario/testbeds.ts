/** Builds a testbed's network, on which every server has its own clients. */

import { deterministic, meanOf } from "../core/distributions.ts";
import { DomainError, UsageError } from "../core/errors.ts";
import { networks } from "../core/spec/networks.ts";
import { numberedNames, occupiedSites } from "../core/spec/real-sites.ts";
import { siteLinksOf } from "../core/spec/site-links.ts";
import type { NetworkSpec, SystemSpec } from "../core/spec/system.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { readLan, readMatrix, readNetwork, readNodes, readPlacement, readSiteLinks } from "./machines.ts";
import type { SettingReader } from "./setting-reader.ts";

/** Round-trip time between clients and their nearest server, in seconds. */
const CLIENT_RTT = 1e-4;
/** Every server has its own site, so the table of delays grows with the square of this number. */
const MAX_SERVERS = 500;

/**
 * Returns the setting that counts the servers of a protocol with further roles, such as routers. Such a protocol
 * keeps its own clients. Returns undefined for other protocols.
 */
export const serverSetting = ({ role, masters, parameters }: AnyProtocol): string | undefined =>
  role !== undefined && masters === undefined
    ? ["servers", "brokers"].find((key) => key in parameters)
    : undefined;

/** Reads a testbed's network, without the masters. */
export function testbedNetwork(
  reader: SettingReader,
  protocol: AnyProtocol,
  defaultNodes: (usual: number) => number,
): NetworkSpec {
  if (reader.has("oneWay"))
    throw new UsageError(`${reader.fileOf("oneWay") ?? reader.where}: oneWay has no effect with a testbed`);
  const servers = serverNetwork(reader, defaultNodes);
  const { length } = servers.placement;
  if (length > MAX_SERVERS)
    throw new DomainError(`${reader.where}: nodes must be <= ${MAX_SERVERS} with a testbed, got ${length}`);
  return serverSetting(protocol) === undefined ? withOwnSites(servers) : servers;
}

function serverNetwork(reader: SettingReader, defaultNodes: (usual: number) => number): NetworkSpec {
  const place = reader.has("rtts") ? undefined : placeOf(reader, defaultNodes);
  if (place === undefined) return readNetwork(reader, defaultNodes);
  const interleave = !reader.has("place") && !followsPlace(reader);
  if (reader.has("rttMatrix")) reader.rejectIfSet(["rtt"], "with rttMatrix");
  if (!reader.has("rtt") && reader.text("rttMatrix") !== undefined)
    return readMatrix(reader, { place, interleave });
  reader.rejectIfSet(["window"], "without rttMatrix");
  const [between, within] = (["rtt", "within"] as const).map((key) => readLan(reader, 1, key));
  const sites = Object.keys(place);
  const { placement } = networks.fromMatrix({
    sites,
    rtt: sites.map(() => sites.map(() => 0)),
    place,
    interleave,
  });
  const oneWay = sites.map((a) => sites.map((b) => (a === b ? within : between).oneWay[0][0]));
  return { ...between, sites, placement, oneWay, ...siteLinksOf(reader.where, sites, readSiteLinks(reader)) };
}

/** Whether `nodes` has replaced the `place` of a testbed's file, whose sites and proportions then still apply. */
const followsPlace = (reader: SettingReader): boolean =>
  reader.sources.replaced?.place !== undefined &&
  reader.defaultFor("place") === undefined &&
  !reader.has("sites");

/** Lists each site once per server, taking the sites in turn. */
const inTurn = (place: Readonly<Record<string, number>>): string[] =>
  Array.from({ length: Math.max(...Object.values(place)) }, (_, round) =>
    Object.keys(place).filter((site) => place[site] > round),
  ).flat();

/** Returns the number of servers at each site, or undefined if the testbed has only one site. */
function placeOf(
  reader: SettingReader,
  defaultNodes: (usual: number) => number,
): Record<string, number> | undefined {
  const place = reader.text("place");
  if (place !== undefined) {
    reader.rejectIfSet(["nodes", "sites"], "with place, which gives the number of servers at each site");
    return readPlacement(reader.where, place);
  }
  const pattern = followsPlace(reader)
    ? readPlacement(reader.where, reader.sources.replaced?.place ?? "")
    : null;
  const sites = pattern ? inTurn(pattern) : reader.text("sites")?.split(",");
  if (sites === undefined) return undefined;
  const counts = new Map(Object.keys(pattern ?? {}).map((site) => [site, 0]));
  const nodes = readNodes(reader, defaultNodes);
  for (let node = 0; node < nodes; node++) {
    const site = sites[node % sites.length].trim();
    counts.set(site, (counts.get(site) ?? 0) + 1);
  }
  return Object.fromEntries(counts);
}

/**
 * Gives each server its own site, such as `Tokyo` and `Tokyo 2`, and keeps the delays between servers. Clients
 * use their nearest server, so with shared sites some servers would get no requests.
 */
function withOwnSites(network: NetworkSpec): NetworkSpec {
  const { sites, placement, oneWay, siteLinks } = network;
  const origins = [...placement, ...[...sites.keys()].filter((site) => !placement.includes(site))];
  const names = numberedNames(origins.map((site) => sites[site]));
  const partOf = origins.map((site) => origins.indexOf(site));
  const split = origins.length > sites.length && { partOf };
  const means = oneWay.map((row) => row.map(meanOf));
  const delays = origins.map((from, i) => {
    const nearest = Math.min(...origins.flatMap((to, j) => (i === j ? [] : means[from][to])));
    const local = deterministic(Math.min(CLIENT_RTT, nearest) / 2).spec;
    return origins.map((to, j) => (i === j ? local : oneWay[from][to]));
  });
  const links = siteLinks && { siteLinks: { ...siteLinks, origins } };
  return { ...network, sites: names, placement: [...placement.keys()], oneWay: delays, ...split, ...links };
}

/**
 * Notes the roles that `nodes` does not count, and the settings of a testbed's file that have no effect.
 *
 * @throws UsageError if the nodes have several roles and sites, and the protocol does not say which are servers
 */
export function testbedNotes(
  reader: SettingReader,
  protocol: AnyProtocol,
  { network, settings }: SystemSpec,
): string[] {
  const { name, role, masters } = protocol;
  const roles = [...new Set(network.placement.map((_, node) => role?.(node, settings)))];
  const servers = serverSetting(protocol);
  if (servers === undefined && roles.length > 1 && masters === undefined && occupiedSites(network) > 1)
    throw new UsageError(
      `${reader.where}: a testbed cannot place the roles of ${name} (${roles.join(", ")}) at several sites; use testbed=lan, or state the network and clients="every site"`,
    );
  const placed = `${name} places its roles (${roles.join(", ")}) at the sites in turn; nodes sets only its ${servers}`;
  return [...(servers === undefined ? [] : [placed]), ...reader.idle];
}
