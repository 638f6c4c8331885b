/** Checks that the import uses what spans state about themselves, and keeps nothing private. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { type DeploymentFacts, readFacts } from "./facts.ts";
import { readTraces, type TracedDeployment } from "./read-traces.ts";
import { client, consumer, internal, jaeger, otlp, type Sketch, server } from "./traces.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-stated-"));
after(() => rmSync(folder, { recursive: true }));

function read(text: string, facts: DeploymentFacts = {}): Promise<TracedDeployment> {
  const path = join(folder, "t.json");
  writeFileSync(path, text);
  return readTraces("facts", { paths: [path], skipped: [] }, readFacts("facts", facts));
}

/** Returns one request every 100 ms for each set of attributes. */
const requests = (all: readonly Sketch["tags"][], span = server): Sketch[] =>
  all.map((tags, i) => span("web", 100 * i, Number(tags.ms ?? 30), tags));
const namesOf = async (names: readonly string[], span = server, tags = {}): Promise<string[]> => {
  const traces = requests(
    names.map((name) => ({ name, ...tags })),
    span,
  );
  return (await read(otlp(traces))).endpoints.map(({ name }) => name);
};
const targetsOf = async (...calls: Sketch["tags"][]): Promise<string[]> => {
  const spans = calls.map((tags, i) => client("web", i, 1, tags));
  return (await read(otlp([server("web", 0, 9, {}, ...spans)]))).calls.map(({ to }) => to);
};

test("the rate counts the requests that sampling dropped", async () => {
  const withState = (state: string): string =>
    otlp(requests([{}, {}, {}])).replaceAll('"kind"', `"traceState":"${state}","kind"`);
  const withTags = (tags: Sketch["tags"]): string => jaeger(requests([tags, tags, tags]));
  const cases: [file: string, rate: number, unstated: number][] = [
    [withState("ot=th:c"), 40, 0],
    [withState("a=th:8, ot=rv:0123456789abcd;th:e8"), 320 / 3, 0],
    [withState("ot=p:3;r:9"), 80, 0],
    [withState("ot=th:0"), 10, 0],
    [withState("slot=th:c,ot=p:63"), 10, 3],
    [withTags({ "w3c.tracestate": "ot=th:8" }), 20, 0],
    [withTags({ "sampler.type": "probabilistic", "sampler.param": "0.1" }), 100, 0],
    [withTags({ "sampler.type": "const", "sampler.param": "true" }), 10, 0],
    [withTags({ "sampler.type": "ratelimiting", "sampler.param": "0.5" }), 10, 3],
    [withTags({ SampleRate: "5" }), 50, 0],
  ];
  for (const [file, expected, unstated] of cases) {
    const { rate, counts } = await read(file);
    assert.deepEqual([rate?.toFixed(6), counts.unknownRatio], [expected.toFixed(6), unstated]);
  }
});

test("unequal sampling ratios distort neither the mix nor an endpoint's latency", async () => {
  const of = (name: string, SampleRate: string, ms: string): Sketch["tags"][] =>
    Array.from({ length: 4 }, () => ({ name, SampleRate, ms }));
  const traces = requests([...of("a", "1", "90"), ...of("a", "4", "10"), ...of("b", "15", "10")]);
  assert.deepEqual((await read(otlp(traces))).endpoints, [
    { name: "a", fraction: 0.25, latencies: [0.01, 0.01, 0.01, 0.01, 0.09] },
    { name: "b", fraction: 0.75, latencies: [0.01, 0.01, 0.01, 0.01] },
  ]);
});

test("services of one name are told apart by their namespaces", async () => {
  const file = (key: string, ...spaces: string[]): string => {
    const calls = spaces.map((space, i) => client("web", i, 1, {}, server(`api@${space}`, i, 1)));
    const attribute = `"api"}},{"key":"${key}","value":{"stringValue":"$1"`;
    return otlp([server("web", 0, 9, {}, ...calls)]).replace(/"api@(\w*)"/g, attribute);
  };
  const names = async (text: string): Promise<string> => Object.keys((await read(text)).services).join(" ");
  assert.equal(await names(file("service.namespace", "shop", "bank")), "web api.shop api.bank");
  assert.equal(await names(file("service.namespace", "shop", "")), "web api.shop api");
  assert.equal(await names(file("service.namespace", "shop", "shop")), "web api");
  assert.equal(await names(file("k8s.namespace.name", "shop", "bank")), "web api.shop api.bank");
  assert.equal(await names(file("k8s.namespace.name", "shop", "")), "web api");
  await assert.rejects(
    read(file("service.namespace", "shop", "bank"), { api: { workers: 1 } }),
    /unknown service "api".*api\.shop/,
  );
});

