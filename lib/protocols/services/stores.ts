/** The built-in storage protocols that can run as a service, and their assignment to nodes. */

import { unknownName } from "../../core/errors.ts";
import { firstNodes, type Service } from "../../core/services/graph.ts";
import type { ParameterTable, ValuesOf } from "../../core/settings/parameters.ts";
import { type AnyProtocol, erased, type NodeId, type SystemFacts } from "../../simulation/protocol.ts";
import { epaxos } from "../consensus/epaxos/epaxos.ts";
import { fastPaxos } from "../consensus/fast-paxos/fast-paxos.ts";
import { mencius } from "../consensus/mencius/mencius.ts";
import { LOGS } from "../parts/logs.ts";
import type { Seat } from "../parts/part.ts";
import { settingsOfPart } from "../parts/with-parts.ts";
import { abd } from "../replication/abd/abd.ts";
import { dynamoStore } from "../replication/dynamo-store/dynamo-store.ts";
import { primaryBackup } from "../replication/primary-backup/primary-backup.ts";
import { quorumStore } from "../replication/quorum-store.ts";

export const STORES: readonly AnyProtocol[] = [
  ...LOGS,
  erased(epaxos),
  erased(mencius),
  erased(fastPaxos),
  erased(primaryBackup),
  erased(quorumStore),
  erased(dynamoStore),
  erased(abd),
];

type Store = Service & { readonly store: NonNullable<Service["store"]> };

export const storesAmong = (services: readonly Service[]): readonly Store[] =>
  services.filter((service): service is Store => service.store !== null);

/**
 * Returns a store's protocol.
 * @throws UsageError if the protocol cannot be used as a store
 */
function protocolOf({ name, store }: Store): AnyProtocol {
  const found = STORES.find((protocol) => protocol.name === store.protocol);
  if (found !== undefined) return found;
  throw unknownName(
    `services: ${name}`,
    "store",
    store.protocol,
    STORES.map((protocol) => protocol.name),
  );
}

/** Returns the complete settings of a store's protocol, with defaults derived from the services' network. */
export const settingsOfStore = (store: Store, facts: SystemFacts): ValuesOf<ParameterTable> =>
  settingsOfPart(protocolOf(store), store.store.settings, { ...facts, nodes: store.servers });

/** Returns the protocol and settings that a store runs. Its settings must already have been derived. */
export function innerOf(store: Store): {
  readonly protocol: AnyProtocol;
  readonly settings: ValuesOf<ParameterTable>;
} {
  return { protocol: protocolOf(store), settings: store.store.settings as ValuesOf<ParameterTable> };
}

/**
 * Returns a list with the node's membership in its store's replica group. The list is empty if the node
 * belongs to no store.
 */
export function seatsOf(node: NodeId, services: readonly Service[]): Seat[] {
  const first = firstNodes(services);
  return storesAmong(services).flatMap((store, group) => {
    const from = first[services.indexOf(store)];
    if (node < from || node >= from + store.servers) return [];
    return [{ group, members: Array.from({ length: store.servers }, (_, i) => from + i) }];
  });
}
