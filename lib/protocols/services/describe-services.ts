/**
 * Builds a microservice system from a description of its services. The description also determines the number
 * of nodes.
 */
import { UsageError } from "../../core/errors.ts";
import type { ServicesInput } from "../../core/services/description.ts";
import { nodesOf } from "../../core/services/graph.ts";
import { withCores } from "../../core/services/paths.ts";
import { readGraph, withoutFormat } from "../../core/services/read-graph.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import type { TimeInput } from "../../core/units.ts";
import { erased } from "../../simulation/protocol.ts";
import { buildSystem, type Machines } from "../system.ts";
import { placesItself, requireRegions, spreadReplicas } from "./service-layout.ts";
import { type ServicesSettings, serviceNetwork } from "./services.ts";

/** The network, machines, and load balancing for a system built with `services`. */
export interface ServicesOptions extends Partial<Machines> {
  /** Round-trip time between any two servers. Defaults to 0.5 ms, or to 0 for traces. Ignored if `network` is given. */
  readonly rtt?: TimeInput;
  /** How a caller picks one of a service's servers. Defaults to round robin. */
  readonly balancing?: ServicesSettings["balancing"];
  /** Interval between health checks of the services that state none. By default, there are no checks. */
  readonly checkInterval?: TimeInput;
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
export type ServicesGiven = Readonly<Record<string, ServicesInput[string] | SystemSpec>>;

/** A `JSON.stringify` replacer that serializes a distribution object as its spec. */
const asData = (_key: string, value: unknown): unknown =>
  value !== null && typeof value === "object" && "sample" in value && "spec" in value ? value.spec : value;

const isSystem = (given: ServicesGiven[string]): given is SystemSpec =>
  given !== null && typeof given === "object" && "protocol" in given && "network" in given;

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
 * - `balancing: "round-robin" | "random" | "nearest" | "least-connections" | "d-choices" | "peak-ewma" = "round-robin"`
 * - `checkInterval: s = 0`
 * @throws UsageError for an unknown service, region, or store; DomainError for an invalid value
 */
export function services(description: ServicesGiven, options: ServicesOptions = {}): SystemSpec {
  const machines: Record<string, object> = {};
  const input: Record<string, ServicesInput[string]> = {};
  for (const [name, given] of Object.entries(withoutFormat("services", description))) {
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
  const { services: read, isTraced } = readGraph("services", input);
  const nodes = nodesOf(read);
  const {
    rtt = isTraced ? 0 : "0.5 ms",
    network = networks.lan({ nodes, rtt }),
    clientsAt,
    ...rest
  } = options;
  const hasRegions = clientsAt !== undefined || read.some(({ at }) => at !== null);
  if (hasRegions) requireRegions(read);
  const isPlaced = hasRegions || placesItself(read, network);
  const own = { ...machines, ...rest.machines };
  const cores = rest.cpu?.cores ?? 1;
  return buildSystem(erased(serviceNetwork), {
    network: isPlaced ? spreadReplicas(read, network, clientsAt ?? read[0].at ?? undefined) : network,
    services: JSON.stringify(cores > 1 ? withCores(input, cores) : input, asData),
    ...rest,
    ...(Object.keys(own).length === 0 ? {} : { machines: own }),
  });
}
