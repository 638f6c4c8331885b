/**
 * Gives the same configuration file to real HAProxy and nginx and to Protolab, and compares what clients see.
 *
 * A busy machine can only delay the real program. The tests therefore compare counts, and times whose lower
 * bound is tight and whose upper bound is loose.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, get, type Server } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import {
  assertNear,
  exchange,
  failures,
  freePorts,
  HOST,
  now,
  program,
  type Reply,
  Sandbox,
  simulateRequests,
} from "./programs.fixture.ts";

const haproxy = program("haproxy", "haproxy");
const nginx = program("nginx", "nginx");

/** Tolerances, below and above the simulated value. */
const REQUESTS = [2, 2] as const;
const FRACTION = [0.05, 0.05] as const;
const SECONDS = [0.1, 0.9] as const;
const NONE = [0, 0] as const;

const KILLED = "crash node=1 at=0s killed=true";

type Answer = Reply & { readonly server: string };

/** Starts HTTP servers that reply with their index. */
async function backends(t: TestContext, ports: readonly number[], seconds = 0): Promise<Server[]> {
  const servers = ports.map((port, i) =>
    createServer((_, response) =>
      setTimeout(
        () => response.setHeader("backend", i).setHeader("connection", "close").end(),
        1000 * seconds,
      ),
    ).listen(port, HOST),
  );
  t.after(() => Promise.all(servers.map(close)));
  await Promise.all(servers.map((server) => once(server, "listening")));
  return servers;
}

const close = (server: Server): Promise<unknown> =>
  new Promise((resolve) => server.close(resolve).closeAllConnections());

/** Sends requests at a fixed interval, without waiting for their replies. */
async function send(port: number, count: number, intervalMs = 50): Promise<Answer[]> {
  const one = async (_: unknown, i: number): Promise<Answer> => {
    await sleep(i * intervalMs);
    const start = now();
    const [response] = await once(get({ host: HOST, port, agent: false }), "response");
    response.resume();
    return { ok: response.statusCode === 200, seconds: now() - start, server: response.headers.backend };
  };
  return Promise.all(Array.from({ length: count }, one));
}

const listening = (box: Sandbox, port: number): Promise<string> =>
  box.until("the proxy listens", () => exchange(port, "INVALID\r\n\r\n", /400/));

const fractionAt = (answers: readonly Answer[], server: number): number =>
  answers.filter((answer) => answer.server === String(server)).length / answers.length;

/** Returns the shortest time among the replies that took at least half a second. */
const shortestDelay = (replies: readonly Reply[]): number =>
  Math.min(...replies.map(({ seconds }) => seconds).filter((seconds) => seconds > 0.5));

async function startHaproxy(box: Sandbox, port: number, lines: readonly string[]): Promise<string> {
  const config = box.write(
    "haproxy.cfg",
    ["defaults", "mode http", "listen shop", `bind ${HOST}:${port}`, ...lines, ""].join("\n"),
  );
  box.start(haproxy.path, ["-db", "-f", config]);
  await listening(box, port);
  return config;
}

test(
  "HAProxy follows its weights, and by default keeps using a killed server",
  haproxy.options,
  async (t) => {
    const [port, a, b] = await freePorts(3);
    const servers = await backends(t, [a, b]);
    const config = await startHaproxy(new Sandbox(t), port, [
      `server a ${HOST}:${a}`,
      `server b ${HOST}:${b} weight 3`,
    ]);
    const healthy = simulateRequests("haproxy", { config }, [], 40);
    assertNear(
      t,
      "fraction at the heavier server",
      fractionAt(await send(port, 40), 1),
      [healthy.own.busiestShare],
      FRACTION,
    );
    await close(servers[0]);
    const real = await send(port, 40);
    const { replies } = simulateRequests("haproxy", { config }, [KILLED], 40);
    assertNear(t, "failed requests", failures(real), [failures(replies)], REQUESTS);
    const failed = (all: readonly Reply[]): Reply[] => all.filter(({ ok }) => !ok);
    assertNear(
      t,
      "seconds until a request fails",
      shortestDelay(failed(real)),
      [shortestDelay(failed(replies))],
      SECONDS,
    );
  },
);

