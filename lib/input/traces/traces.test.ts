/** Checks the trace readers on small traces that contain the traps of real ones. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gzipSync } from "node:zlib";
import { slow } from "../../slow.fixture.ts";
import { type DeploymentFacts, readFacts } from "./facts.ts";
import { RecordScanner } from "./json-stream.ts";
import { readTraces, type TracedDeployment } from "./read-traces.ts";
import { inferRoutes } from "./routes.ts";
import {
  client,
  consumer,
  internal,
  jaeger,
  otlp,
  producer,
  type Sketch,
  server,
  tempo,
  zipkinSpans,
} from "./traces.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-traces-"));
after(() => rmSync(folder, { recursive: true }));

const readPath = async (path: string, facts: DeploymentFacts = {}): Promise<TracedDeployment> =>
  readTraces("facts", { paths: [path], skipped: [] }, readFacts("facts", facts));

function read(contents: string | Uint8Array, facts: DeploymentFacts = {}): Promise<TracedDeployment> {
  writeFileSync(join(folder, "t.json"), contents);
  return readPath(join(folder, "t.json"), facts);
}

/** Writes steps briefly: `2` is work, `~2` a wait, `db(…)` a call, `+1` its delay, and `[a | b]` parallel lanes. */
function brief(steps: unknown): string {
  const one = (step: Record<string, never>): string => {
    const ms = (time?: { ms: number[] }): string => time?.ms.join("/") ?? "";
    if (step.call) return `${step.call}${step.delay ? `+${ms(step.delay)}` : ""}(${brief(step.steps)})`;
    if (step.hold) return `hold{${brief(step.steps)}}`;
    if (step.parallel) return `[${(step.parallel as unknown[]).map(brief).join(" | ")}]`;
    return step.background ? `&{${brief(step.background)}}` : step.wait ? `~${ms(step.wait)}` : ms(step.work);
  };
  return (steps as Record<string, never>[]).map(one).join(" ");
}

const stepsIn = ({ services }: TracedDeployment): string =>
  Object.values(services)
    .flatMap(({ endpoints = {} }) => Object.values(endpoints).flatMap(({ traces = [] }) => traces))
    .map(({ steps }) => brief(steps))
    .join("; ");
const stepsOf = async (traces: Sketch[], facts: DeploymentFacts = {}): Promise<string> =>
  stepsIn(await read(otlp(traces), facts));

const call = (to: string, at: number, ms: number, gap = 0): Sketch =>
  client("web", at, ms, {}, server(to, at, ms - gap));
const query = (at: number, ms: number, text = "SELECT 1"): Sketch =>
  client("web", at, ms, { "db.system": "postgresql", "db.statement": text });
const connect = (at: number, ms: number): Sketch =>
  client("web", at, ms, { name: "pg-pool.connect", "db.system.name": "postgresql" });
const order = (at: number): Sketch =>
  server(
    "web",
    at,
    60,
    { "http.method": "GET", "http.target": `/orders/${4711 + at}?token=hunter2` },
    call("stock", at + 2, 20, 1),
    call("prices", at + 2, 10),
    internal(
      "web",
      at + 24,
      30,
      {},
      query(at + 25, 5, "SELECT * FROM \"users\" WHERE name = 'alice\\' -- }]"),
    ),
    client("web", at + 40, 15, { "url.full": "http://10.0.0.7:81/charges/99" }),
  );

test("all formats give the same description, which keeps no private attributes", async () => {
  const traces = [order(0), order(1000)];
  const facts = { payments: { untraced: "/charges" } };
  const expected = await read(otlp(traces), facts);
  assert.equal(stepsIn(expected), "2 [prices(10) | stock+1(19)] 3 hold{postgres(5)} 10 payments(15) 5");
  assert.deepEqual(
    [expected.endpoints, expected.rate],
    [[{ name: "GET /orders/:id", fraction: 1, latencies: [0.06, 0.06] }], 1],
  );
  assert.doesNotMatch(JSON.stringify(expected), /alice|hunter2|4711|SELECT|10\.0\.0|aaaa|bbbb/);
  const zipkin = zipkinSpans(traces);
  const files = [
    jaeger(traces),
    tempo(traces),
    `\ufeff{"trace": ${tempo(traces).replace("batches", "resourceSpans")}}`,
    JSON.parse(jaeger(traces))
      .data.map((one: object) => JSON.stringify(one))
      .join("\r\n"),
    JSON.stringify([zipkin.slice(0, 3), zipkin.slice(2)]),
    Buffer.from(`\ufeff${JSON.stringify(zipkin)}`, "utf16le"),
    gzipSync(otlp(traces)),
  ];
  for (const file of files) assert.deepEqual((await read(file, facts)).services, expected.services);
  mkdirSync(join(folder, "parts/more"), { recursive: true });
  writeFileSync(join(folder, "parts/a.json"), JSON.stringify(zipkin.slice(0, 4)));
  writeFileSync(join(folder, "parts/more/b.json.gz"), gzipSync(JSON.stringify(zipkin.slice(4))));
  writeFileSync(join(folder, "parts/README.md"), "Traces");
  assert.deepEqual((await readPath(join(folder, "parts"), facts)).services, expected.services);
});

