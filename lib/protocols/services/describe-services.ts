/**
 * Builds a microservice system from a description of its services. The description also determines the number
 * of nodes.
 */
import { UsageError, unknownName } from "../../core/errors.ts";
import { networks } from "../../core/networks.ts";
import {
  nodesOf,
  readServices,
  type Service,
  type ServiceInput,
  type ServicesInput,
  type StoreInput,
} from "../../core/service-graph.ts";
import type { NetworkSpec, SystemSpec } from "../../core/system.ts";
import type { TimeInput } from "../../core/units.ts";
import { erased } from "../../simulation/protocol.ts";
import { buildSystem, type Machines } from "../system.ts";
import { serviceNetwork } from "./services.ts";

/** The network, machines, and load balancing for a system built with `services`. */
export interface ServicesOptions extends Partial<Machines> {
  /** Round-trip time between any two servers. Defaults to 0.5 ms. Ignored if `network` is given. */
  readonly rtt?: TimeInput;
  /** How a caller picks one of a service's servers. Defaults to round robin. */
  readonly balancing?: "round-robin" | "random" | "nearest";
  /**
   * The clients' region, for graphs in which each service specifies its region with `at`. Defaults to the
   * region of the first service.
   */
  readonly clientsAt?: string;
}

/**
 * A service graph, keyed by service name. Each entry is a service, a store, or a built-in system such as
 * `raft({ … })`. A built-in system keeps its own node count, settings, CPUs, and disks.
 */
export type ServicesGiven = Readonly<Record<string, ServiceInput | StoreInput | SystemSpec>>;

/** A `JSON.stringify` replacer that serializes a distribution object as its spec. */
const asData = (_key: string, value: unknown): unknown =>
  value !== null && typeof value === "object" && "sample" in value && "spec" in value ? value.spec : value;

const isSystem = (given: ServicesGiven[string]): given is SystemSpec =>
  given !== null && typeof given === "object" && "protocol" in given && "network" in given;

/** Places each node in the region that its service names with `at`. */
function placeNodes(
  network: NetworkSpec,
  services: readonly Service[],
  clientsAt: string | undefined,
): NetworkSpec {
  const siteOf = (name: string, at: string | null | undefined): number => {
    if (at == null)
      throw new UsageError(`services: ${name}.at must name a region because other services do, got none`);
    const site = network.sites.indexOf(at);
    if (site < 0) throw unknownName("services", `region of ${name}`, at, network.sites);
    return site;
  };
  const placement = services.flatMap(({ name, at, servers }) =>
    new Array<number>(servers).fill(siteOf(name, at)),
  );
  return { ...network, placement: [siteOf("clients", clientsAt ?? services[0].at), ...placement] };
}

/**
 * Builds a microservice system from a graph of services that call each other. Clients send their requests to
 * the first service.
 *
 * @example
 * services({ web: { steps: [{ work: "1 ms" }, { call: "store" }] }, store: { servers: 2, steps: [{ work: "2 ms" }] } }).network.placement.length; // => 4
 * services({ web: { steps: [{ call: "database" }] }, database: raft({ network: network.lan({ nodes: 3, rtt: ms(1) }) }) }).network.placement.length; // => 5
 * @remarks Settings, as `name: unit = default`:
 * - `network`: `network.lan({ nodes, rtt })`, with one node for clients and one per server; by default built
 *   from `rtt: s = 0.5 ms`
 * - `cpu = none`, `faults = none`: built with `cpu` and `fault`
 * - `balancing: "round-robin" | "random" | "nearest" = "round-robin"`
 * @throws UsageError for an unknown service, region, or store; DomainError for an invalid value
 */
export function services(description: ServicesGiven, options: ServicesOptions = {}): SystemSpec {
  const machines: Record<string, object> = {};
  const input: Record<string, ServiceInput | StoreInput> = {};
  for (const [name, given] of Object.entries(description)) {
    if (!isSystem(given)) {
      input[name] = given;
      continue;
    }
    const { protocol, settings, network, cpu, disk, faults } = given;
    if (faults !== undefined)
      throw new UsageError(
        `services: ${name} must have no faults of its own; specify faults in the options for the whole system`,
      );
    input[name] = { store: protocol, servers: network.placement.length, settings };
    machines[name] = { cpu, disk };
  }
  const read = readServices("services", input as ServicesInput);
  const nodes = nodesOf(read);
  const { rtt = "0.5 ms", network = networks.lan({ nodes, rtt }), clientsAt, ...rest } = options;
  const isPlaced = clientsAt !== undefined || read.some(({ at }) => at !== null);
  const own = { ...machines, ...rest.machines };
  return buildSystem(erased(serviceNetwork), {
    network: isPlaced ? placeNodes(network, read, clientsAt) : network,
    services: JSON.stringify(input, asData),
    ...rest,
    ...(Object.keys(own).length === 0 ? {} : { machines: own }),
  });
}
