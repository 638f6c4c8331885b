/** Reads Kafka's server.properties, producer.properties, and consumer.properties, or a container's variables. */
import {
  type ConfigFile,
  type Entry,
  type Gap,
  named,
  nativeValues,
  type Reader,
  syntaxError,
  type Value,
} from "./entries.ts";
import { propertyEntries, variableEntries } from "./formats.ts";

/** Values at which a setting that is not simulated agrees with the simulation, so that it needs no warning. */
const AS_SIMULATED: Readonly<Record<string, RegExp>> = {
  "compression.type": /^(none|producer|uncompressed)$/i,
  "fetch.min.bytes": /^[01]$/,
  "replica.fetch.min.bytes": /^[01]$/,
  "replica.fetch.wait.max.ms": /^500$/,
  retries: /^2147483647$/,
  "isolation.level": /^read_uncommitted$/i,
  "enable.idempotence": /^true$/i,
  "unclean.leader.election.enable": /^false$/i,
  "enable.auto.commit": /^true$/i,
  "group.protocol": /^classic$/i,
};

/** Matches a property's name. Kafka Connect and Kafka Streams prefix the settings of their clients. */
const NAME = /^(?:(?:producer|consumer)\.(?:override\.)?)?([A-Za-z][\w.-]*)$/;

function normalized(entry: Entry): Entry {
  const name = NAME.exec(entry.name)?.[1];
  const [value] = entry.args;
  if (name === undefined)
    throw syntaxError(
      entry,
      `line must be a Kafka property, such as acks=all, got ${entry.name.slice(0, 40)}`,
    );
  return { ...entry, name, isNeutral: Object.hasOwn(AS_SIMULATED, name) && AS_SIMULATED[name].test(value) };
}

/** Reads properties, or the variables of the Apache, Confluent, and Bitnami images, such as `KAFKA_NUM_PARTITIONS`. */
function kafkaEntries(file: ConfigFile): Entry[] {
  const variables = variableEntries(file, /^KAFKA_(?:CFG_)?(?=[A-Z])/).map((entry) => ({
    ...entry,
    name: entry.name.toLowerCase().replaceAll("_", "."),
  }));
  return (variables.length > 0 ? variables : propertyEntries(file)).map(normalized);
}

/** Returns the IDs of the brokers in a file. A Compose file lists several nodes, each with its roles. */
function brokerIds(entries: readonly Entry[]): Entry[] {
  const nodes = named(entries, "node.id");
  const roles = named(entries, "process.roles");
  const ids = nodes.length > 0 ? nodes : named(entries, "broker.id");
  return ids.filter((_, i) => (roles[i] ?? roles[0])?.args[0].includes("broker") ?? true);
}

/** Counts the brokers, if several are configured. One broker's file says nothing about the cluster's size. */
function brokerCount(files: readonly (readonly Entry[])[]): Value[] {
  const from = files.flatMap(brokerIds);
  const count = new Set(from.map(({ args }) => args[0])).size;
  return count > 1 ? [{ setting: "brokers", value: String(count), from }] : [];
}

export const readKafka: Reader = (files, _includes, product) => {
  const byFile = files.map(kafkaEntries);
  const entries = byFile.flat();
  const gaps = named(entries, "broker.rack").map(
    (entry): Gap => ({ entry, reason: "the zones are the sites that rttMatrix and place define" }),
  );
  return { entries, gaps, values: [...nativeValues(product, entries), ...brokerCount(byFile)] };
};