slow("records are found wherever the stream is cut", () => {
  const text = Buffer.from(`${jaeger([order(0)])}\n${otlp([order(0)])}`);
  const records = (size: number): object[] => {
    const found: object[] = [];
    const scanner = new RecordScanner("t", (record) => found.push(record));
    for (let at = 0; at < text.length; at += size) scanner.push(text.subarray(at, at + size));
    scanner.end();
    return found;
  };
  assert.equal(records(text.length).length, 9);
  for (const size of [1, 2, 7]) assert.deepEqual(records(size), records(text.length));
});

test("a file without whole traces is rejected with the reason", async () => {
  const lines = otlp([order(0)]);
  const rejected: (readonly [string | Uint8Array, RegExp])[] = [
    [
      '{"traces":[{"traceID":"1","rootServiceName":"web","spanSet":{"spans":[{"spanID":"2"}]}}]}',
      /results of a Tempo search/,
    ],
    ['[{"traceId":"1","id":"2","binaryAnnotations":[]}]', /must be in the v2 format/],
    [lines.slice(0, -20), /t\.json:8: file ends in the middle/],
    [lines.replace('"kind":3', '"kind":'), /t\.json:2: the object that starts here is not valid JSON/],
    ["trace,span\n1,2\n", /t\.json:1: file must be JSON, got "trace,span"/],
    ['{"data":[]}', /found no spans/],
    ['{"batches":[{"scopeSpans":[{"spans":[null]}]}]}', /must be objects/],
    [Buffer.from("fd377a585a0000", "hex"), /got xz; decompress it/],
    [gzipSync(lines).subarray(0, 200), /cannot be read/],
  ];
  for (const [file, message] of rejected) await assert.rejects(read(file), message);
  await assert.rejects(read(lines, { stok: { workers: 1 } }), /unknown service "stok".*did you mean stock/);
  await assert.rejects(read(lines, { stock: { workers: 0 } }), /stock\.workers must be/);
});

test("Zipkin's shared IDs, missing durations, and missing parents are handled and counted", async () => {
  const [leaf, callee, caller, root] = zipkinSpans([
    server("web", 0, 20, {}, client("web", 2, 12, {}, server("api", 3, 10, {}, internal("api", 4, 1)))),
  ]);
  const lost = { ...leaf, id: "cccc", parentId: "dddd" };
  const shared = { ...callee, id: caller.id, parentId: root.id, shared: true };
  const found = await read(
    JSON.stringify([shared, { ...leaf, parentId: caller.id, duration: undefined }, caller, root, lost]),
  );
  assert.equal(stepsIn(found), "2 api+2(10) 6");
  assert.deepEqual([found.counts.untimed, found.counts.orphans], [1, 1]);
  // A caller outside the traced system leaves every root with a missing parent.
  assert.equal(
    stepsIn(await read(JSON.stringify([callee, caller, { ...root, parentId: "eeee" }]))),
    "2 api+2(10) 6",
  );
});

test("clock skew and truncated start times do not change durations", async () => {
  const skewed = await read(
    otlp([server("web", 100, 20, {}, client("web", 102, 12, {}, server("api", 50, 10)))]),
  );
  assert.deepEqual([stepsIn(skewed), skewed.counts.skewed], ["2 api+2(10) 6", 1]);
  assert.equal(
    await stepsOf([server("web", 0, 20, {}, call("a", 1, 5.6), call("b", 6, 4))]),
    "1 a(5.6) b(4) 9.4",
  );
});

