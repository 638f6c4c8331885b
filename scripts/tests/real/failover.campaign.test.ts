/**
 * Gives the same configuration file to real etcd, NATS, and Redis clusters and to Protolab, kills the leader,
 * and compares the time until another node leads.
 *
 * The real time must lie in the range of 100 simulated runs. A busy machine can delay heartbeats and
 * elections, so that range is widened by 0.5 s below and by 10 s above.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import {
  assertNear,
  exchange,
  failures,
  freePorts,
  HOST,
  now,
  program,
  Sandbox,
  simulateFailovers,
  simulateRequests,
  stop,
} from "./programs.fixture.ts";

const etcd = program("etcd", "etcd-server");
const nats = program("nats-server", "nats-server");
const redis = program("redis-server", "redis-server");

const FAILOVER = [0.5, 10] as const;
const MEMBERS = [0, 1, 2];

test(
  "etcd reads without its log, and replaces a killed leader after the election timeout",
  etcd.options,
  async (t) => {
    const box = new Sandbox(t);
    const urls = (await freePorts(6)).map((port) => `http://${HOST}:${port}`);
    const configs = MEMBERS.map((i) =>
      box.write(
        `etcd-${i}.yml`,
        [
          `name: m${i}`,
          "heartbeat-interval: 200",
          "election-timeout: 2000",
          "pre-vote: true # the default only since 3.5",
          "enable-grpc-gateway: true",
          `initial-cluster: ${MEMBERS.map((peer) => `m${peer}=${urls[3 + peer]}`).join(",")}`,
          ...["listen-client-urls", "advertise-client-urls"].map((name) => `${name}: ${urls[i]}`),
          ...["listen-peer-urls", "initial-advertise-peer-urls"].map((name) => `${name}: ${urls[3 + i]}`),
        ].join("\n"),
      ),
    );
    const members = configs.map((config) => box.start(etcd.path, ["--config-file", config]));
    const call = async (i: number, path: string, body: object = {}) => {
      const response = await fetch(`${urls[i]}/v3/${path}`, {
        method: "POST",
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(5000),
      });
      assert.ok(response.ok);
      return (await response.json()) as { header: { member_id: string }; leader?: string; raftIndex: string };
    };
    const leaderAmong = async (indices: readonly number[]) => {
      const states = await Promise.all(indices.map((i) => call(i, "maintenance/status")));
      const at = states.findIndex(({ header, leader }) => header.member_id === leader);
      return at < 0 ? undefined : { leader: indices[at] };
    };
    const { leader } = await box.until("a member leads", () => leaderAmong(MEMBERS));
    await box.until("a write succeeds", () => call(leader, "kv/put", { key: "YQ==" }));
    for (const [path, readShare] of [
      ["kv/put", "0"],
      ["kv/range", "1"],
    ]) {
      const index = async (): Promise<number> => Number((await call(leader, "maintenance/status")).raftIndex);
      const before = await index();
      for (let i = 0; i < 20; i++) await call(leader, path, { key: "YQ==" });
      // A simulated request went through the log if it waited for the slow disk.
      const { replies } = simulateRequests(
        "etcd",
        { config: configs[0], readShare, fsync: "20 ms", rate: "5/s" },
        [],
        20,
      );
      assertNear(
        t,
        `log entries for 20 calls of ${path}`,
        (await index()) - before,
        [replies.filter(({ seconds }) => seconds > 0.02).length],
        [2, 5],
      );
    }
    const killed = now();
    await stop(members[leader]);
    await box.until("another member leads", () => leaderAmong(MEMBERS.filter((i) => i !== leader)));
    assertNear(t, "failover in seconds", now() - killed, simulateFailovers("etcd", configs[0]), FAILOVER);
  },
);

test(
  "NATS acknowledges messages, and replaces a killed stream leader after seconds",
  nats.options,
  async (t) => {
    const box = new Sandbox(t);
    const ports = await freePorts(6);
    const routes = ports.slice(3).map((port) => `nats://${HOST}:${port}`);
    const configs = MEMBERS.map((i) =>
      box.write(
        `nats-${i}.conf`,
        `server_name: m${i}\nlisten: ${HOST}:${ports[i]}\njetstream { store_dir: "${join(box.folder, `m${i}`)}" }\ncluster { name: test, listen: "${HOST}:${ports[3 + i]}", routes = [${routes.join(", ")}] }\n`,
      ),
    );
    const servers = configs.map((config) => box.start(nats.path, ["-c", config]));
    const request = (i: number, subject: string, body = "", seconds = 5): Promise<string> =>
      exchange(
        ports[i],
        `CONNECT {"verbose":false}\r\nSUB reply 1\r\nPUB ${subject} reply ${body.length}\r\n${body}\r\n`,
        /MSG .*\r\n.*\r\n/,
        seconds,
      );
    const stream = '{"name": "orders", "subjects": ["orders"], "num_replicas": 3}';
    const config = `${configs[0]},${box.write("stream.json", stream)}`;
    const created = async (): Promise<boolean> =>
      /"config"/.test(await request(0, "$JS.API.STREAM.CREATE.orders", stream));
    await box.until("the stream exists", created);
    const publish = async (i: number, seconds?: number): Promise<boolean> =>
      /"seq":\s*[1-9]/.test(await request(i, "orders", "x", seconds));
    await box.until("a message is acknowledged", () => publish(0));
    let rejected = 0;
    for (let i = 0; i < 20; i++) if (!(await publish(0))) rejected++;
    assertNear(
      t,
      "rejected messages",
      rejected,
      [failures(simulateRequests("nats", { config }, [], 20).replies)],
      [0, 0],
    );
    const leader = Number(
      await box.until(
        "the leader is known",
        async () => /"leader":\s*"m(\d)"/.exec(await request(0, "$JS.API.STREAM.INFO.orders"))?.[1],
      ),
    );
    const killed = now();
    await stop(servers[leader]);
    await box.until("another server leads", () => publish((leader + 1) % MEMBERS.length, 0.3));
    assertNear(t, "failover in seconds", now() - killed, simulateFailovers("nats", config), FAILOVER);
  },
);

const command = (port: number, text: string): Promise<string> =>
  exchange(port, `${text}\r\nECHO done\r\n`, /done\r\n$|ECHO/i);

for (const lines of ["", "min-slaves-to-write 1", "min-replicas-to-write 1\nmin-replicas-max-lag 0"])
  test(
    `Redis accepts or rejects writes without replicas, with ${JSON.stringify(lines)}`,
    redis.options,
    async (t) => {
      const box = new Sandbox(t);
      const [port] = await freePorts(1);
      const config = box.write("redis.conf", `bind ${HOST}\nport ${port}\n${lines}\n`);
      box.start(redis.path, [config]);
      const reply = await box.until("the server replies", () => command(port, "SET a 1"));
      // The second request comes after the default lag of 10 s.
      const { replies } = simulateRequests(
        "redis-sentinel",
        { config, rate: "0.05/s" },
        ["crash node=1 at=0s", "crash node=2 at=0s"],
        2,
      );
      assert.equal(reply.startsWith("+OK"), replies[1].ok);
    },
  );

test("Sentinel promotes a replica after down-after-milliseconds", redis.options, async (t) => {
  const box = new Sandbox(t);
  const ports = await freePorts(6);
  const [primary] = MEMBERS.map((i) => {
    const follows = i === 0 ? "" : `replicaof ${HOST} ${ports[0]}`;
    return box.start(redis.path, [
      box.write(
        `redis-${i}.conf`,
        `bind ${HOST}\nport ${ports[i]}\ndbfilename ${i}.rdb\nrepl-diskless-sync-delay 0\n${follows}\n`,
      ),
    ]);
  });
  await box.until("both replicas are online", async () =>
    /online.*online/s.test(await command(ports[0], "INFO replication")),
  );
  const configs = ports
    .slice(3)
    .map((port) =>
      box.write(
        `sentinel-${port}.conf`,
        `bind ${HOST}\nport ${port}\nsentinel monitor orders ${HOST} ${ports[0]} 2\nsentinel down-after-milliseconds orders 3000\nsentinel failover-timeout orders 4000\n`,
      ),
    );
  for (const config of configs) box.start(redis.path, [config, "--sentinel"]);
  for (const port of ports.slice(3))
    await box.until("the sentinels know all nodes", async () =>
      /slaves=2,sentinels=3/.test(await command(port, "INFO sentinel")),
    );
  const killed = now();
  await stop(primary);
  const accepts = async (): Promise<boolean> =>
    (await Promise.all([1, 2].map((i) => command(ports[i], "SET a 1")))).some((reply) =>
      reply.startsWith("+OK"),
    );
  await box.until("a replica accepts writes", accepts);
  // By now, the sentinel has rewritten its file and listed the nodes that it knows.
  assertNear(
    t,
    "failover in seconds",
    now() - killed,
    simulateFailovers("redis-sentinel", configs[0]),
    FAILOVER,
  );
});
