/** Reads the configurations of etcd, ZooKeeper, and RabbitMQ, which have no sections. */
import {
  type ConfigFile,
  type Entry,
  leavesOf,
  linesOf,
  named,
  nativeValues,
  nodeCount,
  type Reader,
  type Value,
  valueFrom,
} from "./entries.ts";
import { propertyEntries, shellEntries, variableEntries, yamlEntries } from "./formats.ts";
import type { Includes } from "./includes.ts";

const NO_MEMBERS =
  "no members are listed, so the default number of nodes applies; set nodes=1 for a single server";

/** Returns etcd's settings under the names of its flags, from YAML, flags, or environment variables. */
function etcdEntries(file: ConfigFile, includes: Includes): Entry[] {
  const code = linesOf(file.text).filter((line) => !/^\s*(?:#|$)/.test(line));
  const isShell =
    code.some((line) => /ETCD_[A-Z]|(?:^|[\s"'])--[a-z]/.test(line.replace(/\s#.*/, ""))) ||
    !code.some((line) => /^[^=]*:(?:\s|$)|^\s*\{/.test(line));
  if (!isShell) return leavesOf(yamlEntries(file)).filter(({ args }) => args.length > 0);
  const found = shellEntries(file);
  const variables = found
    .filter(({ name, args }) => name.startsWith("ETCD_") && args.join("") !== "")
    .map((entry) => ({
      ...entry,
      name: entry.name.slice("ETCD_".length).toLowerCase().replaceAll("_", "-"),
    }));
  const flags = found
    .filter(({ name }) => name.startsWith("--"))
    .map((entry) => ({
      ...entry,
      name: entry.name.slice(2),
      args: entry.args.length > 0 ? entry.args : ["true"],
    }));
  const entries = [...variables, ...flags];
  // With a configuration file, etcd ignores all flags and variables.
  const [pointer] = named(entries, "config-file").slice(-1);
  return pointer === undefined
    ? entries
    : includes.follow(pointer, pointer.args[0], (one) => leavesOf(yamlEntries(one)));
}

export const readEtcd: Reader = (files, includes, product) => {
  const entries = files.flatMap((file) => etcdEntries(file, includes));
  const cluster = named(entries, "initial-cluster").slice(-1);
  const list = cluster[0]?.args.join(",") ?? "";
  // A member with several peer URLs appears several times.
  const members = new Set(
    list.split(",").flatMap((member) => (member.includes("=") ? [member.split("=")[0].trim()] : [])),
  );
  const count = list.split(",").every((member) => member.includes("=") || member.trim() === "")
    ? members.size
    : 0;
  return {
    entries,
    values: [...nativeValues(product, entries), ...nodeCount(count, cluster)],
    notes: count > 0 ? [] : [NO_MEMBERS],
  };
};

/** ZooKeeper's tick if a file omits it, in milliseconds. The sample file has 2000. */
const BUILT_IN_TICK = "3000";

/** Reads zoo.cfg, or the variables of ZooKeeper's container images, such as `ZOO_TICK_TIME`. */
function zookeeperEntries(file: ConfigFile): Entry[] {
  const variables = variableEntries(file, /^ZOO(?:KEEPER)?_(?:CFG_)?/).flatMap((entry): Entry[] => {
    const name = entry.name.toLowerCase().replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
    if (name !== "servers") return [{ ...entry, name }];
    // A semicolon separates either two servers, or a server and its client port.
    const servers = entry.args[0].split(/[\s,;]+/).filter((one) => /:\d+:\d+|\$/.test(one));
    return servers.map((server, i) => ({ ...entry, name: `server.${i + 1}`, args: [server] }));
  });
  if (variables.length === 0) return propertyEntries(file);
  return [...variables, ...propertyEntries(file).filter(({ args }) => args[0].includes("-Djute.maxbuffer"))];
}

export const readZookeeper: Reader = (files, includes, product) => {
  const entries = files
    .flatMap(zookeeperEntries)
    .flatMap((entry) =>
      entry.name === "dynamicConfigFile" ? includes.follow(entry, entry.args[0], propertyEntries) : [entry],
    )
    .map((entry) => {
      // java.env sets the limit as a Java system property.
      const limit = /-Djute\.maxbuffer=(\w+)/.exec(entry.args[0])?.[1];
      return limit === undefined ? entry : { ...entry, name: "jute.maxbuffer", args: [limit] };
    })
    .map((entry) => ({ ...entry, isNeutral: ["participant", "yes"].includes(entry.args[0]) }));
  const servers = [
    ...new Map(
      entries.filter(({ name }) => /^server\.\d+$/.test(name)).map((entry) => [entry.name, entry]),
    ).values(),
  ];
  const voters = servers.filter(({ args }) => !/:observer\b/i.test(args[0]));
  const others = [
    ...servers.filter((entry) => !voters.includes(entry)),
    ...entries.filter(({ name }) => /^(?:group|weight)\.\d+$/.test(name)),
  ];
  const tick: Value = valueFrom({ file: files[0].path, line: 0, name: "tickTime", args: [BUILT_IN_TICK] });
  return {
    entries,
    values: [
      ...(named(entries, "tickTime").length > 0 ? [] : [tick]),
      ...nativeValues(product, entries),
      ...nodeCount(voters.length, voters),
    ],
    gaps: others.map((entry) => ({
      entry,
      reason: "observers and weighted quorums are left out, and every participant has one vote",
    })),
    notes: voters.length > 0 ? [] : [NO_MEMBERS],
  };
};

export const readRabbitmq: Reader = (files, _includes, product) => {
  const entries = files
    .flatMap(propertyEntries)
    .map((entry) => ({ ...entry, args: [entry.args[0].replace(/\s*#.*/, "")] }));
  const size = named(entries, "quorum_queue.initial_cluster_size").slice(-1);
  return {
    entries,
    values: [...nativeValues(product, entries), ...nodeCount(Number(size[0]?.args[0]) || 0, size)],
    notes: size.length > 0 ? [] : ["the number of replicas is a setting of each queue, so set nodes to it"],
  };
};