test("a lost server span stays a call to its service", async () => {
  const tags = { "http.url": "http://127.0.0.1:81/items/1" };
  const found = await read(
    otlp([
      server("web", 0, 9, {}, client("web", 0, 9, tags, server("api", 0, 9))),
      server("web", 50, 7, {}, client("web", 50, 7, tags)),
    ]),
  );
  assert.deepEqual([stepsIn(found), found.counts.missing], ["api(9); api(~7)", 1]);
});

test("messages and calls that outlast a request run in the background", async () => {
  const message = producer("web", 2, 1, {}, consumer("mail", 30, 0, {}, internal("mail", 31, 9)));
  assert.equal(
    await stepsOf([server("web", 0, 10, {}, message, call("audit", 8, 50))]),
    "3 &{mail(10)} 5 &{audit(50)} 2",
  );
});

test("a call that often outlasts its request runs in the background in every trace", async () => {
  const of = (request: (at: number, ms: number) => Sketch): Promise<string> =>
    stepsOf([3, 4, 5, 30, 40, 50].map((ms, i) => request(100 * i, ms)));
  assert.equal(
    await of((at, ms) => server("web", at, 10, {}, call("audit", at + 2, ms))),
    "2 &{audit(3/4/5/30/40/50)} 8",
  );
  assert.equal(
    await of((at, ms) => server("web", at, 20, {}, call("db", at, 5), call("db", at + 9, ms))),
    "db(5) 4 &{db(3/4/5/30/40/50)} 11",
  );
  const failed = { "http.status_code": "504" };
  const awaited: Record<string, (at: number, ms: number) => Sketch> = {
    error: (at, ms) => server("web", at, 10, ms > 10 ? failed : {}, call("api", at, ms)),
    fallback: (at, ms) => server("web", at, Math.min(ms, 10) + 1, {}, call("api", at, ms)),
    hedge: (at, ms) => server("web", at, 10, {}, call("api", at, ms), call("api", at + 1, 8)),
    skew: (at, ms) => server("web", at, 10, {}, server("api", at + ms, 4)),
  };
  for (const [name, request] of Object.entries(awaited))
    assert.match(await of(request), /(?:^|; )[^&;]*api[^&;]*(?:;|$)/, name);
});

test("a connection is held until its last query, and the wait for it is removed", async () => {
  const pooled = [
    connect(0, 10),
    query(10, 5),
    call("api", 15, 8),
    query(23, 2),
    connect(30, 0.1),
    query(30, 4),
  ];
  assert.equal(
    await stepsOf([server("web", 0, 34.1, {}, ...pooled)]),
    "hold{postgres(5) api(8) postgres(2)} 5 hold{postgres(4)}",
  );
  const plain = [query(0, 1, "BEGIN"), query(4, 2), query(6, 1, "COMMIT"), query(9, 3)];
  assert.equal(
    await stepsOf([server("web", 0, 12, {}, ...plain)]),
    "hold{postgres(1) 3 postgres(2) postgres(1)} 2 hold{postgres(3)}",
  );
  const parallel = [connect(0, 0), connect(0, 0), query(0, 5), query(0, 7)];
  assert.equal(
    await stepsOf([server("web", 0, 7, {}, ...parallel)]),
    "[hold{postgres(5)} | hold{postgres(7)}]",
  );
});

test("waits for workers, cores, and sockets are removed where the facts state a limit", async () => {
  // Three requests of 10 ms arrive 2 ms apart at one slot.
  const queued = [0, 1, 2].map((i) => server("web", 2 * i, 10 + 8 * i));
  assert.equal(await stepsOf(queued), "10/18/26");
  assert.equal(await stepsOf(queued, { web: { workers: 1 } }), "10");
  assert.equal(await stepsOf(queued, { web: { cores: 1 } }), "10");
  assert.equal(await stepsOf(queued, { web: { workers: 1, replicas: 3 } }), "10/18/26");
  const untraced = queued.map((one) => ({
    ...one,
    children: [client("web", one.at, one.ms, { "peer.service": "geo" })],
  }));
  assert.equal(await stepsOf(untraced, { web: { sockets: { geo: 1 } } }), "geo(10)");
  // The wait for an event loop lies between the client span and the server span.
  const gaps = [1, 1, 9].map((gap, i) =>
    server("web", 100 * i, 10 + gap, {}, call("api", 100 * i, 10 + gap, gap)),
  );
  assert.equal(await stepsOf(gaps), "api+1/1/9(10)");
  assert.equal(await stepsOf(gaps, { api: { cores: 1 } }), "api+1(10)");
});

