/** Maps a deployment's services to nodes, and its replicas to sites and availability zones. */
import { UsageError, unknownName } from "../../core/errors.ts";
import { FieldReader } from "../../core/services/fields.ts";
import { firstNodes, type Service, type ServiceGraph } from "../../core/services/graph.ts";
import { readService } from "../../core/services/read-service.ts";
import type { NetworkSpec, NodeId } from "../../core/spec/system.ts";

/** The zones of a network that has a single site. They fail separately, but have the same round-trip time. */
const DEFAULT_ZONES = ["a", "b", "c"];

export interface Layout {
  readonly services: readonly Service[];
  /** The first node of each service. */
  readonly first: readonly NodeId[];
  /** The clients, as an async service that holds no worker while it waits for replies. */
  readonly clients: Service;
  /** Returns the index of the service that a node belongs to, or −1 for node 0. */
  indexAt(node: NodeId): number;
}

const layouts = new WeakMap<ServiceGraph, Layout>();

export function layoutOf(graph: ServiceGraph): Layout {
  const known = layouts.get(graph);
  if (known !== undefined) return known;
  const { services, entries } = graph;
  const first = firstNodes(services);
  const behavior = { steps: [], allSteps: new Map(), calls: entries.map(({ call }) => call) };
  const clients = readService(new FieldReader("services", []), "clients", { async: true }, behavior);
  const indexes = [-1, ...services.flatMap(({ servers }, index) => new Array<number>(servers).fill(index))];
  const indexAt = (node: NodeId): number => indexes[node] ?? services.length - 1;
  const layout = { services, first, clients, indexAt };
  layouts.set(graph, layout);
  return layout;
}

/** Returns each node's availability zone. The clients and external services are in none. */
export function zonesOf(graph: ServiceGraph, { sites, placement }: NetworkSpec): (string | null)[] {
  const { services, first, indexAt } = layoutOf(graph);
  return placement.map((site, node) => {
    const index = indexAt(node);
    if (index < 0 || services[index].external) return null;
    const zones = services[index].zones ?? DEFAULT_ZONES;
    return sites.length > 1 ? sites[site] : zones[(node - first[index]) % zones.length];
  });
}

/**
 * Places each service at its `at`, or spreads it in turn across its `zones` or else across all sites.
 *
 * @param clientsAt the site of node 0, which otherwise stays where it is
 */
export function spreadReplicas(
  services: readonly Service[],
  network: NetworkSpec,
  clientsAt?: string,
): NetworkSpec {
  const siteOf = (name: string, site: string): number => {
    const index = network.sites.indexOf(site);
    if (index < 0) throw unknownName("services", `region of ${name}`, site, network.sites);
    return index;
  };
  const placement = services.flatMap(({ name, at, zones, servers }) => {
    const sites = (at === null ? (zones ?? network.sites) : [at]).map((site) => siteOf(name, site));
    return Array.from({ length: servers }, (_, replica) => sites[replica % sites.length]);
  });
  const clients = clientsAt === undefined ? network.placement[0] : siteOf("clients", clientsAt);
  return { ...network, placement: [clients, ...placement] };
}

/** Whether the description, rather than the network's own node counts, decides where the nodes are. */
export const placesItself = (services: readonly Service[], { sites, placement }: NetworkSpec): boolean =>
  sites.length > 1 &&
  (services.some(({ zones }) => zones !== null) ||
    placement.length !== services.reduce((sum, { servers }) => sum + servers, 1));

/** Rejects a service without a place if other services name their region. */
export function requireRegions(services: readonly Service[]): void {
  const unplaced = services.find(({ at, zones }) => at === null && zones === null);
  if (unplaced !== undefined)
    throw new UsageError(
      `services: ${unplaced.name}.at must name a region because other services do, got none`,
    );
}