test("untraced targets have the names that their callers state", async () => {
  const peer = (name: string, more = {}): Sketch["tags"] => ({ "service.peer.name": name, ...more });
  assert.deepEqual(await targetsOf(peer("tax"), { "rpc.method": "pay.Pay/Charge" }), ["tax", "pay.Pay"]);
  const spaces = ["eu", "us"].map((space) => peer("tax", { "service.peer.namespace": space }));
  assert.deepEqual(await targetsOf(...spaces), ["tax.eu", "tax.us"]);
  const databases = ["users", "orders"].map((name) => peer(name, { "db.system": "mysql" }));
  assert.deepEqual(await targetsOf(...databases), ["users", "orders"]);
});

test("every RPC method is an endpoint", async () => {
  const methods = [..."ABCDEFGHIJKLM"];
  const forms: ((method: string) => Sketch["tags"])[] = [
    (method) => ({ name: `/Store/${method}`, "rpc.service": "Store", "rpc.method": method }),
    (method) => ({ name: "POST", "http.route": "/rpc", "rpc.method": `Store/${method}` }),
    (method) => ({ name: `/kv.Store/${method}` }),
  ];
  for (const form of forms) {
    const { endpoints } = await read(otlp(requests(methods.map(form))));
    assert.deepEqual(
      endpoints.map(({ name }) => name.split("Store/")[1]),
      methods,
    );
  }
});

test("waiting for a message is not a request", async () => {
  const receive = { name: "receive mail", "messaging.operation.type": "receive" };
  const idle = [
    client("mail", 0, 990, receive, client("mail", 1, 980)),
    consumer("mail", 0, 990, { "messaging.operation": "receive" }),
    internal("mail", 0, 999, {}, client("mail", 0, 990, { "rpc.method": "ReceiveMessage" })),
    client("mail", 0, 990, { "db.system": "redis", "db.statement": "BRPOP jobs 1" }),
  ];
  const found = await read(otlp([...requests([{}, {}]), ...idle]));
  assert.deepEqual([Object.keys(found.services), found.rate, found.counts.polls], [["web"], 10, 4]);
  const busy = await read(otlp([client("mail", 0, 500, receive, consumer("mail", 500, 7))]));
  assert.deepEqual([busy.endpoints[0].latencies, busy.counts.consumers], [[0.007], 1]);
  await assert.rejects(read(otlp(idle)), /only polls/);
});

test("no query text or tenant stays in an endpoint's name", async () => {
  const names = {
    "SELECT * FROM accounts WHERE token = 'secret'": "SELECT",
    "select secret\nfrom accounts": "select",
    "/* secret */ UPDATE accounts SET a = secret": "UPDATE",
    "db: delete from secret": "db: delete",
    "with secret as (select 1) select * from secret": "with",
    "MATCH (secret) RETURN secret": "MATCH",
    'accounts.find({"token": "secret"})': "accounts.find",
    'query Login { user(name: "secret") }': "query Login",
    "HSET sessions secret x": "HSET",
    "GET /Users('secret')/mail": "GET /:id/mail",
    "GET /users/{id}:export": "GET /users/{id}:export",
    "DELETE /carts/:cart": "DELETE /carts/:cart",
    "update cart": "update cart",
    "HTTP GET": "HTTP GET",
  };
  for (const [name, kept] of Object.entries(names))
    assert.deepEqual(await namesOf([name], internal), [kept], name);
  assert.deepEqual(await namesOf(["get session:secret"], client), ["get"]);
  assert.deepEqual(await namesOf(["get secret"], server, { "db.system": "redis" }), ["get"]);
  const tenants = (form: string): Promise<string[]> =>
    namesOf(["ann", "bob", "eve"].map((tenant) => form.replace("*", tenant)));
  assert.deepEqual(await tenants("GET /v1/accounts/*:export"), ["GET /v1/accounts/:id:export"]);
  assert.deepEqual(await tenants("export * data"), ["export :id data"]);
  assert.deepEqual(await tenants("export:*"), ["export:id"]);
});