test("without facts, replicas are marked as guesses and no limit is invented", async () => {
  const { services, template } = await read(otlp([order(0)]));
  assert.deepEqual(services.stock, { workers: "unlimited", replicas: 1, guessed: ["replicas"] });
  assert.deepEqual(template.charges, { workers: null, untraced: "/charges" });
  assert.deepEqual((await read(otlp([order(0)]), template)).services, services);
});

test("names and slugs in paths become parameters, and fixed names stay", () => {
  const users = Array.from({ length: 13 }, (_, i): [string, number] => [
    `GET /users/${"abcdefghijklm"[i]}/cart`,
    50,
  ]);
  const rare = ["x", "y", "z"].map((slug): [string, number] => [`GET /posts/${slug}`, 1]);
  const routes = inferRoutes(new Map([...users, ...rare, ["GET /api/v1/cart", 9], ["GET /api/v1/feed", 1]]));
  assert.deepEqual(
    [...new Set(routes.values())],
    ["GET /users/:id/cart", "GET /posts/:id", "GET /api/v1/cart", "GET /api/v1/feed"],
  );
});

test("a server span whose client span is lost stays a call of the service that usually calls it", async () => {
  const spans = zipkinSpans([0, 50].map((at) => server("web", at, 12, {}, call("api", at + 1, 10))));
  const found = await read(JSON.stringify(spans.filter((_, i) => i !== 1)));
  assert.deepEqual([stepsIn(found), found.counts.inferred, found.counts.orphans], ["1 api(10) 1", 1, 0]);
  const stranger = { ...spans[0], localEndpoint: { serviceName: "audit" } };
  assert.equal((await read(JSON.stringify([stranger, ...spans.slice(2)]))).counts.inferred, 0);
});

test("a consumer in its own trace follows the producer that it links to", async () => {
  const traces = [server("web", 0, 10, {}, producer("web", 2, 1)), consumer("mail", 30, 9)];
  const [{ traceId, id }] = zipkinSpans(traces);
  const files = [
    otlp(traces).replace('"kind":5', `"kind":5,"links":${JSON.stringify([{ traceId, spanId: id }])}`),
    jaeger(traces).replace(
      /"references":\[\](?!.*"references")/,
      `"references":${JSON.stringify([{ refType: "FOLLOWS_FROM", traceID: traceId, spanID: id }])}`,
    ),
  ];
  for (const file of files) {
    const found = await read(file);
    assert.deepEqual([stepsIn(found), found.counts.consumers], ["3 &{mail(9)} 7", 0]);
  }
  assert.equal((await read(otlp(traces))).counts.consumers, 1);
});

test("failed requests are counted in every format", async () => {
  const traces = (tags: Sketch["tags"]): Sketch[] => [server("web", 0, 1, tags), server("web", 9, 1)];
  const files = [
    otlp(traces({})).replace('"kind"', '"status":{"code":2},"kind"'),
    tempo(traces({})).replace('"kind"', '"status":{"code":"STATUS_CODE_ERROR"},"kind"'),
    otlp(traces({ "http.response.status_code": "503" })),
    jaeger(traces({ error: "true" })),
    JSON.stringify(zipkinSpans(traces({ error: "" }))),
  ];
  for (const file of files) assert.equal((await read(file)).counts.failed, 1);
  assert.equal((await read(jaeger(traces({ error: "false" })))).counts.failed, 0);
});

test("pauses between captures and stray traces do not count toward the rate", async () => {
  const capture = (from: number): number[] => Array.from({ length: 20 }, (_, i) => from + 200 * i);
  const rateOf = async (starts: number[]): Promise<(number | null)[]> => {
    const { rate, paused } = await read(otlp(starts.map((at) => server("web", at, 1))));
    return [rate, paused];
  };
  assert.deepEqual(await rateOf([...capture(0), ...capture(3_603_800)]), [5, 3600]);
  assert.deepEqual(await rateOf([-86_400_000, ...capture(0)]), [5, 86_400]);
  assert.deepEqual(await rateOf(capture(0).map((at) => 100 * at)), [0.05, 0]);
});

