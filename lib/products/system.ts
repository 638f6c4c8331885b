/** Builds systems from product presets, as in `products.haproxy({ network, balance: "leastconn" })`. */

import type { DistributionInput } from "../core/distributions.ts";
import { CPU_SETTINGS } from "../core/settings/shared-settings.ts";
import { type CpuOptions, cpu, disk as disks } from "../core/spec/machines.ts";
import type { NetworkSpec, SystemSpec } from "../core/spec/system.ts";
import { CONNECTION_CHOICES, connectionSettings, tcpSettings } from "../core/spec/tcp.ts";
import { protocolNamed } from "../protocols/index.ts";
import { buildSystem, type Machines } from "../protocols/system.ts";
import { etcd } from "./etcd.ts";
import { kafka } from "./kafka.ts";
import { haproxy, nginx } from "./load-balancers.ts";
import { fromProduct } from "./origin.ts";
import { postgres } from "./postgres.ts";
import { type Product, simulationSettings, waitsForDisk, withCurrentNames } from "./product.ts";
import { prometheus } from "./prometheus.ts";
import { redisSentinel } from "./redis-sentinel.ts";
import { nats, rabbitmq, zookeeper } from "./replicated-logs.ts";
import { vllm } from "./vllm.ts";

/**
 * Options of a product preset: the network and hardware options, plus settings. A setting may use either the
 * product's name for it or the simulated protocol's name. Values may have units, as on the command line.
 */
export type ProductGiven = Machines & Readonly<Record<string, unknown>>;

/** Maps the CPU-related simulation settings to their keys in `CpuOptions`. */
const CPU_OPTION_KEYS = Object.fromEntries(CPU_SETTINGS.map(({ key, option }) => [key, option]));

/** Stands for the `disk` option among the settings, so that a product can tell that there is a disk. */
const GIVEN_DISK = "given";

/** Builds a system from a product preset and the user's settings. */
function productSystem(product: Product, given: ProductGiven): SystemSpec {
  const { network: links, cpu: own, disk, machines, faults, leaderIn, ...others } = given;
  const isData = ([, value]: [string, unknown]): boolean => typeof value === "object";
  const texts = Object.entries(others).filter((setting) => !isData(setting));
  const words = withCurrentNames(product, {
    ...Object.fromEntries(texts.map(([name, value]) => [name, String(value)])),
    ...(disk == null ? {} : { fsync: GIVEN_DISK }),
  });
  const costs: Record<string, DistributionInput> = {};
  const settings: Record<string, unknown> = {};
  // As in the protocol's own builder, a number is in SI units. As text, it would need a unit.
  const isQuantity = ([name, value]: [string, unknown]): boolean =>
    typeof value === "number" &&
    !Object.hasOwn(product.settings, name) &&
    (Object.hasOwn(CPU_OPTION_KEYS, name) || Object.hasOwn(protocolNamed(product.protocol).parameters, name));
  const data = Object.entries(others).filter((setting) => isData(setting) || isQuantity(setting)) as [
    string,
    DistributionInput,
  ][];
  let network = links;
  for (const [name, text] of [...Object.entries(simulationSettings(product, words)), ...data])
    if (Object.hasOwn(CPU_OPTION_KEYS, name)) costs[CPU_OPTION_KEYS[name]] = text;
    else if (Object.hasOwn(CONNECTION_CHOICES, name))
      network = withConnection(network, product.name, { [name]: text }, Object.hasOwn(words, name));
    else if (name === "tcpAckBytes") network = withAcknowledgment(network, product.name, text, name in words);
    else settings[name] = text;
  const measured = Object.keys(costs).length === 0 ? undefined : cpu(costs as CpuOptions);
  // Some product settings, such as `synchronous_commit=off`, skip the disk write.
  const fsync = String(
    settings["fsync"] ?? (waitsForDisk(product, words) ? product.builderFsync : undefined) ?? "none",
  );
  delete settings["fsync"];
  // A product may suggest a number of keys, which belongs to the workload.
  if (!("keys" in given)) delete settings["keys"];
  const used = fsync === "none" ? undefined : (disk ?? disks.fsync(fsync));
  const parts = { cpu: own ?? measured, disk: used, machines, faults, leaderIn };
  const stated = Object.fromEntries(Object.entries(parts).filter(([, value]) => value !== undefined));
  const system = buildSystem(protocolNamed(product.protocol), { ...settings, ...stated, network }, true);
  return fromProduct(system, product, words, product.builderFsync !== undefined);
}

/** Adds a connection setting to a network. The network's own value takes precedence over a product's default. */
function withConnection(network: NetworkSpec, where: string, one: object, isStated: boolean): NetworkSpec {
  const setting = connectionSettings(where, one);
  // A missing network is reported when the system is built.
  if (typeof network !== "object") return network;
  return isStated ? { ...network, ...setting } : { ...setting, ...network };
}

/** Adds `tcpAckBytes` to a network. A product's default applies only to TCP, and yields to the network's own value. */
function withAcknowledgment(
  network: NetworkSpec,
  where: string,
  bytes: unknown,
  isStated: boolean,
): NetworkSpec {
  const { transport = "ideal", tcpAckBytes: own, ...others } = network ?? {};
  if (!isStated && (transport !== "tcp" || own !== undefined)) return network;
  return { ...others, transport, ...tcpSettings(where, { transport, tcpAckBytes: bytes as string }) };
}

/**
 * System builders for real products, each with the product's defaults and measured software overhead. `npx
 * protolab products` lists their settings.
 *
 * @example products.haproxy({ network: network.lan({ nodes: 9, rtt: 0 }), balance: "leastconn" }).settings.policy; // => "least-connections"
 */
export const products = {
  etcd: (given: ProductGiven): SystemSpec => productSystem(etcd, given),
  haproxy: (given: ProductGiven): SystemSpec => productSystem(haproxy, given),
  kafka: (given: ProductGiven): SystemSpec => productSystem(kafka, given),
  nats: (given: ProductGiven): SystemSpec => productSystem(nats, given),
  nginx: (given: ProductGiven): SystemSpec => productSystem(nginx, given),
  postgres: (given: ProductGiven): SystemSpec => productSystem(postgres, given),
  prometheus: (given: ProductGiven): SystemSpec => productSystem(prometheus, given),
  rabbitmq: (given: ProductGiven): SystemSpec => productSystem(rabbitmq, given),
  redisSentinel: (given: ProductGiven): SystemSpec => productSystem(redisSentinel, given),
  vllm: (given: ProductGiven): SystemSpec => productSystem(vllm, given),
  zookeeper: (given: ProductGiven): SystemSpec => productSystem(zookeeper, given),
} as const;
