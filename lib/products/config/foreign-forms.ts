/** Detects the files and settings that a product's reader would skip, because they are in another form. */
import { omittedSettings, type Product } from "../product.ts";
import { type ConfigFile, type Entry, type Gap, linesOf, type Scope, syntaxError } from "./entries.ts";

/** For each product, the files that are read, and a pattern that such a file matches even if it sets nothing. */
const FORMS: Readonly<Record<string, readonly [files: string, sign: RegExp]>> = {
  etcd: [
    "etcd's YAML, or contain its flags or ETCD_ variables",
    /^[\s{"]*(?:name|data-dir|(?:listen|initial|advertise)-[\w-]+)"?:|ETCD_[A-Z]|\betcd\b[\s\S]*--[a-z]/m,
  ],
  haproxy: ["in the form of haproxy.cfg", /^\s*(?:global|defaults|frontend|backend|listen)(?:\s|$)/m],
  kafka: ["Kafka's properties, or contain KAFKA_ variables", /^[a-z]+(?:\.\w+)+\s*[=:\s]|KAFKA_[A-Z]/m],
  nats: [
    "a NATS server's configuration, or a stream's JSON",
    /^[\s{]*"?(?:[a-z]+_\w+|port|host|listen|https?|tls|debug|[jJ]et[sS]tream|cluster|gateway|leafnodes|websocket|accounts|authorization|operator|subjects|include)\b(?!:\s*$)/m,
  ],
  nginx: ["in the form of nginx.conf", /;|\bevents\s*\{/],
  postgres: [
    "in the form of postgresql.conf",
    /^\s*(?:[a-z][\w.]*|[A-Z][a-z]\w*)(?:\s*=|\s+['\d]|\s+\w+\s*$)/m,
  ],
  prometheus: [
    "prometheus.yml, a rule file, or alertmanager.yml",
    /(?:^|^\s*\{\s*)"?(?:global|scrape_config\w*|rule_files|alerting|remote_write|groups|route|receivers)"?:/m,
  ],
  rabbitmq: ["in the form of rabbitmq.conf", /^\s*[a-z][\w.-]*\s*=/m],
  "redis-sentinel": [
    "in the form of redis.conf or sentinel.conf",
    /^\s*(?:[a-z][a-z\d-]*|[A-Z-]+)[ \t]+[^\s:=]/m,
  ],
  vllm: [
    "vLLM's YAML, Helm values with a modelSpec, or contain a vllm serve command",
    /^[\s{]*"?(?:model|modelSpec|host|port|dtype|[a-z]+[-_][\w-]+)"?:|\bvllm\W+(?:serve|entrypoints)|--model\b/m,
  ],
  zookeeper: [
    "in the form of zoo.cfg, or contain ZOO_ variables",
    /^\s*[a-z][\w.]*\s*=|ZOO(?:KEEPER)?_[A-Z]/m,
  ],
};

/** Matches a flag, the name of a variable in a manifest, or a key with a value. */
const KEY =
  /--([a-z][\w.-]*)|\bname:\s*["']?([A-Z]+_\w+)|(?<![\w.$-])([a-z][\w.-]*)(?:["']\s*:|:\s|\s*=)\s*(?!null\b)[^\s{]/gi;
/** Matches the start of an environment variable, which names the product. */
const PREFIX = /^[A-Z]+_(?:(?:CFG|CONF|SENTINEL)_)?(?=[A-Z\d_]+$)/;
/** Matches the keys with which Helm charts and operators set the size of a cluster. */
const SIZE = /^(?:replicaCount|replicas|instances)$/;
const SIZE_SETTINGS = ["nodes", "servers", "brokers", "replicas", "rtts", "rttMatrix"];

const plain = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, "");

/** Returns the lines of a file without their comments. */
const codeOf = ({ text }: ConfigFile): string[] =>
  linesOf(text).map((line) => line.replace(/(?:^|\s)(?:#|\/\/ ).*|^\s*(?:[!;]|---).*/, ""));

/** Lists the keys that name one of the product's settings in any spelling, or the size of the cluster. */
function mentionsIn(
  file: ConfigFile,
  { settings }: Product,
): (readonly [entry: Entry, setting: string | null])[] {
  const known = new Map(
    Object.entries(settings).flatMap(([name, { aliases = [] }]) =>
      [name, ...aliases].map((one) => [plain(one), name]),
    ),
  );
  return codeOf(file).flatMap((code, i) =>
    [...code.matchAll(KEY)].flatMap(([, flag, variable, key]) => {
      const name = flag ?? variable ?? key;
      const setting = known.get(plain(name)) ?? known.get(plain(name.replace(PREFIX, "")));
      if (setting === undefined && !SIZE.test(name)) return [];
      return [[{ file: file.path, line: i + 1, name, args: [] }, setting ?? null] as const];
    }),
  );
}

/**
 * Returns a gap for each setting that a file mentions but that was not read.
 *
 * @param read the contents of all files and sections
 * @param stated the settings that the user gave directly
 * @throws DataError if nothing was read from the file, and it is in another form
 */
export function skippedSettings(
  product: Product,
  file: ConfigFile,
  read: Required<Pick<Scope, "entries" | "values" | "gaps">>,
  stated: readonly string[],
): Gap[] {
  const isOwn = ({ file: path, line }: Entry): boolean => path === file.path && line > 0;
  const values = read.values.filter(({ from }) => from.some(isOwn));
  const reported = new Set(read.gaps.flatMap(({ entry }) => (isOwn(entry) ? entry.line : [])));
  const covers = (names: readonly string[], setting: string | null): boolean =>
    (setting === null ? SIZE_SETTINGS : [setting]).some((name) => names.includes(name));
  const taken = [...new Set(values.map(({ setting }) => setting))];
  const skipped = mentionsIn(file, product).filter(
    ([{ line }, setting]) => !covers(taken, setting) && !reported.has(line),
  );
  if (values.length === 0) {
    const [files, sign] = FORMS[product.name] ?? ["lines such as name=value", /=/];
    const code = codeOf(file);
    const [entry] = skipped.find(([, setting]) => setting !== null) ?? [];
    if (entry !== undefined)
      throw syntaxError(entry, `file must be ${files}, got ${entry.name} in another form`);
    const line = code.findIndex((text) => text.trim() !== "") + 1;
    const omitted = omittedSettings(product);
    const isKnown = read.entries.some((one) => isOwn(one) && omitted.includes(one.name));
    if (line > 0 && !isKnown && !sign.test(code.filter((text) => text.trim() !== "").join("\n")))
      throw syntaxError(
        { file: file.path, line },
        `file must be ${files}, got no setting of ${product.name}`,
      );
  }
  return skipped
    .filter(([, setting]) => !covers(stated, setting))
    .map(([entry, setting]) => ({
      entry,
      reason: `this form is not read, so set ${setting ?? "the number of nodes"} yourself`,
    }));
}