test("databases of one kind are told apart by their addresses", async () => {
  const targets = async (hosts: string[], facts: DeploymentFacts = {}): Promise<string[][]> => {
    const queries = hosts.map((address, i) => {
      const [host, port = ""] = address.split(":");
      return client("web", 5 * i, 5, {
        "db.system": "postgresql",
        "server.address": host,
        "server.port": port,
      });
    });
    const { calls, merged } = await read(otlp([server("web", 0, 20, {}, ...queries)]), facts);
    return [calls.map(({ to }) => to), [...merged]];
  };
  assert.deepEqual(await targets(["users", "orders"]), [["users", "orders"], []]);
  assert.deepEqual(await targets(["10.0.0.1", "10.0.0.2"]), [["postgres-1", "postgres-2"], []]);
  assert.deepEqual(await targets(["db:1", "db:2"]), [["postgres-1", "postgres-2"], []]);
  assert.deepEqual(await targets(["users", "users:5432", ""]), [["postgres"], []]);
  assert.deepEqual(await targets(["users", ""], { web: { pool: { users: 1 } } }), [["users"], []]);
  assert.deepEqual(await targets(["users", "orders"], { postgres: {} }), [["postgres"], ["postgres"]]);
});

test("waits for connections within one request's fan-out are removed, and do not count as load", async () => {
  const ends = [10, 10, 20, 20];
  const calls = ends.map((end) => client("web", 0, end, {}, server("api", end - 10, 10)));
  const sockets = await read(otlp([server("web", 0, 20, {}, ...calls)]), { web: { sockets: { api: 2 } } });
  const pooled = (queries: Sketch[], pool: number): Promise<TracedDeployment> =>
    read(otlp([server("web", 0, 20, {}, ...queries)]), { web: { pool } });
  const pool = await pooled(
    ends.map((end) => query(0, end)),
    2,
  );
  for (const [found, lane] of [
    [sockets, "api(10)"],
    [pool, "hold{postgres(10)}"],
  ] as const)
    assert.deepEqual(
      [stepsIn(found), found.waiting, found.capped],
      [`[${ends.map(() => lane).join(" | ")}]`, 0, []],
    );
  // These spans start once they have a connection.
  const late = ends.map((end) => query(end - 10, 10));
  assert.deepEqual([(await pooled(late, 2)).capped, (await pooled(late, 3)).capped], [["web.pool"], []]);
});

test("under a shared CPU limit, work is the CPU time that a request received", async () => {
  // Each request needs 10 ms of CPU. Two share the core for 10 ms.
  const overlapping = [server("web", 0, 15), server("web", 5, 15), server("web", 100, 10)];
  assert.equal(await stepsOf(overlapping, { web: { cores: 1, scheduling: "shared" } }), "10");
  const halved = overlapping.map((one) => server("web", 2 * one.at, 2 * one.ms));
  assert.equal(await stepsOf(halved, { web: { cores: 0.5 } }), "10");
  assert.equal((await read(otlp([server("web", 0, 20)]), { web: { cores: 0.5 } })).waiting, 0);
  assert.equal(
    await stepsOf(overlapping, { web: { cores: 1, scheduling: "shared", replicas: 2 } }),
    "15/15/10",
  );
});

test("the round trip to an untraced service is not its work", async () => {
  const redis = (at: number, ms: number): Sketch => client("web", at, ms, { "db.system": "redis" });
  const traces = (gap: number): Sketch[] => [server("web", 0, 6, {}, call("api", 0, 3, gap), redis(3, 3))];
  assert.equal(await stepsOf(traces(2)), "api+2(1) redis+2(1)");
  assert.equal(await stepsOf(traces(2), { redis: { roundTrip: "2.5 ms" } }), "api+2(1) redis+2.5(0.5)");
  await assert.rejects(
    stepsOf(traces(2), { redis: { roundTrip: "3 ms" } }),
    /redis\.roundTrip must be shorter/,
  );
  // These calls overlap only on the network, so neither waited. Jitter leaves the mean work unchanged.
  const alone = (ms: number[]): Sketch[] => ms.map((one, i) => server("web", i, one, {}, redis(i, one)));
  const facts = { redis: { workers: 1, roundTrip: "2 ms" } } as const;
  assert.equal(await stepsOf(alone([2.5, 2.5]), facts), "redis+2(0.5)");
  assert.equal(await stepsOf(alone([1, 4]), facts), "redis+1/3(0/1)");
  const isUnknown = async (all: Sketch[]): Promise<unknown> =>
    (await read(otlp(all))).services.redis.includesNetwork;
  assert.equal(await isUnknown(traces(2)), undefined);
  assert.equal(await isUnknown(alone([3])), true);
  assert.equal(await isUnknown([server("web", 0, 9, {}, call("api", 0, 6, 5), redis(6, 3))]), true);
});