test("HAProxy moves to a backup once health checks fail", haproxy.options, async (t) => {
  const [port, a, b] = await freePorts(3);
  const servers = await backends(t, [a, b]);
  const config = await startHaproxy(new Sandbox(t), port, [
    "retries 0",
    "default-server check inter 1s fall 2",
    `server a ${HOST}:${a}`,
    `server b ${HOST}:${b} backup`,
  ]);
  assertNear(
    t,
    "fraction at the primary",
    fractionAt(await send(port, 30), 0),
    [simulateRequests("haproxy", { config }, [], 30).own.busiestShare],
    NONE,
  );
  await close(servers[0]);
  // The number of failures depends on when, between two checks, the server is killed.
  const simulated = [1.02, 1.98].map((at) =>
    failures(simulateRequests("haproxy", { config }, [`crash node=1 at=${at}s killed=true`], 120).replies),
  );
  assertNear(t, "failed requests of 100", failures(await send(port, 100)), simulated, [15, 15]);
});

/** Makes a port drop connection attempts, like a dead machine: its process is stopped and its backlog is full. */
async function silence(t: TestContext, box: Sandbox, port: number): Promise<void> {
  const script = `require("net").createServer().listen({ host: "${HOST}", port: ${port}, backlog: 1 }, () => { require("fs").writeSync(1, "up"); process.kill(process.pid, "SIGSTOP"); })`;
  await once(box.start(process.execPath, ["-e", script]).stdout as NodeJS.ReadableStream, "data");
  const sockets = Array.from({ length: 4 }, () => connect(port, HOST).on("error", () => {}));
  t.after(() => sockets.map((socket) => socket.destroy()));
  await once(sockets[0], "connect");
}

for (const balance of ["roundrobin", "leastconn"])
  test(`HAProxy redispatches after timeout connect, with ${balance}`, haproxy.options, async (t) => {
    const box = new Sandbox(t);
    const [port, a, b] = await freePorts(3);
    await Promise.all([silence(t, box, a), backends(t, [b])]);
    const config = await startHaproxy(box, port, [
      `balance ${balance}`,
      "timeout connect 2s",
      "option redispatch",
      `server a ${HOST}:${a}`,
      `server b ${HOST}:${b}`,
    ]);
    const real = await send(port, 20);
    const { replies } = simulateRequests("haproxy", { config }, ["crash node=1 at=0s"], 20);
    assertNear(t, "failed requests", failures(real), [failures(replies)], NONE);
    const longest = (all: readonly Reply[]): number => Math.max(...all.map(({ seconds }) => seconds));
    assertNear(t, "longest delay in seconds", longest(real), [longest(replies)], [0.1, 1.9]);
  });

test("HAProxy queues requests beyond maxconn until timeout queue", haproxy.options, async (t) => {
  const [port, a] = await freePorts(2);
  await backends(t, [a], 2);
  const config = await startHaproxy(new Sandbox(t), port, [
    "timeout queue 3s",
    `server a ${HOST}:${a} maxconn 3`,
  ]);
  const { replies } = simulateRequests(
    "haproxy",
    { config, serviceTime: "2 s", serviceScv: "0", workers: "100", rate: "100/s" },
    [],
    12,
  );
  assertNear(t, "failed requests of 12", failures(await send(port, 12, 10)), [failures(replies)], NONE);
});

test(
  "nginx follows its weights, passes requests on from a killed server, and skips that server",
  nginx.options,
  async (t) => {
    const box = new Sandbox(t);
    const [port, a, b] = await freePorts(3);
    const servers = await backends(t, [a, b]);
    const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
      (name) => `${name}_temp_path ${box.folder};`,
    );
    box.write("shop.conf", `upstream shop { server ${HOST}:${a}; server ${HOST}:${b} weight=3; }`);
    const config = box.write(
      "nginx.conf",
      `daemon off; master_process off; pid nginx.pid; error_log error.log; events {}
    http { access_log off; ${folders.join(" ")} include shop.conf;
      server { listen ${HOST}:${port}; location / { proxy_pass http://shop; } } }`,
    );
    box.start(nginx.path, ["-p", box.folder, "-e", "stderr", "-c", config]);
    await listening(box, port);
    const healthy = simulateRequests("nginx", { config }, [], 40);
    assertNear(
      t,
      "fraction at the heavier server",
      fractionAt(await send(port, 40), 1),
      [healthy.own.busiestShare],
      FRACTION,
    );
    await close(servers[0]);
    // In 16 s, the server is tried at the start and once after the default fail_timeout of 10 s.
    const real = await send(port, 160, 100);
    const { replies, counts } = simulateRequests("nginx", { config, rate: "10/s" }, [KILLED], 160);
    assertNear(t, "failed requests", failures(real), [failures(replies)], NONE);
    const refused = readFileSync(join(box.folder, "error.log"), "utf8").match(/connect\(\) failed/g) ?? [];
    assertNear(
      t,
      "attempts at the killed server",
      refused.length,
      [counts.attempts - counts.requests],
      [0, 2],
    );
  },
);
