import assert from "node:assert/strict";
import { test } from "node:test";
import { productIndex } from "../index.ts";
import type { Product } from "../product.ts";
import { accountNotes, readConfiguration } from "./configuration.ts";

type Files = Readonly<Record<string, string>>;

/** Reads the first of `files`. The others can be included. */
function read(
  name: string,
  files: string | Files,
  sections: readonly string[] = [],
  stated: readonly string[] = [],
) {
  const all: Files = typeof files === "string" ? { file: files } : files;
  const [[path, text]] = Object.entries(all);
  const disk = {
    read: (file: string) => all[file] ?? null,
    list: (folder: string) => [
      ...new Set(
        Object.keys(all).flatMap((file) =>
          file.startsWith(folder) ? [file.slice(folder.length).replace(/^\//, "").split("/")[0]] : [],
        ),
      ),
    ],
  };
  return readConfiguration(
    productIndex.get(name) as Product,
    { files: [{ path, text }], disk },
    sections,
    stated,
  );
}

const settings = (name: string, files: string | Files, ...sections: string[]): string =>
  Object.entries(read(name, files, sections).settings)
    .map((pair) => pair.join("="))
    .join("; ");

const BACKENDS = `defaults quick
  retries 0
defaults
  timeout connect 5s # for all backends
  option redispatch 1
  default-server inter 10s
backend shop
  balance leastconn
  default-server check fall 5
  server a 192.0.2.1:80 backup
  server b 192.0.2.2:80 weight 3 cookie backup
  server c 192.0.2.3:80 disabled
  server-template d 2 shop.example:80
listen stats
  stats auth admin:secret
backend admin from quick
  server a "192.0.2.9:80"
`;

test("HAProxy: backends inherit their defaults, and list their servers", () => {
  assert.equal(
    settings("haproxy", BACKENDS, "shop"),
    "timeout-connect=5s; redispatch=1; balance=leastconn; servers=4; weights=[3,1,1,1]; backups=1; check=on; inter=10s; fall=5",
  );
  assert.equal(settings("haproxy", BACKENDS, "admin"), "retries=0; servers=1; check=off");
  assert.throws(() => read("haproxy", BACKENDS), {
    message: "file: choose one backend of shop, admin, as in config=file#shop",
  });
  assert.throws(() => read("haproxy", BACKENDS, ["shopp"]), /backend "shopp".*shop/);
  const old =
    'global\n setenv N 2\ndefaults\n contimeout 300\n redispatch\nlisten a\n no option redispatch\n.if 0\n retries 9\n.else\n retries "$N"\n.endif\n server a b';
  assert.equal(
    settings("haproxy", old),
    "timeout-connect=300; redispatch=off; retries=2; servers=1; check=off",
  );
});

test("the account names every directive, but no ignored value", () => {
  const { account } = read("haproxy", BACKENDS, ["admin"], ["nodes"]);
  assert.deepEqual(accountNotes(account).slice(0, 1), [
    "read for backend admin: retries=0 (line 2), check=off (line 17)",
  ]);
  assert.deepEqual(
    account.ignored
      .filter(({ line }) => [8, 15].includes(line))
      .map(({ name, reason }) => `${name}: ${reason}`),
    ["balance: in another backend", "stats: not used by the simulation"],
  );
  assert.doesNotMatch(JSON.stringify(account), /secret/);
  assert.deepEqual(accountNotes(read("postgres", "port = 5432\n").account), [
    "no simulated setting was found, so the defaults apply",
    "ignored (not used by the simulation): port (line 1)",
  ]);
});

test("directives that matter but cannot be applied give warnings", () => {
  const text =
    "backend a\n cookie ID insert\n retries $TRIES\n server a b check inter 1s\n server c d check inter 2s\n";
  assert.deepEqual(read("haproxy", text).account.warnings, [
    "file:5: inter: the servers differ in inter, so all are simulated like the first",
    "file:3: retries: the value of $TRIES is not known, so the default is used; set retries yourself",
    "file:2: cookie: the simulation leaves out sticky sessions; each request is balanced independently",
  ]);
  assert.deepEqual(
    read("postgres", "commit_delay = 0\ninclude_if_exists 'a'\ninclude 'b'").account.warnings,
    ["file:3: include: b was not found, so its settings are missing"],
  );
});

test("nginx: an upstream takes the proxy settings of the location that uses it", () => {
  const files = {
    "etc/nginx.conf":
      "http {\r\n  proxy_read_timeout 1m30s; include mime.types;\r\n  include /etc/nginx/sites/*.conf;\r\n}",
    "etc/sites/a.conf": `upstream shop { random two least_conn; server a weight=2 max_fails=3; server b down; server c backup max_fails=3; }
      server { proxy_connect_timeout 2; location ~ "^/a{2}#" { proxy_next_upstream error; proxy_pass http://shop/x; }
      location /b { content_by_lua_block { x = "}" -- it's }
      } fastcgi_read_timeout 5s; fastcgi_pass php; } } include more.conf;`,
    "etc/sites/a.conf.old": "}",
    "etc/more.conf": "upstream php { least_conn; server unix:/run/php.sock; }",
  };
  assert.equal(
    settings("nginx", files, "shop"),
    "upstream=random two least_conn; servers=2; weights=[2,1]; backups=1; max_fails=3; proxy_next_upstream=error; proxy_connect_timeout=2; proxy_read_timeout=1m30s",
  );
  assert.equal(settings("nginx", files, "php"), "upstream=least_conn; servers=1; proxy_read_timeout=5s");
  assert.throws(() => read("nginx", files), /choose one upstream of shop, php/);
  assert.equal(
    settings("nginx", "upstream a { server x; server y; } upstream b { server x; server z; }"),
    "servers=2",
  );
  assert.throws(() => read("nginx", "upstream a {\n server x\n}"), { message: 'file:3: unexpected "}"' });
});

test("PostgreSQL: includes, letter case, quotes, and ALTER SYSTEM", () => {
  const files = {
    "pg/postgresql.conf": "SYNCHRONOUS_COMMIT = off\nfsync off\ninclude_dir 'conf.d' # site\n",
    "pg/conf.d/2.conf": `synchronous_standby_names = 'FIRST 2 (a, "b''#", c)'`,
    "pg/conf.d/1.conf": "synchronous_standby_names = ''",
    "pg/postgresql.auto.conf": "synchronous_commit = 'remote_write'",
  };
  assert.equal(
    settings("postgres", files),
    `synchronous_commit=remote_write; pg_fsync=off; synchronous_standby_names=FIRST 2 (a, "b'#", c); nodes=4`,
  );
  assert.throws(() => read("postgres", { a: "include 'x/b'", "x/b": "\ninclude '../a'" }), {
    message: "x/b:2: includes must not form a cycle, got a again",
  });
  assert.throws(
    () => read("postgres", "\nsynchronous_commit = maybe"),
    /^DataError: file:2: synchronous_commit must be one of/,
  );
});

test("Redis: old names, primaries, and known peers", () => {
  assert.equal(
    settings("redis-sentinel", 'APPENDONLY yes\nappendfsync "always"\nmin-slaves-to-write 1'),
    "appendonly=yes; appendfsync=always; min-replicas-to-write=1",
  );
  const text = `sentinel monitor orders 192.0.2.1 6379 3\nsentinel down-after-milliseconds orders 5000
    sentinel monitor cache 192.0.2.2 6379 2\nsentinel known-slave cache 192.0.2.3 6379`;
  assert.equal(settings("redis-sentinel", text, "orders"), "quorum=3; down-after-milliseconds=5000");
  assert.equal(settings("redis-sentinel", text, "cache"), "quorum=2; servers=2; nodes=5");
  assert.throws(() => read("redis-sentinel", text), /choose one primary of orders, cache/);
});

test("etcd: YAML, environment files, units, and manifests", () => {
  for (const text of [
    "name: a\nheartbeat-interval: 250 # --fast\npre-vote: true\ninitial-cluster: a=http://x:1,a=http://y:1,b=http://z:1\n",
    '{"heartbeat-interval": 250, "pre-vote": true, "initial-cluster": "a=x,b=y"}',
    '# ETCD_ELECTION_TIMEOUT=1\nexport ETCD_HEARTBEAT_INTERVAL="250"\nETCD_PRE_VOTE=true\nETCD_INITIAL_CLUSTER=a=x,b=y',
    '[Service]\nEnvironment="ETCD_HEARTBEAT_INTERVAL=9" "A=b"\nExecStart=/bin/etcd --heartbeat-interval 250 \\\n --pre-vote \\\n --initial-cluster a=x,b=y',
    "command:\n  - etcd\n  - --heartbeat-interval=250\n  - --pre-vote=true\n  - --initial-cluster\n  - a=x,b=y",
    'command: ["etcd", "--heartbeat-interval", "250", "--pre-vote", "--initial-cluster=a=x,b=y"]',
    'env:\n  - name: ETCD_HEARTBEAT_INTERVAL\n    value: "250"\nenvironment:\n  ETCD_PRE_VOTE: "true"\n  ETCD_INITIAL_CLUSTER: a=x,b=y',
    'DAEMON_ARGS="--heartbeat-interval=250 --pre-vote --initial-cluster=a=x,b=y"',
  ])
    assert.equal(settings("etcd", text), "heartbeat-interval=250; pre-vote=true; nodes=2", text);
});

test("ZooKeeper, NATS, and RabbitMQ", () => {
  const zoo =
    "! note\nsyncLimit : 2\nforceSync=no\nserver.1=a:1:2\nserver.2=b:1:\\\n  2:observer\nserver.3 c:1:2;2181";
  assert.equal(settings("zookeeper", zoo), "tickTime=3000; syncLimit=2; forceSync=no; nodes=2");
  const nats = {
    "a.conf": 'EVERY = "10s" // note\ncluster { routes = [nats://a:1, "b"] }\ninclude ./js.conf',
    "js.conf": "JetStream: { sync: $EVERY; max_file 1G }",
  };
  assert.equal(settings("nats", nats), "sync_interval=10s");
  assert.equal(
    settings("nats", '{"subjects": ["a"], "storage": "memory", "num_replicas": 5}'),
    "storage=memory; nodes=5",
  );
  assert.equal(
    settings("rabbitmq", "listeners.tcp.default = 5672\nquorum_queue.initial_cluster_size = 5 # five"),
    "nodes=5",
  );
});

test("Kafka and ZooKeeper: the environment variables of containers", () => {
  for (const text of [
    "KAFKA_NUM_PARTITIONS=12\nKAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1\nexport KAFKA_PRODUCER_ACKS=1",
    "services:\n  a:\n    environment:\n      KAFKA_CFG_NUM_PARTITIONS: 12\n      KAFKA_ACKS: '1'",
    'env:\n- name: KAFKA_NUM_PARTITIONS\n  value: "12"\n- name: KAFKA_ACKS\n  value: "1"',
    "docker run -e KAFKA_NUM_PARTITIONS=12 \\\n -e KAFKA_ACKS=1 apache/kafka",
  ])
    assert.equal(settings("kafka", text), "num.partitions=12; acks=1", text);
  const nodes = ["controller", "broker", "broker"].map(
    (role, id) => `n${id}:\n  environment:\n  - KAFKA_NODE_ID=${id}\n  - KAFKA_PROCESS_ROLES=${role}\n`,
  );
  assert.equal(settings("kafka", nodes.join("")), "brokers=2");
  for (const text of [
    "ZOO_TICK_TIME=500\nZOO_SERVERS=server.1=a:1:2;2181 server.2=b:1:2;2181",
    "environment:\n  ZOOKEEPER_TICK_TIME: 500\n  ZOOKEEPER_SERVERS: a:1:2;b:1:2",
  ])
    assert.equal(settings("zookeeper", text), "tickTime=500; nodes=2", text);
});

test("vLLM: Helm values", () => {
  const values = `servingEngineSpec:
  modelSpec:
    - name: chat
      replicaCount: 4
      vllmConfig: {enablePrefixCaching: false, tensorParallelSize: 2, extraArgs: ["--max-num-seqs", "32"]}
    - {name: code, replicaCount: 1}
routerSpec: {replicaCount: 9}`;
  assert.equal(
    settings("vllm", values, "chat"),
    "replicas=4; enable-prefix-caching=false; tensor-parallel-size=2; max-num-seqs=32",
  );
  assert.throws(() => read("vllm", values), /choose one server of chat, code/);
  assert.equal(settings("vllm", "replicaCount: 2\nmaxNumSeqs: 8"), "replicas=2; max-num-seqs=8");
  assert.equal(settings("vllm", 'replicaCount: 2\nimage:\n  command: ["vllm", "serve", "m"]'), "replicas=2");
});

test("every product rejects a file in another form, also beside a valid one", () => {
  const foreign = [
    "image:\n  tag: latest\nresources:\n  cpu: 2\n",
    "SOME_VARIABLE=1\n",
    '{"image": {"tag": "latest"}}',
    "<configuration><size>3</size></configuration>",
    "[{rabbit, [{heartbeat, 5}]}].",
    "Some notes about the cluster",
  ];
  for (const [name, product] of productIndex)
    for (const text of foreign) {
      const files = [
        { path: "empty", text: "# nothing\n" },
        { path: "other", text },
      ];
      assert.throws(
        () => readConfiguration(product, { files }),
        /^DataError: other:\d: /,
        `${name}: ${text}`,
      );
    }
  for (const [name, text] of [
    ["redis-sentinel", "services:\n  redis:\n    command: redis-server --appendonly yes"],
    ["postgres", "port = 5432\nPOSTGRESQL_SYNCHRONOUS_COMMIT=off"],
    ["etcd", "name: a\netcd:\n  heartbeatInterval: 5"],
    ["nats", "port: 4222\nconfig: { merge: { max_payload: 1024 } }"],
  ])
    assert.throws(
      () => read(name, text),
      /^DataError: file:\d: file must be .*, got \S+ in another form/,
      name,
    );
});

test("a file of the right form needs no simulated setting, and a setting in another form gives a warning", () => {
  const valid = {
    etcd: "name: a\ndata-dir: /data",
    haproxy: "global\n  daemon",
    kafka: "bootstrap.servers=localhost:9092",
    nats: "port: 4222",
    nginx: "events {}",
    postgres: "port = 5432",
    prometheus: "groups:\n- rules:\n  - {record: x}",
    rabbitmq: "listeners.tcp.default = 5672",
    "redis-sentinel": "port 6379",
    vllm: "model: m",
    zookeeper: "dataDir=/data",
  };
  for (const [name, text] of Object.entries(valid)) assert.doesNotThrow(() => read(name, text), name);
  const helm = "tickTime: 500\nreplicaCount: 5";
  assert.deepEqual(read("zookeeper", helm).account.warnings, [
    "file:2: replicaCount: this form is not read, so set the number of nodes yourself",
  ]);
  assert.deepEqual(read("zookeeper", helm, [], ["nodes"]).account.warnings, []);
});

test("Prometheus: jobs, rules, and routes", () => {
  const files = {
    "p.yml": `global: {scrape_interval: 15s, scrape_timeout: 12s}
rule_files: [rules.yml]
scrape_configs:
  - &quick {job_name: shop, scrape_interval: 5s}
  - <<: *quick
    job_name: probe
    static_configs: [{targets: [a, b]}]`,
    "rules.yml": "groups:\n- interval: 30s\n  rules:\n  - {record: x}\n  - {alert: Down, for: 1m30s}",
  };
  assert.equal(
    settings("prometheus", files),
    "scrape_interval=5s; scrape_timeout=5s; evaluation_interval=30s; for=1m30s",
  );
  assert.deepEqual(read("prometheus", files).account.warnings, []);
  const mixed = { ...files, "p.yml": `${files["p.yml"]}\n  - {job_name: usual}` };
  assert.match(settings("prometheus", mixed), /^scrape_interval=15s; scrape_timeout=12s;/);
  assert.match(
    read("prometheus", mixed).account.warnings[0],
    /^p.yml:4: scrape_interval: the global interval is simulated/,
  );
  assert.match(settings("prometheus", files, "probe"), /^scrape_interval=5s; scrape_timeout=5s; nodes=5;/);
  const routes =
    "route:\n  receiver: mail\n  group_by: [job, instance]\n  routes:\n  - {receiver: pager, group_wait: 10s}\n  - {group_by: []}";
  assert.equal(settings("prometheus", routes, "pager"), "group_by=job,instance; group_wait=10s");
  assert.equal(settings("prometheus", routes, "mail-2"), "group_by=");
  assert.throws(() => read("prometheus", routes), /choose one route of mail, pager, mail-2/);
  assert.throws(
    () => read("prometheus", "global:\n  a: [1\nb: 2"),
    /^DataError: file:3: file must be valid YAML/,
  );
});
